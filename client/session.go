package client

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/session"
)

// pageSize is what lists ask for at a time.
const pageSize = 500

// Session is one session at whatever node. Set its fields before its first use.
type Session struct {
	Space, ID string
	// Actor is who writes: it is shown with what is written, and is the executor
	// of tool calls, which needs a name of its own.
	Actor string
	// Durability of writes: "local", "core", "remote" (a second region has it too), or "" for what the node's rules say.
	// A write that is stored without reaching this level returns a [*NotDurableError].
	Durability string
	// ClaimFallback lets a node that cannot reach the core grant any claim, so that two sites may both run a call.
	ClaimFallback bool

	client    *Client
	known     atomic.Bool                       // a node has answered a call of this value
	labels    atomic.Pointer[map[string]string] // of the last Open, for outboxes
	queued    bool                              // an outbox makes the calls
	answering atomic.Pointer[string]            // in the session of a turn: the id of the answer, which a takeover does not stop
}

// Session names a session; it need not exist yet.
func (c *Client) Session(space, id string) *Session {
	return &Session{Space: cmp.Or(space, c.Space), ID: id, Actor: c.Actor, client: c}
}

// path is [Path], except that an empty ID does not stand for the space: checkPath refuses it.
func (s *Session) path(rest string) string {
	return Path(s.Space, "", "/sessions/"+url.PathEscape(s.ID)+rest)
}

// call returns a request about the session that sees the client's earlier writes.
func (s *Session) call(method, rest string) Call {
	return Call{Method: method, Path: s.path(rest), seen: s.seen(), known: &s.known, queued: s.queued}
}

func (s *Session) seen() *seen { return s.client.versions.of(s.path("")) }

// get reads what the session has at rest.
func (s *Session) get(ctx context.Context, rest string, answer any) error {
	return s.client.Do(ctx, s.call(http.MethodGet, rest), answer)
}

// post is a write of a body that encodes as JSON.
func (s *Session) post(rest string, body any) (Call, error) {
	b, err := rawjson.Marshal(body)
	call := s.call(http.MethodPost, rest)
	call.Body, call.Actor, call.Durability = b, s.Actor, s.Durability
	return call, err
}

// write makes a write and decodes its answer.
func (s *Session) write(ctx context.Context, rest string, body, answer any) error {
	call, err := s.post(rest, body)
	if err != nil {
		return err
	}
	return s.client.Do(ctx, call, answer)
}

// Opening says how a new session is to be; all may be left out.
type Opening struct {
	Order   string            `json:"order,omitempty"` // "turns" or "chat"
	TTL     string            `json:"ttl,omitempty"`   // idle time after which it expires, like "30m"
	Labels  map[string]string `json:"labels,omitempty"`
	Context json.RawMessage   `json:"context,omitempty"` // a JSON object
}

// Open opens the session, or reads it if there is one. An existing session gets the labels that it has never had: it
// keeps its values, and a removed label stays removed. If the node refuses to add labels, Open logs a warning and
// succeeds.
func (s *Session) Open(ctx context.Context, o Opening) (session.Document, error) {
	if len(o.Labels) > 0 {
		s.labels.Store(new(maps.Clone(o.Labels)))
	}
	call, err := s.opening(o)
	if err != nil {
		return session.Document{}, err
	}
	call.seen.noteOpening()
	var d session.Document
	if err = s.client.Do(ctx, call, &d); !IsCode(err, "session_exists") {
		return d, err
	}
	if len(o.Labels) == 0 {
		return s.MarkedDocument(ctx)
	}
	return s.addLabels(ctx, o.Labels, age{})
}

func (s *Session) opening(o Opening) (Call, error) {
	call, err := s.post("", struct {
		ID string `json:"id"`
		Opening
	}{s.ID, o})
	call.Path = Path(s.Space, "", "/sessions")
	return call, err
}

// Document reads the session without its messages.
func (s *Session) Document(ctx context.Context) (session.Document, error) {
	var d session.Document
	return d, s.get(ctx, "", &d)
}

// MarkedDocument is [Session.Document], but does not fail if the node lacks a large value of the context. The document
// then has a placeholder for that value, and MissingFiles.
func (s *Session) MarkedDocument(ctx context.Context) (session.Document, error) {
	var d session.Document
	return d, s.get(ctx, "?missing=mark", &d)
}

// Prefetch has the node fetch the session's space for somebody who is about to come
// to it. It reports whether the session is there already.
func (s *Session) Prefetch(ctx context.Context) (here bool, err error) {
	var answer struct{ Here bool }
	err = s.client.Do(ctx, Call{Method: http.MethodPost, Path: s.path("/prefetch")}, &answer)
	return answer.Here, err
}

// Draft is a message to append.
type Draft struct {
	// ID is the message's name, if you choose one. Such a message is appended once,
	// however often you try, in whatever process. The same ID with other content is
	// refused (idempotency_key_reused, message_exists).
	ID         string          `json:"id,omitempty"`
	Role       string          `json:"role"`
	Text       string          `json:"-"`                 // the content, if it is text
	Content    json.RawMessage `json:"content,omitempty"` // any JSON, without Text
	Name       string          `json:"name,omitempty"`
	ToolCalls  json.RawMessage `json:"tool_calls,omitempty"`
	ToolCallID string          `json:"tool_call_id,omitempty"`
	Parent     *string         `json:"parent,omitempty"` // nil: the last message that the node sees
	Metadata   json.RawMessage `json:"metadata,omitempty"`
	More       json.RawMessage `json:"-"` // a JSON object of further members, such as a model's API attached
}

