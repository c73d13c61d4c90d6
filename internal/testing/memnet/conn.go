package memnet

import (
	"bytes"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"time"
)

// bufferBytes is how much one direction of a connection holds before a write waits. It is Linux's usual limit.
const bufferBytes = 4 << 20

// conn is one end of a connection.
type conn struct {
	at      netip.AddrPort
	peer    *conn
	changed *sync.Cond // shared by both ends; its lock guards what follows

	received    bytes.Buffer
	closed      bool
	writeClosed bool
	reads       deadline
	writes      deadline
}

// newConnection returns both ends of a connection.
func newConnection(from, to netip.AddrPort) (client, server *conn) {
	changed := sync.NewCond(new(sync.Mutex))
	client = &conn{at: from, changed: changed}
	server = &conn{at: to, changed: changed, peer: client}
	client.peer = server
	return client, server
}

// Read implements [net.Conn]. After the peer has closed its end, Read returns the rest of the data, and then io.EOF.
func (c *conn) Read(data []byte) (int, error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	for {
		switch {
		case c.closed:
			return 0, opError("read", c.peer.at, net.ErrClosed)
		case c.reads.hasPassed():
			return 0, opError("read", c.peer.at, os.ErrDeadlineExceeded)
		case c.received.Len() > 0:
			c.changed.Broadcast()
			return c.received.Read(data)
		case c.peer.writeClosed:
			return 0, io.EOF
		}
		c.changed.Wait()
	}
}

// Write implements [net.Conn]. It waits until the peer's buffer has room, and then takes all of the data, so that
// concurrent writes do not mix.
func (c *conn) Write(data []byte) (int, error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	for {
		switch {
		case c.closed:
			return 0, opError("write", c.peer.at, net.ErrClosed)
		case c.writes.hasPassed():
			return 0, opError("write", c.peer.at, os.ErrDeadlineExceeded)
		case c.writeClosed || c.peer.closed:
			return 0, opError("write", c.peer.at, syscall.EPIPE)
		case c.peer.received.Len() < bufferBytes:
			c.changed.Broadcast()
			return c.peer.received.Write(data)
		}
		c.changed.Wait()
	}
}

// CloseWrite ends the data for the peer, and leaves the other direction open.
func (c *conn) CloseWrite() error {
	return c.change("close", func() { c.writeClosed = true })
}

// Close implements [net.Conn].
func (c *conn) Close() error {
	return c.change("close", func() {
		c.closed = true
		c.writeClosed = true
		c.reads.set(time.Time{}, c.changed)
		c.writes.set(time.Time{}, c.changed)
	})
}

// SetDeadline implements [net.Conn].
func (c *conn) SetDeadline(at time.Time) error {
	return c.change("set", func() {
		c.reads.set(at, c.changed)
		c.writes.set(at, c.changed)
	})
}

// SetReadDeadline implements [net.Conn].
func (c *conn) SetReadDeadline(at time.Time) error {
	return c.change("set", func() { c.reads.set(at, c.changed) })
}

// SetWriteDeadline implements [net.Conn].
func (c *conn) SetWriteDeadline(at time.Time) error {
	return c.change("set", func() { c.writes.set(at, c.changed) })
}

// change calls apply under the lock, and wakes the reads and writes of both ends. It fails if this end is closed.
func (c *conn) change(op string, apply func()) error {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	if c.closed {
		return opError(op, c.peer.at, net.ErrClosed)
	}
	apply()
	c.changed.Broadcast()
	return nil
}

// LocalAddr implements [net.Conn].
func (c *conn) LocalAddr() net.Addr { return net.TCPAddrFromAddrPort(c.at) }

// RemoteAddr implements [net.Conn].
func (c *conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.peer.at) }

// deadline is the time at which reads or writes fail. The zero value is no deadline.
type deadline struct {
	at    time.Time
	timer *time.Timer
}

func (d *deadline) hasPassed() bool { return !d.at.IsZero() && !time.Now().Before(d.at) }

// set replaces the deadline. When the new one passes, the goroutines that wait for changed wake up.
func (d *deadline) set(at time.Time, changed *sync.Cond) {
	if d.timer != nil {
		d.timer.Stop()
	}
	*d = deadline{at: at}
	if at.IsZero() || d.hasPassed() {
		return
	}
	d.timer = time.AfterFunc(time.Until(at), func() {
		changed.L.Lock()
		defer changed.L.Unlock()
		changed.Broadcast()
	})
}
