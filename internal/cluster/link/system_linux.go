package link

import (
	"net"
	"net/netip"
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

// segmentBytes makes packets of at most 1,280 bytes, which every path carries. Tunnels and mobile networks may drop larger
// ones without telling the sender. The smaller packets cost less than one percent of traffic.
const segmentBytes = 1220

// smallSegments limits the segments of a connection in both directions, unless it stays on this machine.
func smallSegments(_, addr string, c syscall.RawConn) error {
	if to, err := netip.ParseAddrPort(addr); err != nil || to.Addr().IsLoopback() {
		return nil
	}
	return c.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_MAXSEG, segmentBytes) // a sandbox may lack the option, and most paths work without
	})
}
