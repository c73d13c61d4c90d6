package httpapi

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

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/tokenwatch"
	"github.com/causeway-sync/causeway/internal/service"
)

// endGrace is how long a client whose token has ended may take to read what was already written.
const endGrace = time.Second

// grantedKey is the key under which a watched context has the claims by which its request was authorized.
type grantedKey struct{}

// noteGranted tells the watch of a request, if it has one, which claims the handler acts on.
func noteGranted(ctx context.Context, who *token.Claims) {
	if granted, ok := ctx.Value(grantedKey{}).(*atomic.Pointer[token.Claims]); ok {
		granted.CompareAndSwap(nil, who)
	}
}

// watch returns a context that ends when the token of the request is revoked or expires, or when the pins against it
// change. ok is false, and there is nothing to stop, if the request has no token.
func (a *api) watch(ctx context.Context, r *http.Request) (watched context.Context, stop func(), ok bool) {
	if a.tokens == nil {
		return ctx, func() {}, false
	}
	text, ok := bearer(r)
	if !ok {
		return ctx, func() {}, false
	}
	granted := new(atomic.Pointer[token.Claims])
	watched, stop = tokenwatch.Context(context.WithValue(ctx, grantedKey{}, granted), func() error {
		earlier := granted.Load()
		now, err := a.tokens.Check(text)
		return cmp.Or(err, service.SamePins(earlier, now))
	})
	return watched, stop, true
}

// serveHeld serves a request for as long as its token holds. When the token ends, so does the context of the request,
// and the handler can neither read more of the body nor write more of an answer. Handlers need no check of their own.
func (a *api) serveHeld(w http.ResponseWriter, r *http.Request) {
	ctx, stop, ok := a.watch(r.Context(), r)
	defer stop()
	if !ok {
		a.routed.ServeHTTP(w, r)
		return
	}
	r = r.WithContext(ctx)
	h := &held{ResponseWriter: w, r: r, log: a.log}
	if r.Body != nil && r.Body != http.NoBody {
		r.Body = &heldBody{r.Body, h}
	}
	defer h.release()
	defer context.AfterFunc(ctx, h.interrupt)()
	a.routed.ServeHTTP(h, r)
	if h.cut {
		panic(http.ErrAbortHandler) // a part of an answer must not look like the whole
	}
}

// held is the writer of a request with a token.
type held struct {
	http.ResponseWriter
	r   *http.Request
	log *slog.Logger

	begun    bool // the status is set
	passes   bool // what is written now may follow the end of the token
	replaced bool // a refusal was sent in place of the handler's answer
	cut      bool // a part of the answer was left out

	mu       sync.Mutex // guards what follows, and the calls that set deadlines
	reading  bool       // the handler waits for the body
	released bool       // the handler has returned: the connection may serve another request
}

func (h *held) ended() error { return tokenwatch.Ended(h.r.Context()) }

// interrupt ends the reads and writes that wait for the client.
func (h *held) interrupt() {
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

func (h *held) release() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.released = true
}

func (h *held) setReading(reading bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reading = reading
}

// WriteHeader implements [http.ResponseWriter]. After the end of the token only two answers pass: a refusal, and the
// outcome of a write, which the client must learn. Calls of MCP are posted too, but may read.
func (h *held) WriteHeader(status int) {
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
	wrote := !onlyReads(h.r) && h.r.URL.Path != agentsPath
	if h.passes = h.passes || wrote || status >= http.StatusBadRequest; h.passes {
		h.ResponseWriter.WriteHeader(status)
		return
	}
	h.replaced = true
	for _, name := range []string{"Content-Encoding", "Content-Range", "Location", headerVersion} {
		h.Header().Del(name)
	}
	writeProblem(h.ResponseWriter, h.r, h.log, why)
	if err := h.FlushError(); err != nil { // now, since the handler may break off the connection when its writes fail
		h.log.Debug("answer not written", slog.Any("error", err))
	}
}

// Write implements [http.ResponseWriter].
func (h *held) Write(b []byte) (int, error) {
	h.WriteHeader(http.StatusOK)
	if why := h.ended(); why != nil && !h.passes {
		h.cut = !h.replaced
		return 0, why
	}
	return h.ResponseWriter.Write(b)
}

// FlushError is called by [http.ResponseController.Flush].
func (h *held) FlushError() error {
	h.WriteHeader(http.StatusOK)
	return http.NewResponseController(h.ResponseWriter).Flush()
}

// Unwrap lets [http.ResponseController] set deadlines and take over the connection.
func (h *held) Unwrap() http.ResponseWriter { return h.ResponseWriter }

// checksToken says that the handler of a stream checks the token itself before each event. Its writes then pass, so
// the stream ends with a whole event that says why, wherever the end of the token falls.
func checksToken(w http.ResponseWriter) {
	for {
		switch outer := w.(type) {
		case *held:
			outer.passes = !outer.replaced
			return
		case interface{ Unwrap() http.ResponseWriter }:
			w = outer.Unwrap()
		default:
			return
		}
	}
}

// heldBody is the body of a request with a token.
type heldBody struct {
	io.ReadCloser
	held *held
}

func (b *heldBody) Read(p []byte) (int, error) {
	b.held.setReading(true)
	defer b.held.setReading(false)
	if why := b.held.ended(); why != nil {
		return 0, why
	}
	return b.ReadCloser.Read(p)
}
