package access

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service"
)

// endGrace is how long a client whose token has ended may take to read what was already written.
const endGrace = time.Second

// grantedKey is the key under which a watched context has the claims by which its request was authorized.
type grantedKey struct{}

// NoteGranted tells the watch of a request, if it has one, which claims the handler acts on.
func NoteGranted(ctx context.Context, who *token.Claims) {
	if granted, ok := ctx.Value(grantedKey{}).(*atomic.Pointer[token.Claims]); ok {
		granted.CompareAndSwap(nil, who)
	}
}

// Watch returns a context that ends when the token of the request is revoked or expires, or when the pins against it
// change. ok is false, and there is nothing to stop, if the request has no token.
func (a *Authenticator) Watch(ctx context.Context, r *http.Request) (watched context.Context, stop func(), ok bool) {
	if a.Tokens == nil {
		return ctx, func() {}, false
	}
	text, ok := Bearer(r)
	if !ok {
		return ctx, func() {}, false
	}
	granted := new(atomic.Pointer[token.Claims])
	watched, stop = service.WatchToken(context.WithValue(ctx, grantedKey{}, granted), func() error {
		earlier := granted.Load()
		now, err := a.Tokens.Check(text)
		return cmp.Or(err, service.SamePins(earlier, now))
	})
	return watched, stop, true
}

// ServeWhileValid serves a request for as long as its token holds. When the token ends, so does the context of the request,
// and the handler can neither read more of the body nor write more of an answer. Handlers need no check of their own.
func (a *Authenticator) ServeWhileValid(w http.ResponseWriter, r *http.Request, next http.Handler) {
	ctx, stop, ok := a.Watch(r.Context(), r)
	defer stop()
	if !ok {
		next.ServeHTTP(w, r)
		return
	}
	r = r.WithContext(ctx)
	h := &tokenWriter{ResponseWriter: w, r: r, log: a.Log, writes: a.Writes}
	if r.Body != nil && r.Body != http.NoBody {
		r.Body = &tokenBody{r.Body, h}
	}
	defer h.release()
	defer context.AfterFunc(ctx, h.interrupt)()
	next.ServeHTTP(h, r)
	if h.cut {
		panic(http.ErrAbortHandler) // a part of an answer must not look like the whole
	}
}

// tokenWriter is the writer of a request with a token.
type tokenWriter struct {
	http.ResponseWriter
	r      *http.Request
	log    *slog.Logger
	writes func(*http.Request) bool

	begun    bool // the status is set
	passes   bool // what is written now may follow the end of the token
	replaced bool // a refusal was sent in place of the handler's answer
	cut      bool // a part of the answer was left out

	mu       sync.Mutex // guards what follows, and the calls that set deadlines
	reading  bool       // the handler waits for the body
	released bool       // the handler has returned: the connection may serve another request
}

func (h *tokenWriter) ended() error { return service.TokenEnded(h.r.Context()) }

// interrupt ends the reads and writes that wait for the client.
func (h *tokenWriter) interrupt() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.released || h.ended() == nil {
		return
	}
	control := http.NewResponseController(h.ResponseWriter)
	err := control.SetWriteDeadline(time.Now().Add(endGrace))
	if h.reading { // only then: at other times a timeout would end the context of the whole connection
		err = errors.Join(err, control.SetReadDeadline(time.Now()))
	}
	if err != nil && !errors.Is(err, http.ErrNotSupported) {
		h.log.Debug("connection of an ended token not interrupted", slog.Any("error", err)) // it is closed already
	}
}

func (h *tokenWriter) release() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.released = true
}

func (h *tokenWriter) setReading(reading bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reading = reading
}

// WriteHeader implements [http.ResponseWriter]. After the end of the token only two answers pass: a refusal, and the
// outcome of a write, which the client must learn.
func (h *tokenWriter) WriteHeader(status int) {
	if h.begun {
		return
	}
	h.begun = status >= http.StatusOK
	why := h.ended()
	if why == nil || !h.begun {
		h.ResponseWriter.WriteHeader(status)
		return
	}
	h.interrupt() // the grace begins anew
	h.Header().Set("Connection", "close")
	h.passes = h.passes || h.writes(h.r) || status >= http.StatusBadRequest
	if h.passes {
		h.ResponseWriter.WriteHeader(status)
		return
	}
	h.replaced = true
	for _, name := range []string{"Content-Encoding", "Content-Range", "Location", parse.HeaderVersion, parse.HeaderAfter} {
		h.Header().Del(name)
	}
	exchange.Refuse(h.ResponseWriter, h.r, h.log, why)
	if err := h.FlushError(); err != nil { // now, since the handler may break off the connection when its writes fail
		h.log.Debug("answer not written", slog.Any("error", err))
	}
}

// Write implements [http.ResponseWriter].
func (h *tokenWriter) Write(b []byte) (int, error) {
	h.WriteHeader(http.StatusOK)
	if why := h.ended(); why != nil && !h.passes {
		h.cut = !h.replaced
		return 0, why
	}
	return h.ResponseWriter.Write(b)
}

// FlushError is called by [http.ResponseController.Flush].
func (h *tokenWriter) FlushError() error {
	h.WriteHeader(http.StatusOK)
	return http.NewResponseController(h.ResponseWriter).Flush()
}

// Unwrap lets [http.ResponseController] set deadlines and take over the connection.
func (h *tokenWriter) Unwrap() http.ResponseWriter { return h.ResponseWriter }

// ChecksToken says that the handler of a stream checks the token itself before each event. Its writes then pass, so
// the stream ends with a whole event that says why, wherever the end of the token falls.
func ChecksToken(w http.ResponseWriter) {
	for {
		switch outer := w.(type) {
		case *tokenWriter:
			outer.passes = !outer.replaced
			return
		case interface{ Unwrap() http.ResponseWriter }:
			w = outer.Unwrap()
		default:
			return
		}
	}
}

// tokenBody is the body of a request with a token.
type tokenBody struct {
	io.ReadCloser
	held *tokenWriter
}

func (b *tokenBody) Read(p []byte) (int, error) {
	b.held.setReading(true)
	defer b.held.setReading(false)
	if why := b.held.ended(); why != nil {
		return 0, why
	}
	return b.ReadCloser.Read(p)
}
