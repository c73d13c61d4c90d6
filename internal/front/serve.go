package front

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"syscall"
	"time"

	"golang.org/x/net/netutil"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/network"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
)

const drainTimeout = 5 * time.Second // for requests under way after a stop

// ListenError says that an address cannot be listened on.
type ListenError struct {
	What, Addr string
	Err        error
}

func (e *ListenError) Error() string {
	if errors.Is(e.Err, syscall.EADDRINUSE) {
		return fmt.Sprintf("%s: %s is in use by another program; choose another address or end that program", e.What, e.Addr)
	}
	return fmt.Sprintf("%s: listen on %s: %v", e.What, e.Addr, e.Err)
}

// Unwrap gives the cause.
func (e *ListenError) Unwrap() error { return e.Err }

// Listen opens a TCP listener; what names it in the error.
func Listen(ctx context.Context, what, addr string) (net.Listener, error) {
	l, err := network.Listen(ctx, addr)
	if err != nil {
		return nil, &ListenError{What: what, Addr: addr, Err: err}
	}
	return l, nil
}

// ServeAPI answers requests on l and looks after the clients that stay
// connected, until ctx ends. Then it tells these that the node goes away.
func ServeAPI(ctx context.Context, srv *httpapi.Server, l net.Listener) error {
	return lifecycle.Run(ctx,
		lifecycle.Part{Name: "http", Run: func(ctx context.Context) error { return Serve(ctx, srv.HTTP, l) }},
		lifecycle.Part{Name: "clients", Run: srv.Clients.Run})
}

// Serve answers requests on l until ctx ends, then lets those under way finish.
// The context of requests ends a moment after ctx, with [refusal.ErrStopping], so
// that requests which wait are answered. A handler that returns without an answer
// gives an error status; see [exchange.Answering].
func Serve(ctx context.Context, srv *http.Server, l net.Listener) error {
	base, stop := lifecycle.Outlast(ctx, lifecycle.StopGrace, refusal.ErrStopping)
	defer stop()
	running := &http2Handlers{next: exchange.Answering(nil, srv.Handler)}
	srv.Handler = running
	srv.BaseContext = func(net.Listener) context.Context { return base }
	done := make(chan error, 1) // closed by nobody; takes the one result of Serve
	go func() { done <- srv.Serve(l) }()
	select {
	case err := <-done:
		return fmt.Errorf("serve %s: %w", l.Addr(), err)
	case <-ctx.Done():
	}
	drain, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainTimeout)
	defer cancel()
	err := srv.Shutdown(drain)
	if errors.Is(err, context.DeadlineExceeded) {
		err = srv.Close()
	}
	running.wait(drain)
	if served := <-done; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return err
}

// http2Handlers keeps track of the handlers of HTTP/2 that are running. [http.Server.Shutdown] waits only for
// connections, and such a handler goes on when its client has closed the connection.
type http2Handlers struct {
	next    http.Handler
	running sync.WaitGroup

	mu     sync.Mutex // guards closed, and additions to running
	closed bool
}

// ServeHTTP implements [http.Handler].
func (h *http2Handlers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.ProtoMajor == 2 {
		if !h.enter() {
			panic(http.ErrAbortHandler) // the connection is closed, so nobody would get an answer
		}
		defer h.running.Done()
	}
	h.next.ServeHTTP(w, r)
}

// enter counts a handler, and reports whether it may still run.
func (h *http2Handlers) enter() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.closed {
		h.running.Add(1)
	}
	return !h.closed
}

// wait returns when all handlers have returned, or ctx ends. Call it after the connections are closed.
func (h *http2Handlers) wait(ctx context.Context) {
	h.mu.Lock()
	h.closed = true
	h.mu.Unlock()
	returned := make(chan struct{}) // closed when they have
	go func() {
		h.running.Wait()
		close(returned)
	}()
	select {
	case <-returned:
	case <-ctx.Done():
	}
}

// Limit has l hold at most so many connections at a time. Further ones wait in its queue.
func Limit(l net.Listener, most int) net.Listener { return netutil.LimitListener(l, max(most, 1)) }

// forClients bounds the connections of clients, and has others wait. The node needs some
// file descriptors by itself: a store that cannot open its next file takes no more
// writes. Another listener has so many of the descriptors for clients.
func forClients(l net.Listener, others int) net.Listener {
	return Limit(l, int(process.ClientDescriptors())-others)
}
