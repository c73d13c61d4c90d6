package openaiapi

import (
	"context"
	"net/http"
	"time"
)

// keepAliveTime is how long a stream stays silent. The first keep-alive sends the status 200, so it must come later than
// the usual refusals, which SDKs retry by their status. Proxies commonly give up after 30 s or more.
const keepAliveTime = 15 * time.Second

// eventStream writes server-sent events to one client, and comments while there are none.
type eventStream struct {
	c       *Call
	begun   bool      // the status is sent
	written time.Time // of the last write, or of the start

	due    context.Context // ends when a keep-alive may be due; it is not renewed for each event
	cancel context.CancelFunc
}

func newEventStream(c *Call) *eventStream {
	s := &eventStream{c: c, written: time.Now()}
	s.schedule()
	return s
}

func (s *eventStream) schedule() {
	s.due, s.cancel = context.WithDeadline(s.c.ctx(), s.written.Add(keepAliveTime))
}

func (s *eventStream) close() { s.cancel() }

// await is [run.await] with keep-alives.
func (s *eventStream) await(r *run, from int, enough func(progress) bool) (progress, error) {
	for {
		p, err := r.await(s.due, from, enough)
		if err == nil || s.c.ctx().Err() != nil {
			return p, err
		}
		if time.Since(s.written) >= keepAliveTime {
			s.begin()
			// A comment is no part of the answer, so this does without [Call.flush]: the client cannot resume from it.
			if s.write([]byte(": keep-alive\n\n")) != nil || http.NewResponseController(s.c.W).Flush() != nil {
				return p, ErrClientGone
			}
		}
		s.schedule()
	}
}

// send writes events of Responses in the form of the client's API, and flushes them.
func (s *eventStream) send(events ...[]byte) error {
	s.begin()
	for _, event := range events {
		if s.c.chunks != nil {
			event = s.c.chunks.Of(event)
		} else {
			event = s.c.shownEvent(event)
		}
		if s.write(event) != nil {
			return ErrClientGone
		}
	}
	return s.c.flush()
}

func (s *eventStream) begin() {
	if s.begun {
		return
	}
	s.begun = true
	s.c.W.Header().Set("Content-Type", "text/event-stream")
	s.c.W.Header().Set("X-Accel-Buffering", "no")
	s.c.tellIgnored()
}

func (s *eventStream) write(b []byte) error {
	if len(b) > 0 { // an event about reasoning makes no chunk
		s.written = time.Now()
	}
	_, err := s.c.W.Write(b)
	return err
}
