package modelserver

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/format/responses"
)

// failure is a fault of a server, not of the request or the caller. It holds no key and nothing of a body.
type failure struct {
	reason     string
	status     int           // of the server's answer, or 0
	retryAfter time.Duration // 0: not told
	badStream  bool          // the status was 200, but the body had no answer
	oversized  bool          // the answer exceeds a limit of the node
	busy       bool          // the server is at work for other calls, so it is not down
}

func (f failure) Error() string { return f.reason }

// patience says which signs end a call before the server's limit of silence.
type patience struct {
	hurried bool      // a failed ping ends the call
	next    []*server // could answer, so a dead link or a probe that hangs ends the call too
	earlier []*server // are down; the call ends if one is back before the first output
	probing bool      // the call is a probe, whose output says nothing about the turns that wait
}

// exchange is one call to a server.
type exchange struct {
	*server
	patience
	emit    func(Event) error
	reserve func(bytes int) error // may be nil
	place   *queuedCall           // nil for a ping and for embeddings
	// replaceable reports whether another server could take the turn at this moment. Nil: none could.
	replaceable func() bool

	conn       atomic.Pointer[net.Conn] // nil unless the kernel tells what the server has acknowledged
	ackedBytes atomic.Uint64            // of conn, when it was last asked

	streamed  bool // the body consists of server-sent events
	lineBytes int  // of the body, since its last line break
	sentKey   string
	body      io.Reader
	heard     atomic.Int64 // bytes of the answer
	outputs   atomic.Int64 // how often those bytes had output
	settled   atomic.Bool  // the call has output, or gives way to an earlier server; never both
	cancel    context.CancelCauseFunc
	callerErr error // of emit or reserve

	buffered, reserved int     // bytes that were read since the last emitted event, and the most that there have been
	held               []Event // the beginning of the first item, until it has content
	flowing            bool    // events have been emitted
}

// call asks one server for one answer. The errors are those of [Pool.post].
func (p *Pool) call(ctx context.Context, r *Request, c *candidate, body []byte, emit func(Event) error) (a responses.Answer, err error) {
	x := &exchange{server: c.server, patience: c.patience, reserve: r.Reserve, place: c.place, streamed: true}
	if len(c.next) > 0 && c.Silence == 0 { // else an early end gains nothing, and the link may return
		visible := slices.ContainsFunc(c.next, func(s *server) bool { return s.AnswerAnew })
		x.replaceable = func() bool { return !x.settled.Load() || r.MayAnew != nil && r.MayAnew(visible) }
	}
	x.emit = func(e Event) error {
		if !c.began && x.settled.Swap(true) {
			return errEarlierIsBack
		}
		return emit(e)
	}
	err = p.post(ctx, x, c.route, body, func(from io.Reader) (err error) {
		a, err = x.readAnswer(from, c.request.Stream(rand.Text()))
		return err
	})
	if ctx.Err() != nil && x.outputs.Load() == 0 && !x.probing {
		x.abandoned.Add(1)
	}
	return a, err
}

// post gives the body of a successful call to read. The error is a [failure], a [*RefusedError], or that of ctx or the caller.
func (p *Pool) post(ctx context.Context, x *exchange, route string, body []byte, read func(io.Reader) error) (err error) {
	calling, cancel := context.WithCancelCause(ctx)
	var linkWatch sync.WaitGroup
	defer linkWatch.Wait() // the caller is not asked anything after the call
	defer cancel(nil)
	x.calls.Add(1)
	defer x.calls.Add(-1)
	x.cancel = cancel
	go func() { cancel(p.awaitSilence(calling, x, len(body))) }()
	if x.replaceable != nil {
		linkWatch.Go(func() { p.endOnDeadLink(calling, x, len(body)) })
	}
	resp, err := p.send(calling, x, http.MethodPost, route, body)
	if err != nil {
		return x.explain(ctx, calling, err)
	}
	defer resp.Body.Close()
	x.body = resp.Body
	if resp.StatusCode != http.StatusOK {
		x.hear(1)
		return x.explain(ctx, calling, x.statusError(resp))
	}
	x.answering.Add(1)
	defer x.answering.Add(-1)
	return x.explain(ctx, calling, read(x))
}

func (p *Pool) send(ctx context.Context, x *exchange, method, route string, body []byte) (*http.Response, error) {
	if x.key.Load() == nil {
		if err := p.loadKey(ctx, x.server); err != nil {
			return nil, err
		}
	}
	req, err := http.NewRequestWithContext(x.traceConnection(ctx), method, x.base.JoinPath(route).String(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	if route == chatRoute || route == responsesRoute {
		req.Header.Set("Accept", "text/event-stream")
	}
	x.sentKey = *x.key.Load()
	if x.sentKey != "" {
		req.Header.Set("Authorization", "Bearer "+x.sentKey)
	}
	return p.sendAgainIfClosed(req)
}

func (x *exchange) statusError(resp *http.Response) error {
	text, err := io.ReadAll(io.LimitReader(resp.Body, maxRefusalBytes))
	if resp.StatusCode == http.StatusInternalServerError && responses.ContextFull(text) {
		return errContextFull
	}
	if refused := responses.Refusal(resp.StatusCode, text); err == nil && refused != nil {
		return refused
	}
	why := failure{reason: fmt.Sprintf("status %d %s", resp.StatusCode, http.StatusText(resp.StatusCode)), status: resp.StatusCode}
	if wait, err := time.ParseDuration(resp.Header.Get("Retry-After") + "s"); err == nil {
		why.retryAfter = wait
	} else if until, err := http.ParseTime(resp.Header.Get("Retry-After")); err == nil {
		why.retryAfter = time.Until(until)
	}
	full := why.status == http.StatusTooManyRequests || why.status == http.StatusServiceUnavailable
	queued := x.position > 0 && x.calls.Load() > 1 // Ollama sends no status before the first token
	if full && (queued || x.answering.Load() > 0) {
		why.busy, why.retryAfter = true, cmp.Or(why.retryAfter, busyRetry)
	}
	return why
}

// explain says whose fault an error is, and removes the key from it. calling is the context of the call, inside the caller's ctx.
func (x *exchange) explain(ctx, calling context.Context, err error) error {
	switch e, refused := errors.AsType[*RefusedError](err); {
	case err == nil:
	case x.callerErr != nil:
		return x.callerErr
	case ctx.Err() != nil:
		return ctx.Err()
	case refused:
		e.Code, e.Param, e.Message = withoutKey(e.Code, x.sentKey), withoutKey(e.Param, x.sentKey), withoutKey(e.Message, x.sentKey)
	case calling.Err() != nil:
		return context.Cause(calling)
	case !errors.As(err, new(failure)):
		if withURL, ok := err.(*url.Error); ok {
			err = withURL.Err
		}
		return failure{reason: fmt.Sprintf("%.300s", withoutKey(err.Error(), x.sentKey)), oversized: errors.Is(err, responses.ErrTooMany),
			badStream: errors.Is(err, responses.ErrCutShort) || errors.Is(err, responses.ErrMalformed) || errors.Is(err, responses.ErrFailed)}
	}
	return err
}
