// Package memnet is a TCP network in memory, for clusters that run in the virtual time of [testing/synctest].
//
// A goroutine that waits for this network is durably blocked, so virtual time can pass. Unlike [net.Pipe], a connection
// buffers what is written, as a socket does: TLS and NATS count on that.
package memnet

import (
	"context"
	"io"
	"net"
	"net/netip"
	"sync"
	"syscall"
)

const (
	// firstFreePort is the first port for clients and for listeners on port 0. Linux hands out no port from here on.
	firstFreePort = 61000
	lastFreePort  = 65535
	backlog       = 4096 // connections that a listener has not accepted yet
)

// Network implements the interface of package network. Its hosts are IP addresses. The zero value is an empty network.
type Network struct {
	mu      sync.Mutex // guards what follows
	servers map[netip.AddrPort]func(*conn) error
	handed  int // how many free ports were handed out
}

// Listen opens a listener. With port 0 it chooses a port.
func (n *Network) Listen(addr string) (net.Listener, error) {
	at, err := netip.ParseAddrPort(addr)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if at.Port() == 0 {
		at = n.freeAddress(at.Addr())
	}
	if n.servers[at] != nil {
		return nil, opError("listen", at, syscall.EADDRINUSE)
	}
	l := &listener{network: n, at: at, waiting: make(chan *conn, backlog)}
	n.serve(at, l.enqueue)
	return l, nil
}

// Forward joins each connection to addr with a connection from connect. If connect fails, the connection is refused.
// Forward panics if addr is not an IP address with a port.
func (n *Network) Forward(addr string, connect func() (net.Conn, error)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.serve(netip.MustParseAddrPort(addr), func(accepted *conn) error {
		server, err := connect()
		if err != nil {
			return err
		}
		go carry(server, accepted)
		go carry(accepted, server)
		return nil
	})
}

// carry copies one direction of a forwarded connection, and then closes both ends.
func carry(to, from net.Conn) {
	_, _ = io.Copy(to, from) // any error means that one end has closed
	_ = to.Close()           // the other direction may have closed it already
	_ = from.Close()
}

// Dial opens a connection, at once. It fails with ECONNREFUSED if nobody serves the address.
func (n *Network) Dial(ctx context.Context, addr string) (net.Conn, error) {
	at, err := netip.ParseAddrPort(addr)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, opError("dial", at, err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	client, accepted := newConnection(n.freeAddress(at.Addr()), at)
	accept := n.servers[at]
	if accept == nil || accept(accepted) != nil {
		return nil, opError("dial", at, syscall.ECONNREFUSED)
	}
	return client, nil
}

// serve registers what takes the connections to an address. The caller holds the lock.
func (n *Network) serve(at netip.AddrPort, accept func(*conn) error) {
	if n.servers == nil {
		n.servers = make(map[netip.AddrPort]func(*conn) error)
	}
	n.servers[at] = accept
}

// freeAddress returns the next address of a host at which nobody listens. The caller holds the lock.
func (n *Network) freeAddress(host netip.Addr) netip.AddrPort {
	for {
		at := netip.AddrPortFrom(host, uint16(firstFreePort+n.handed%(lastFreePort-firstFreePort+1)))
		n.handed++
		if n.servers[at] == nil {
			return at
		}
	}
}

func opError(op string, at netip.AddrPort, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Addr: net.TCPAddrFromAddrPort(at), Err: err}
}

type listener struct {
	network *Network
	at      netip.AddrPort
	waiting chan *conn // closed by Close
	closed  bool       // guarded by the lock of the network
}

// enqueue keeps a new connection for Accept. The caller holds the lock of the network.
func (l *listener) enqueue(c *conn) error {
	select {
	case l.waiting <- c:
		return nil
	default:
		return syscall.ECONNREFUSED
	}
}

// Accept implements [net.Listener].
func (l *listener) Accept() (net.Conn, error) {
	c, ok := <-l.waiting
	if !ok {
		return nil, opError("accept", l.at, net.ErrClosed)
	}
	return c, nil
}

// Close implements [net.Listener]. It also closes the connections that were not accepted.
func (l *listener) Close() error {
	l.network.mu.Lock()
	defer l.network.mu.Unlock()
	if l.closed {
		return opError("close", l.at, net.ErrClosed)
	}
	l.closed = true
	delete(l.network.servers, l.at)
	close(l.waiting)
	for c := range l.waiting {
		_ = c.Close() // fails only for a connection that is closed already
	}
	return nil
}

// Addr implements [net.Listener].
func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }
