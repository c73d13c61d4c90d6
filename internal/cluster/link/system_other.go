//go:build !linux

package link

import (
	"net"
	"syscall"
)

// pingsAlone says whether unanswered pings mean a dead link here: nothing tells how
// much of what was written has gone through.
const pingsAlone = true

func unsent(net.Conn) int64 { return 0 }

// smallSegments does nothing: these systems cannot limit the segments before they connect.
func smallSegments(_, _ string, _ syscall.RawConn) error { return nil }
