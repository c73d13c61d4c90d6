package stream

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/url"

	"github.com/lxzan/gws"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
)

// streamCall is how a message is carried out: as a call over HTTP.
type streamCall struct{ method, rest string }

// streamCalls are the messages that write or say something. rest follows the session's path.
var streamCalls = map[string]streamCall{
	"append": {http.MethodPost, "/messages"},
	"move":   {http.MethodPost, "/transitions"},
	"patch":  {http.MethodPatch, "/context"},
	"adjust": {http.MethodPost, "/context/ops"},
	"edit":   {http.MethodPatch, "/messages/"},
	"redact": {http.MethodDelete, "/messages/"},
	"open":   {http.MethodPost, ""},
	"signal": {http.MethodPost, "/signals"},
}

// handle carries out a message; it owns m.
func (s *webSocket) handle(m *gws.Message) {
	n, ok := s.conn.Expect(len(m.Bytes()))
	if !ok {
		_ = m.Close()
		return
	}
	msg, err := readStreamMessage(m.Bytes())
	if err == nil && s.server.Hub.Stopping() {
		err = refusal.ErrStopping
	}
	if err == nil {
		if msg.kind == "signal" {
			s.signal(n, m, &msg)
			return
		}
		if _, writes := streamCalls[msg.kind]; writes {
			s.write(n, m, &msg)
			return
		}
		err = problem.CutShort(s.ctx, s.do(n, &msg))
	}
	_ = m.Close() // it goes back to a pool
	if err != nil {
		s.conn.Answer(n, failure(msg.ref, msg.space, msg.session, err))
	}
}

// do carries out and answers what is no write, unless it fails.
func (s *webSocket) do(n uint64, msg *streamMessage) error {
	switch msg.kind {
	case "subscribe":
		if err := parse.CheckName(msg.space, "space"); err != nil {
			return err
		}
		feed, err := s.server.Backend.Resolve(s.request.WithContext(s.ctx), msg.space, msg.session, msg.since)
		if err != nil {
			return err
		}
		defer feed.Leave() // from then on the subscription keeps the space at this node
		return overloaded(s.conn.Follow(s.ctx, push.Following{
			Space: msg.space, Session: feed.Session, Since: feed.Since, Wait: msg.wait, Mute: msg.mute,
			Fail:    func(err error) []byte { return failure("", msg.space, msg.session, feed.Explain(err)) },
			Request: n, Answer: acknowledge(msg, nil),
		}))
	case "unsubscribe":
		s.conn.Unfollow(msg.space, msg.session)
		fallthrough
	case "ping":
		s.conn.Answer(n, acknowledge(msg, nil))
		return nil
	case "":
		return problem.New("invalid_body", "type is missing").At("type")
	}
	return problem.New("invalid_body", "type is %.40q", msg.kind).At("type")
}

// write runs a message as the same call over HTTP; it owns m. Writes run concurrently, but are committed in the
// order of their messages. No further message is read until this write is admitted, so an admitted write never waits
// for one that is not.
func (s *webSocket) write(n uint64, m *gws.Message, msg *streamMessage) {
	r, err := s.call(s.ctx, msg)
	if err != nil {
		_ = m.Close()
		s.conn.Answer(n, failure(msg.ref, msg.space, msg.session, err))
		return
	}
	w := exchange.NewRecorder()
	w.Brief = msg.brief
	if service.Check(s.ctx, service.Enter{Right: token.Write, Space: msg.space}) != nil {
		// The route refuses the call before it takes a place or uses up the space's quota.
		s.server.Backend.ServeHTTP(w, r)
		s.conn.Answer(n, acknowledge(msg, w))
		_ = m.Close()
		return
	}
	w.Admitted = true
	ctx, leave, err := s.server.Backend.Admit(w.Header(), r, msg.space, msg.session)
	if err != nil {
		exchange.Refuse(w, r, s.server.Log, err)
		s.conn.Answer(n, acknowledge(msg, w))
		_ = m.Close()
		return
	}
	place := s.line.Join(ctx)
	s.calls.Add(1)
	carriedOut := s.server.Hub.Work(func() {
		defer s.calls.Done()
		defer place.Leave()
		defer leave()
		s.server.Backend.ServeHTTP(w, r.WithContext(place))
		s.conn.Answer(n, acknowledge(msg, w))
		_ = m.Close() // nothing refers to it any longer
	})
	if !carriedOut { // the connection is about to end
		s.calls.Done()
		place.Leave()
		leave()
		_ = m.Close()
	}
}

// signal carries out a signal, at once: its order counts. One that has no ref
// is answered only if it was refused. It owns m.
func (s *webSocket) signal(n uint64, m *gws.Message, msg *streamMessage) {
	defer m.Close()
	r, err := s.call(s.ctx, msg)
	if err != nil {
		s.conn.Answer(n, failure(msg.ref, msg.space, msg.session, err))
		return
	}
	w := exchange.NewRecorder()
	s.server.Backend.ServeHTTP(w, r)
	if msg.ref == "" && w.Status < http.StatusBadRequest {
		s.conn.Nothing(n)
		return
	}
	s.conn.Answer(n, acknowledge(msg, w))
}

// call makes the request over HTTP that a message stands for.
func (s *webSocket) call(ctx context.Context, msg *streamMessage) (*http.Request, error) {
	call := streamCalls[msg.kind]
	path := route.SessionURL(msg.space, msg.session) + call.rest
	switch {
	case msg.kind == "edit" && msg.text:
		call.method, path = http.MethodPost, route.SessionURL(msg.space, msg.session)+"/texts/"+msg.target+"/edits"
	case msg.kind == "edit" || msg.kind == "redact":
		path += msg.target
	}
	if err := checkTargets(msg); err != nil {
		return nil, err
	}
	at, err := url.Parse(path)
	if err != nil {
		return nil, problem.New("bad_name", "%v", err)
	}
	r := s.request.WithContext(ctx)
	r.Method, r.URL, r.RequestURI = call.method, at, path
	r.Header = msg.header
	if r.Header == nil {
		r.Header = s.request.Header // is only read
	}
	for name, values := range s.request.Header {
		if _, own := r.Header[name]; !own {
			r.Header[name] = values
		}
	}
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(msg.body)), int64(len(msg.body))
	return r, nil
}

// checkTargets refuses names that would lead to another path.
func checkTargets(msg *streamMessage) error {
	if err := parse.CheckName(msg.space, "space"); err != nil {
		return err
	}
	if msg.kind == "open" {
		if msg.session != "" {
			return problem.New("invalid_body", "the id of a new session is a member of body").At("session")
		}
		return nil
	}
	if err := parse.CheckSession(msg.session, "session"); err != nil {
		return err
	}
	switch msg.kind {
	case "edit", "redact":
		return parse.CheckName(msg.target, "message")
	}
	if msg.target != "" {
		return problem.New("invalid_body", "message and text go with edit and redact").At("message")
	}
	return nil
}
