package modelserver

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"syscall"
	"testing"
)

// closingConn breaks in the middle of a write, as a connection does that the server has just closed.
type closingConn struct {
	net.Conn
	breaks *atomic.Int32 // writes that are still to fail
}

func (c closingConn) Write(b []byte) (int, error) {
	if c.breaks.Load() == 0 {
		return c.Conn.Write(b)
	}
	c.breaks.Add(-1)
	return 1, &net.OpError{Op: "write", Err: syscall.EPIPE}
}

func TestOnlyAClosedReusedConnectionIsTriedAgain(t *testing.T) {
	t.Parallel()
	p := open(t, noProbes, serve(t, "small", works))
	var breaks atomic.Int32
	transport := &http.Transport{MaxConnsPerHost: 1}
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return closingConn{conn, &breaks}, err
	}
	p.client.Transport = transport
	for _, c := range []struct {
		breaks int32
		works  bool
	}{{0, true}, {1, true}, {2, false}} { // the second break is on a new connection
		breaks.Store(c.breaks)
		resp, err := p.send(t.Context(), &exchange{server: p.all()[0]}, http.MethodPost, chatRoute, []byte(`{}`))
		if (err == nil) != c.works {
			t.Fatalf("%d breaks: %v", c.breaks, err)
		}
		if err == nil {
			_, err = io.Copy(io.Discard, resp.Body)
			if err = errors.Join(err, resp.Body.Close()); err != nil {
				t.Fatal(err)
			}
		}
	}
}
