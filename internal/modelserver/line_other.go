//go:build !linux

package modelserver

import "net"

const hasTCPState = false

func readTCPState(net.Conn) (state tcpState, known bool) { return state, false }
