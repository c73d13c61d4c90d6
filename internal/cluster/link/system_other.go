//go:build !linux

package link

import "net"

// pingsAlone says whether unanswered pings mean a dead link here: nothing tells how
// much of what was written has gone through.
const pingsAlone = true

func unsent(net.Conn) int64 { return 0 }
