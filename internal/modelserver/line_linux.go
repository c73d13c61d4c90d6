package modelserver

import (
	"crypto/tls"
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const hasTCPState = true

// readTCPState asks the kernel about a connection. known is false if the connection is closed.
func readTCPState(conn net.Conn) (state tcpState, known bool) {
	if secured, is := conn.(*tls.Conn); is {
		conn = secured.NetConn()
	}
	socket, is := conn.(syscall.Conn)
	if !is {
		return state, false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return state, false
	}
	var info *unix.TCPInfo
	closed := raw.Control(func(fd uintptr) { info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO) })
	if closed != nil || err != nil {
		return state, false
	}
	return tcpState{roundTrip: time.Duration(info.Rtt) * time.Microsecond, ackedBytes: info.Bytes_acked}, true
}
