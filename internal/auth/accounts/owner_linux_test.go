package accounts

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

const stranger = 4002

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func listen(t testing.TB, address string) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", address)
	must(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

func accept(t testing.TB, l net.Listener) net.Conn {
	t.Helper()
	conn, err := l.Accept()
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	return conn
}

// connect returns both ends of a connection that an account makes.
func connect(t testing.TB, l net.Listener, id int, d net.Dialer) (client *net.TCPConn, server net.Conn) {
	t.Helper()
	var conn net.Conn
	var err error
	porttest.AsAccount(t, id, func() { conn, err = d.Dial("tcp", l.Addr().String()) })
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	return conn.(*net.TCPConn), accept(t, l)
}

func wantCaller(t *testing.T, what string, conn net.Conn, id int) {
	t.Helper()
	if c := NewRule(nil, false).Identify(conn); c.unknown != nil || c.id != fmt.Sprint(id) || (c.Check() == nil) != (id == 0) {
		t.Errorf("%s: the caller is %s (%v) with Check() = %v, want %d", what, c.id, c.unknown, c.Check(), id)
	}
}

//test:system needs root
func TestIdentifyNamesTheOwner(t *testing.T) {
	var multipath net.Dialer
	multipath.SetMultipathTCP(true)
	bound := net.Dialer{Control: func(_, _ string, c syscall.RawConn) (err error) {
		failed := c.Control(func(fd uintptr) { err = unix.BindToDevice(int(fd), "lo") })
		return errors.Join(failed, err)
	}}
	for _, id := range []int{0, stranger, usualOverflowID} {
		for _, address := range []string{"127.0.0.1:0", "127.0.0.9:0", "[::1]:0"} {
			l := listen(t, address)
			for name, d := range map[string]net.Dialer{"plain": {}, "multipath": multipath, "bound to lo": bound} {
				client, server := connect(t, l, id, d)
				wantCaller(t, address+" "+name, server, id)
				must(t, client.CloseWrite())
				wantCaller(t, address+" "+name+", half closed", server, id)
			}
		}
	}
}

// Java connects to an IPv4 address with an IPv6 socket.
//
//test:system needs root
func TestIdentifyMappedAddress(t *testing.T) {
	l := listen(t, "127.0.0.1:0")
	var fd int
	var err error
	porttest.AsAccount(t, stranger, func() { fd, err = unix.Socket(unix.AF_INET6, unix.SOCK_STREAM, 0) })
	must(t, err)
	defer unix.Close(fd)
	to := l.Addr().(*net.TCPAddr).AddrPort()
	must(t, unix.Connect(fd, &unix.SockaddrInet6{Port: int(to.Port()), Addr: to.Addr().As16()}))
	wantCaller(t, "IPv4-mapped", accept(t, l), stranger)
}

// A request can outlive its socket. The kernel's answer then names root, or whoever has the port by now.
//
//test:system needs root
func TestIdentifyRefusesClosedSockets(t *testing.T) {
	for name, end := range map[string]func(l net.Listener, client *net.TCPConn){
		"closed": func(_ net.Listener, client *net.TCPConn) { must(t, client.Close()) },
		"reset":  func(_ net.Listener, client *net.TCPConn) { reset(t, client) },
		"root listens on the port": func(_ net.Listener, client *net.TCPConn) {
			reset(t, client)
			listen(t, client.LocalAddr().String())
		},
		"root connects from the port": func(l net.Listener, client *net.TCPConn) {
			reset(t, client)
			connect(t, l, 0, dialFrom(client.LocalAddr()))
		},
	} {
		l := listen(t, "127.0.0.1:0")
		from := net.TCPAddrFromAddrPort(netip.MustParseAddrPort(porttest.Address(t)))
		client, server := connect(t, l, stranger, dialFrom(from))
		end(l, client)
		if c := NewRule(nil, false).Identify(server); !errors.Is(c.unknown, errClosed) || c.Check() == nil {
			t.Errorf("%s: the caller is %s (%v), want it unknown and refused", name, c.id, c.unknown)
		}
	}
}

// dialFrom binds a port as a listener does, so also while connections of an earlier test are in TIME_WAIT there.
func dialFrom(address net.Addr) net.Dialer {
	return net.Dialer{LocalAddr: address, Control: func(_, _ string, c syscall.RawConn) (err error) {
		failed := c.Control(func(fd uintptr) { err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_REUSEADDR, 1) })
		return errors.Join(failed, err)
	}}
}

func reset(t *testing.T, conn *net.TCPConn) {
	t.Helper()
	must(t, errors.Join(conn.SetLinger(0), conn.Close()))
}

// In a user namespace every account from outside looks like nobody. A node that runs as nobody must not admit them.
//
//test:system needs root
func TestIdentifyRefusesUnmappedAccounts(t *testing.T) {
	if os.Getenv("CAUSEWAY_TEST_INSIDE") != "" {
		for fd, admitted := range map[uintptr]bool{3: false, 4: true} {
			conn, err := net.FileConn(os.NewFile(fd, "connection"))
			must(t, err)
			if err := NewRule([]string{fmt.Sprint(usualOverflowID)}, false).Identify(conn).Check(); (err == nil) != admitted {
				t.Errorf("connection %d: Check() = %v, want admitted = %v", fd, err, admitted)
			}
		}
		return
	}
	need.Root(t)
	inside := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	inside.Env = append(os.Environ(), "CAUSEWAY_TEST_INSIDE=1")
	onlyRoot := []syscall.SysProcIDMap{{Size: 1}}
	inside.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER, UidMappings: onlyRoot, GidMappings: onlyRoot}
	for _, id := range []int{stranger, 0} {
		_, server := connect(t, listen(t, "127.0.0.1:0"), id, net.Dialer{})
		file, err := server.(*net.TCPConn).File()
		must(t, err)
		defer file.Close()
		inside.ExtraFiles = append(inside.ExtraFiles, file)
	}
	if out, err := inside.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

func TestCheckSupport(t *testing.T) {
	const experimental = 253 // no kernel has sock_diag for this protocol
	if tcp, other := checkSupport(), checkProtocol(experimental); tcp != nil || other == nil {
		t.Errorf("support for TCP: %v, for protocol %d: %v; want only the second to fail", tcp, experimental, other)
	}
}

func BenchmarkIdentify(b *testing.B) {
	for _, others := range []int{0, 5000} {
		b.Run(fmt.Sprint(others, " other connections"), func(b *testing.B) {
			l, rule := listen(b, "127.0.0.1:0"), NewRule(nil, false)
			for range others {
				connect(b, l, 0, net.Dialer{})
			}
			_, server := connect(b, l, 0, net.Dialer{})
			for b.Loop() {
				if err := rule.Identify(server).Check(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
