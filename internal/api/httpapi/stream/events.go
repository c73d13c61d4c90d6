package stream

import (
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/vclock"
)

// NewEvents returns the stream that answers r. explain turns an error into what the client is told.
func NewEvents(w http.ResponseWriter, r *http.Request, hub *push.Hub, explain func(error) error) *Events {
	return &Events{
		w: w, r: r, hub: hub, explain: explain, woken: lifecycle.NewBell(), times: hub.Times(),
		resumes: r.Header.Get("Last-Event-Id") != "",
	}
}

// Refuse ends a stream that cannot begin. It returns err unless the client was told by an event.
func (e *Events) Refuse(err error) error {
	defer e.end()
	return e.fail(err)
}

// Serve sends the changes of a session, or of the space for id "", until the client disconnects or the node stops.
func (e *Events) Serve(space, id string, since vclock.Vector, wait time.Duration, signals bool) (err error) {
	r, wake := e.r, e.woken.Ring
	var note func(*push.Note)
	if signals {
		note = func(n *push.Note) { e.box.Put(n); wake() }
	}
	e.sub, err = e.hub.Subscribe(r.Context(), space, id, since, wait > 0, wake, note)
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

// Enter counts the client of an event stream or a long poll until leave is called. A refused client is
// disconnected, because its connection would take memory too.
func Enter(w http.ResponseWriter, r *http.Request, hub *push.Hub) (leave func(), err error) {
	if leave, err = hub.Enter(access.SubjectOf(r)); err != nil {
		w.Header().Set("Connection", "close")
		return nil, overloaded(err)
	}
	return leave, nil
}

// Events is one client's stream of events.
type Events struct {
	hub     *push.Hub
	w       http.ResponseWriter
	r       *http.Request
	sub     *push.Sub
	explain func(error) error
	woken   lifecycle.Bell // rings when there may be something to send
	times   live.Times
	box     push.Mailbox

	resumes bool // the client is an EventSource that comes back

	out    io.Writer    // nil before the headers are written
	zip    *gzip.Writer // out, if it compresses
	buffer []byte
}

// run sends events until the client or the node goes away. An error before
// the first event is an answer by itself.
func (e *Events) run() error {
	heartbeat := time.NewTicker(e.times.Heartbeat)
	defer heartbeat.Stop()
	for {
		batch, err := e.sub.Next()
		if why := service.TokenEnded(e.r.Context()); why != nil {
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
			hold := exchange.AccountOf(e.w).Hold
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
// EventSource returns up at an error status but not at the end of a stream, so one that resumes gets
// the event for errors that pass.
func (e *Events) fail(err error) error {
	ctx := e.r.Context()
	passes := errors.Is(err, session.ErrNoCheckpoint) || problem.Stopping(ctx)
	if e.out == nil && !(e.resumes && passes) {
		return err
	}
	e.buffer = push.AppendProblemEvent(e.buffer, problem.From(problem.CutShort(ctx, e.explain(err))).JSON())
	_ = e.flush() // the client may have gone
	return nil
}

// begin writes the headers.
func (e *Events) begin() {
	h := e.w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // for proxies that collect
	h.Set("X-Content-Type-Options", "nosniff")
	e.out = e.w
	if parse.TakesGzip(e.r) {
		h.Set("Content-Encoding", "gzip")
		zip, err := gzip.NewWriterLevel(e.w, gzip.StatelessCompression)
		if err != nil {
			panic("httpapi: want a compressor, have " + err.Error())
		}
		e.out, e.zip = zip, zip
	}
	e.w.WriteHeader(http.StatusOK)
	access.ChecksToken(e.w)
}

// end writes what a compressed stream ends with, without which it counts as cut off.
func (e *Events) end() {
	if e.zip != nil {
		_ = e.zip.Close() // the client may have gone
	}
}

// flush sends what was collected; it fails if the client does not take it in time.
func (e *Events) flush() error {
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
