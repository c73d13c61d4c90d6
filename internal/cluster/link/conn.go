package link

import (
	"context"
	"net"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/time/rate"
)

// linkDialer opens the connections of a link for the NATS client.
type linkDialer struct {
	dialer // its life is that of Run
	link   *Link
}

// Dial implements the interface that NATS asks for.
func (d linkDialer) Dial(_, addr string) (net.Conn, error) {
	server := serverOf("nats://" + addr)
	ctx, hangUp := context.WithCancel(d.life)
	defer hangUp()
	d.link.dialling.Store(&hangUp)
	c, err := d.dial(ctx, server)
	if err != nil {
		if ctx.Err() == nil {
			d.link.tried.failed(time.Now(), server, err, d.link.log)
		}
		return nil, err
	}
	if c.bypassed != nil {
		d.link.tried.bypassed(time.Now(), server, c.bypassed, d.link.log)
	}
	d.link.answered.Store(&server)
	d.link.conn.Store(c.wire)
	return c.Conn, nil
}

// SkipTLSHandshake tells NATS that Dial has done the handshake.
func (d linkDialer) SkipTLSHandshake() bool { return d.tls != nil }

// watch counts and limits what goes over a TCP connection. It closes the connection when the
// dialer's life ends, so that a handshake with a silent peer does not outlive it.
func (d dialer) watch(c net.Conn) *linkConn {
	lc := &linkConn{Conn: c, ctx: d.life, timeout: d.write}
	if d.rate > 0 {
		lc.in = rate.NewLimiter(rate.Limit(d.rate), writePiece)
		lc.out = rate.NewLimiter(rate.Limit(d.rate), writePiece)
	}
	lc.stop = context.AfterFunc(d.life, func() {
		_ = c.Close() // the reader gets the error
	})
	return lc
}

// linkConn is a TCP connection that knows how much went over it.
type linkConn struct {
	net.Conn
	ctx     context.Context // of Run
	timeout time.Duration   // of a write of one piece
	relayed bool            // it passes a proxy or a server in front of the core
	stop    func() bool
	trip    time.Duration // the slowest step of connecting, which is about one round trip

	in, out       *rate.Limiter // nil: no limit
	read, written atomic.Int64
	unanswered    atomic.Bool // nothing was read since the last write began
	silent        atomic.Bool // it was ended because nothing came
}

// slack is what a step of several round trips may take longer on this connection than on a fast one.
func (c *linkConn) slack() time.Duration { return 3 * c.trip }

// SetDeadline adds the slack to the deadline that the NATS client sets for its handshake.
func (c *linkConn) SetDeadline(t time.Time) error {
	if !t.IsZero() {
		t = t.Add(c.slack())
	}
	return c.Conn.SetDeadline(t)
}

// giveUp ends a connection that is dead.
func (c *linkConn) giveUp() {
	c.silent.Store(true)
	_ = c.Conn.Close() // the reader gets the error, and connects again
}

// Close ends the connection and its watch over the context.
func (c *linkConn) Close() error {
	c.stop()
	return c.Conn.Close()
}

func (c *linkConn) Read(b []byte) (int, error) {
	if c.in != nil {
		b = b[:min(len(b), writePiece)]
	}
	n, err := c.Conn.Read(b)
	if c.in != nil && err == nil {
		err = c.in.WaitN(c.ctx, n)
	}
	c.read.Add(int64(n))
	c.unanswered.Store(false)
	if err != nil && c.silent.Load() {
		err = nats.ErrStaleConnection
	}
	return n, err
}

// writePiece is how much is given to the system at a time, so that written follows
// what a thin link takes, and read at a time with a limit.
const writePiece = 16 << 10

func (c *linkConn) Write(b []byte) (total int, err error) {
	for len(b) > 0 && err == nil {
		var n int
		piece := b[:min(len(b), writePiece)]
		if c.out != nil {
			if err = c.out.WaitN(c.ctx, len(piece)); err != nil {
				break
			}
		}
		if err = c.SetWriteDeadline(time.Now().Add(c.timeout)); err != nil {
			break
		}
		c.unanswered.Store(true)
		n, err = c.Conn.Write(piece)
		c.written.Add(int64(n))
		total += n
		b = b[n:]
	}
	return total, err
}

// taken is how many bytes the other end has confirmed, as far as the system knows.
func (c *linkConn) taken() int64 {
	if pingsAlone {
		return 0
	}
	return c.written.Load() - unsent(c.Conn)
}

// Came is what has come over the link: bytes, on the present connection, and messages.
func (l *Link) Came() (bytes int64, messages uint64) {
	l.mu.Lock()
	nc := l.nc
	l.mu.Unlock()
	if c := l.conn.Load(); c != nil && nc != nil {
		return c.read.Load(), nc.Stats().InMsgs
	}
	return 0, 0
}
