package link

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// pingsAlone says whether unanswered pings mean a dead link here.
const pingsAlone = false

// unsent is how many bytes of what was written the other end has not confirmed.
func unsent(c net.Conn) int64 {
	raw, ok := c.(syscall.Conn)
	if !ok {
		return 0
	}
	rc, err := raw.SyscallConn()
	if err != nil {
		return 0 // it is closed
	}
	queued := 0 // stays so if the connection is closed
	_ = rc.Control(func(fd uintptr) {
		if n, err := unix.IoctlGetInt(int(fd), unix.SIOCOUTQ); err == nil {
			queued = n
		}
	})
	return int64(queued)
}
