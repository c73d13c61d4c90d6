package httpapi

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
)

// Limits of HTTP/2, where one connection carries many requests at a time.
const (
	// MaxStreams is how many requests one connection may have under way. Clients hold further requests back.
	MaxStreams = 250
	// OwnStreams is how many of them are served whatever other connections do. A browser gets as many over HTTP/1.1.
	OwnStreams = 6

	// StreamWindow bounds the bytes of a body that have arrived and that the handler has not read yet.
	StreamWindow = 256 << 10
	// ConnectionWindow bounds them for all requests of a connection. It is larger, so an upload that waits for its turn
	// does not hold up the other requests.
	ConnectionWindow = 1 << 20

	frameBytes = 16 << 10 // a connection keeps a buffer as large as the largest frame that it has read
)

func http2Config() *http.HTTP2Config {
	return &http.HTTP2Config{
		MaxConcurrentStreams: MaxStreams, MaxReadFrameSize: frameBytes,
		MaxReceiveBufferPerStream: StreamWindow, MaxReceiveBufferPerConnection: ConnectionWindow,
		// A write deadline ends a stream by sending a frame. That cannot reach a client that has stopped reading its socket.
		WriteByteTimeout: exchange.AnswerTimeout,
	}
}

// streamsKey is the context key of the number of requests that a connection has under way, an *atomic.Int64.
type streamsKey struct{}

// countStreams is the ConnContext of a server whose handler is [http2Streams].
func countStreams(ctx context.Context, _ net.Conn) context.Context {
	return context.WithValue(ctx, streamsKey{}, new(atomic.Int64))
}

// http2Streams serves the requests of HTTP/2 under the rules that hold for HTTP/1.1, so handlers need not tell them apart.
//
// With HTTP/1.1 the limit on connections also limits the requests. Here the requests beyond [OwnStreams] of all
// connections share a fixed number of places.
type http2Streams struct {
	next   http.Handler
	log    *slog.Logger
	places chan struct{} // has a value for each place that is taken; closed by nobody
}

func newHTTP2Streams(log *slog.Logger, places int, next http.Handler) *http2Streams {
	return &http2Streams{next: next, log: log, places: make(chan struct{}, places)}
}

// ServeHTTP implements [http.Handler].
func (s *http2Streams) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.ProtoMajor != 2 {
		s.next.ServeHTTP(w, r)
		return
	}
	out := &http2Writer{ResponseWriter: w, deadline: time.Now().Add(exchange.AnswerTimeout)}
	out.setWriting(false)
	defer out.setWriting(true) // the server writes the rest of the answer after the handler has returned
	defer r.Body.Close()       // frees the unread part of the body, however long the client takes to read the answer
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		_ = r.Body.Close() // never fails; no handler reads this body, and an event stream would keep it in memory
	}
	if !s.enter(r.Context()) {
		out.deadline = time.Now().Add(exchange.HeaderTimeout) // a refusal has no place, so it must not stay for long
		exchange.Refuse(out, r, s.log, problem.New("overloaded", "too many requests are under way over HTTP/2"))
		return
	}
	s.next.ServeHTTP(out, r)
}

// enter counts a request until its context ends, which is when its answer is sent or given up. It reports
// whether there is a place for the request.
func (s *http2Streams) enter(ctx context.Context) bool {
	streams := ctx.Value(streamsKey{}).(*atomic.Int64)
	if streams.Add(1) <= OwnStreams {
		context.AfterFunc(ctx, func() { streams.Add(-1) })
		return true
	}
	streams.Add(-1)
	select {
	case s.places <- struct{}{}:
		context.AfterFunc(ctx, func() { <-s.places })
		return true
	default:
		return false
	}
}

// http2Writer makes a stream of HTTP/2 behave like a connection of HTTP/1.1.
//
// The write deadline of a connection only fails writes, and can be put off after it has passed. The write deadline of a
// stream is a timer that resets the stream, also while nothing is written: it would end a quiet event stream, or a
// download that waits for its file. So the stream has the deadline only during a write.
type http2Writer struct {
	http.ResponseWriter
	begun bool // the status is set

	mu       sync.Mutex // guards what follows: the end of a token sets the deadline from another goroutine
	deadline time.Time
	writing  bool
}

// never stands for no deadline. With the zero time net/http would drop the stream's timer, and the next deadline
// would start a new timer even for a stream that has ended.
const never = 365 * 24 * time.Hour

// SetWriteDeadline is called by [http.ResponseController.SetWriteDeadline].
func (w *http2Writer) SetWriteDeadline(deadline time.Time) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.deadline = deadline
	if w.writing {
		w.setTimer()
	}
	return nil
}

func (w *http2Writer) setWriting(writing bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.writing = writing
	w.setTimer()
}

// setTimer needs mu.
func (w *http2Writer) setTimer() {
	at := w.deadline
	if !w.writing || at.IsZero() {
		at = time.Now().Add(never)
	}
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(at) // never fails for a stream
}

// WriteHeader implements [http.ResponseWriter]. It drops the headers that are about a connection, which HTTP/2 forbids
// (RFC 9113, section 8.2.2). For "Connection: close" net/http would wind up the connection that other requests share.
func (w *http2Writer) WriteHeader(status int) {
	w.begun = w.begun || status >= http.StatusOK
	w.Header().Del("Connection")
	w.Header().Del("Upgrade")
	w.ResponseWriter.WriteHeader(status)
}

// Write implements [http.ResponseWriter].
func (w *http2Writer) Write(b []byte) (int, error) {
	w.beginWrite()
	defer w.setWriting(false)
	return w.ResponseWriter.Write(b)
}

// FlushError is called by [http.ResponseController.Flush].
func (w *http2Writer) FlushError() error {
	w.beginWrite()
	defer w.setWriting(false)
	return http.NewResponseController(w.ResponseWriter).Flush()
}

func (w *http2Writer) beginWrite() {
	if !w.begun {
		w.WriteHeader(http.StatusOK)
	}
	w.setWriting(true)
}

// Unwrap lets [http.ResponseController] set the read deadline.
func (w *http2Writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }
