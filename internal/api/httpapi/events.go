package httpapi

import (
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/auth/tokenwatch"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/live"
)

// events follows a session or a space as Server-Sent Events.
func (a *api) events(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	q := newQuery(r)
	from, wait := q.since(w, r), q.wait()
	last := r.Header.Get("Last-Event-Id")
	if last != "" && q.err == nil { // of a client that comes back
		from, q.err = version(last, "Last-Event-ID")
	}
	if q.err != nil {
		return q.err
	}
	woken := make(chan struct{}, 1)
	wake := func() {
		select {
		case woken <- struct{}{}:
		default:
		}
	}
	e := &eventStream{api: a, w: w, r: r, wake: wake, woken: woken, times: a.hub.Times(), resumes: last != ""}
	var note func(*push.Note)
	if q.oneOf("signals", "true", "false") == "true" {
		note = func(n *push.Note) { e.box.Put(n); wake() }
	}
	if q.err != nil {
		return q.err
	}
	leave, err := a.enter(w, r)
	if err != nil {
		return err
	}
	defer leave()
	since, err := a.awaitSince(r, space, from)
	if err != nil {
		defer e.end()
		return e.fail(err)
	}
	e.sub, err = a.hub.Subscribe(r.Context(), space, id, since, wait > 0, wake, note)
	if err != nil {
		return overloaded(err)
	}
	defer e.sub.Close()
	if wait > 0 {
		patience := time.AfterFunc(wait, func() { e.sub.Impatient(); wake() })
		defer patience.Stop()
	}
	if r.Method == http.MethodHead {
		if _, err = e.sub.Next(); err == nil {
			e.begin()
		}
		return err
	}
	defer e.end()
	return e.run()
}

// enter has the client of an event stream or a long poll counted until it leaves. The
// connection of one that is refused would take memory too.
func (a *api) enter(w http.ResponseWriter, r *http.Request) (leave func(), err error) {
	if leave, err = a.hub.Enter(subjectOf(r)); err != nil {
		w.Header().Set("Connection", "close")
		return nil, overloaded(err)
	}
	return leave, nil
}

// eventStream is one client's stream of events.
type eventStream struct {
	api   *api
	w     http.ResponseWriter
	r     *http.Request
	sub   *push.Sub
	wake  func()
	woken <-chan struct{} // has a value when there may be something; closed by nobody
	times live.Times
	box   push.Mailbox

	resumes bool // the client is an EventSource that comes back

	out    io.Writer    // nil before the headers are written
	zip    *gzip.Writer // out, if it compresses
	buffer []byte
}

// run sends events until the client or the node goes away. An error before
// the first event is an answer by itself.
func (e *eventStream) run() error {
	heartbeat := time.NewTicker(e.times.Heartbeat)
	defer heartbeat.Stop()
	for {
		batch, err := e.sub.Next()
		if why := tokenwatch.Ended(e.r.Context()); why != nil {
			err = why
		}
		if err != nil {
			return e.fail(err)
		}
		for _, n := range e.box.Take(e.sub.Again) { // before the message that ends a stream
			e.buffer = push.AppendSignalEvent(e.buffer, n)
		}
		e.buffer = push.AppendEvents(e.buffer, &batch)
		if len(e.buffer) > 0 {
			hold := accountOf(e.w).hold
			if err := hold.Stretch(push.HeldWhileSent(len(e.buffer))); err != nil {
				e.buffer = nil
				return e.fail(err)
			}
			err := e.flush()
			if hold.Release(); err != nil {
				return nil // the client has gone, or is too slow: it comes back with its last id
			}
			batch.Delivered()
			continue
		}
		select {
		case <-e.woken:
		case <-heartbeat.C:
			e.buffer = append(e.buffer, ":\n\n"...)
			if e.flush() != nil {
				return nil
			}
		case <-e.r.Context().Done():
			return e.fail(e.r.Context().Err())
		}
	}
}

// fail ends the stream with a problem event, or returns err if the answer has not begun. An
// EventSource gives up at an error status but not at the end of a stream, so one that resumes gets
// the event for errors that pass.
func (e *eventStream) fail(err error) error {
	ctx := e.r.Context()
	passes := errors.Is(err, session.ErrNoCheckpoint) || stopping(ctx)
	if e.out == nil && !(e.resumes && passes) {
		return err
	}
	e.buffer = push.AppendProblemEvent(e.buffer, encode(asProblem(cutShort(ctx, visitOf(e.r).judge(err)))))
	_ = e.flush() // the client may have gone
	return nil
}

// begin writes the headers.
func (e *eventStream) begin() {
	h := e.w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // for proxies that collect
	h.Set("X-Content-Type-Options", "nosniff")
	e.out = e.w
	if takesGzip(e.r) {
		h.Set("Content-Encoding", "gzip")
		zip, err := gzip.NewWriterLevel(e.w, gzip.StatelessCompression)
		if err != nil {
			panic("httpapi: want a compressor, have " + err.Error())
		}
		e.out, e.zip = zip, zip
	}
	e.w.WriteHeader(http.StatusOK)
	checksToken(e.w)
}

// end writes what a compressed stream ends with, without which it counts as cut off.
func (e *eventStream) end() {
	if e.zip != nil {
		_ = e.zip.Close() // the client may have gone
	}
}

// flush sends what was collected; it fails if the client does not take it in time.
func (e *eventStream) flush() error {
	if e.out == nil {
		e.begin()
	}
	control := http.NewResponseController(e.w)
	err := control.SetWriteDeadline(time.Now().Add(e.times.Stall))
	if err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	_, err = e.out.Write(e.buffer)
	if e.buffer = e.buffer[:0]; cap(e.buffer) > push.WriteBytes {
		e.buffer = nil
	}
	return errors.Join(err, control.Flush())
}