// MarshalJSON gives the message as the API takes it.
func (d Draft) MarshalJSON() ([]byte, error) {
	if d.Text != "" {
		d.Content = rawjson.MustMarshal(d.Text)
	}
	type plain Draft
	b, err := rawjson.Marshal(plain(d))
	if err != nil {
		return nil, err
	}
	return modelapi.Joined(b, d.More), nil
}

// Append appends a message. When it returns without an error, the message is on
// a node's disk, once.
func (s *Session) Append(ctx context.Context, d Draft) (session.Message, error) {
	call, err := s.appending(d)
	if err != nil {
		return session.Message{}, err
	}
	var m session.Message
	return m, s.client.Do(ctx, call, &m)
}

// Pin keeps a message in the history that a model gets, however long the session grows. With pinned false it takes the
// pin away. The token needs the role system.
func (s *Session) Pin(ctx context.Context, id string, pinned bool) (session.Message, error) {
	call, err := s.post("/messages/"+url.PathEscape(id), map[string]bool{"pinned": pinned})
	if err != nil {
		return session.Message{}, err
	}
	call.Method = http.MethodPatch
	var m session.Message
	return m, s.client.Do(ctx, call, &m)
}

func (s *Session) appending(d Draft) (Call, error) {
	call, err := s.post("/messages", d)
	if d.ID != "" {
		call.Key = messageKey(d.ID)
	}
	return call, err
}

// messageKey is the idempotency key of a message with an id.
func messageKey(id string) string { return "message:" + id }

// TextOf gives the text of a message's content: a string as it is, of a list of
// parts the text of each, anything else as JSON.
func TextOf(content json.RawMessage) string {
	var text string
	if json.Unmarshal(content, &text) == nil {
		return text
	}
	var parts []struct{ Text *string }
	if json.Unmarshal(content, &parts) != nil {
		return string(content)
	}
	var b strings.Builder
	for _, p := range parts {
		if p.Text == nil {
			return string(content)
		}
		b.WriteString(*p.Text)
	}
	return b.String()
}

// pages yields what is in the pages that read gives, up to the first error.
func pages[T any](q url.Values, read func(url.Values) ([]T, string, error)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		q.Set("limit", strconv.Itoa(pageSize))
		for {
			page, next, err := read(q)
			if err != nil {
				var none T
				yield(none, err)
				return
			}
			for _, one := range page {
				if !yield(one, nil) {
					return
				}
			}
			if next == "" {
				return
			}
			q.Set("after", next)
		}
	}
}

func (s *Session) page(ctx context.Context, q url.Values) ([]session.Message, string, error) {
	var page struct {
		Messages []session.Message `json:"messages"`
		Next     string            `json:"next"`
	}
	q.Set("missing", "mark")
	err := s.get(ctx, "/messages?"+q.Encode(), &page)
	return page.Messages, page.Next, err
}

// Messages yields all messages in the session's order. It stops after the first
// error.
func (s *Session) Messages(ctx context.Context) iter.Seq2[session.Message, error] {
	return pages(url.Values{}, func(q url.Values) ([]session.Message, string, error) { return s.page(ctx, q) })
}

// Tail reads the last n messages, at most 1,000.
func (s *Session) Tail(ctx context.Context, n int) ([]session.Message, error) {
	list, _, err := s.page(ctx, url.Values{"tail": {"true"}, "limit": {strconv.Itoa(n)}})
	return list, err
}

// Turns reads the last turns as a model wants them, about so many tokens: whole
// turns, each tool call with exactly one result.
func (s *Session) Turns(ctx context.Context, tokens int) ([]session.Message, error) {
	list, _, err := s.page(ctx, url.Values{"view": {"model"}, "tokens": {strconv.Itoa(tokens)}})
	return list, err
}

// SessionFilter narrows [Client.Sessions].
type SessionFilter struct {
	State, Label string
	ByName       bool // in the order of names: each once, whoever writes meanwhile
	CountClosing bool // sets the ClosingCount of each session
}

// Sessions yields all sessions, newest activity first. One that is written to
// meanwhile may come twice. It stops after the first error.
func (c *Client) Sessions(ctx context.Context, space string, f SessionFilter) iter.Seq2[session.Document, error] {
	q := url.Values{"missing": {"mark"}}
	for name, v := range map[string]string{"state": f.State, "label": f.Label} {
		if v != "" {
			q.Set(name, v)
		}
	}
	if f.CountClosing {
		q.Set("readable", "true")
	}
	if f.ByName {
		q.Set("sort", "name")
	}
	return pages(q, func(q url.Values) ([]session.Document, string, error) {
		var page struct {
			Sessions []session.Document `json:"sessions"`
			Next     string             `json:"next"`
		}
		err := c.Do(ctx, Call{Method: http.MethodGet, Path: Path(cmp.Or(space, c.Space), "", "/sessions?"+q.Encode())}, &page)
		return page.Sessions, page.Next, err
	})
}
