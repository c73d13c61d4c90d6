package front

import (
	"context"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// onePipe is a listener with one connection in memory.
type onePipe struct {
	conns chan net.Conn // closed by Close
	once  sync.Once
}

func (l *onePipe) Accept() (net.Conn, error) {
	if c, ok := <-l.conns; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l *onePipe) Close() error   { l.once.Do(func() { close(l.conns) }); return nil }
func (l *onePipe) Addr() net.Addr { return &net.TCPAddr{} }

// abandonRequest serves one request of HTTP/2, whose client then goes away, and tells the server to stop. The handler
// runs until finish is called. ended gets the result of Serve.
func abandonRequest(t *testing.T) (finish func(), ended <-chan error) {
	t.Helper()
	protocols := new(http.Protocols)
	protocols.SetUnencryptedHTTP2(true)
	near, far := net.Pipe()
	l := &onePipe{conns: make(chan net.Conn, 1)}
	l.conns <- far
	working, finish := context.WithCancel(t.Context())
	srv := &http.Server{Protocols: protocols, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if err := http.NewResponseController(w).Flush(); err != nil {
			t.Error(err)
		}
		<-working.Done()
	})}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	result := make(chan error, 1)
	go func() { result <- Serve(ctx, srv, l) }()
	client := &http.Client{Transport: &http.Transport{Protocols: protocols,
		DialContext: func(context.Context, string, string) (net.Conn, error) { return near, nil }}}
	resp, err := client.Get("http://node/")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Wait() // for the flush to return
	resp.Body.Close()
	near.Close()
	synctest.Wait()
	return finish, result
}

// TestStopWaitsForAbandonedRequest: a handler of HTTP/2 outlives its connection. Serve waits for the handler, because
// the caller goes on to flush the audit log and close the store.
func TestStopWaitsForAbandonedRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		finish, ended := abandonRequest(t)
		time.Sleep(drainTimeout / 2)
		if len(ended) > 0 {
			t.Fatal("Serve returned while a handler was running")
		}
		finish()
		if synctest.Wait(); len(ended) == 0 {
			t.Error("Serve goes on waiting after the handler has returned")
		}
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

// TestStopGivesUpOnAbandonedRequest: a handler that hangs does not keep the node from stopping.
func TestStopGivesUpOnAbandonedRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		_, ended := abandonRequest(t)
		time.Sleep(drainTimeout)
		if synctest.Wait(); len(ended) == 0 {
			t.Error("Serve still waits")
		}
	})
}
