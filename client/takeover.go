package client

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/session"
)

// Takeover is a time in which a human has a conversation, as the session's context records it.
type Takeover struct {
	By    string    `json:"by"`
	From  time.Time `json:"from"`
	Until time.Time `json:"until,omitzero"` // zero until the hand-back

	id     string
	answer string // the id of the answer whose handler took over, as JSON
}

// field gives a field of a JSON object, or nil if there is no such object or field.
func field(object json.RawMessage, name string) json.RawMessage {
	var fields map[string]json.RawMessage
	if json.Unmarshal(object, &fields) != nil {
		return nil
	}
	return fields[name]
}

// takeovers lists the takeovers, oldest first. Any client can write to the context, so malformed entries are left out.
func takeovers(d session.Document) (list []Takeover) {
	var entries map[string]json.RawMessage
	if json.Unmarshal(field(d.Context, "takeovers"), &entries) != nil {
		return nil
	}
	for id, entry := range entries {
		if t := (Takeover{id: id}); json.Unmarshal(entry, &t) == nil && field(entry, "by") != nil && !t.From.IsZero() {
			t.answer = string(field(entry, "answer"))
			list = append(list, t)
		}
	}
	slices.SortFunc(list, func(a, b Takeover) int { return a.From.Compare(b.From) })
	return list
}

func openTakeovers(d session.Document) []Takeover {
	return slices.DeleteFunc(takeovers(d), func(t Takeover) bool { return !t.Until.IsZero() })
}

// madeBy tells whether the handler of an answer took over. The id of a message needs no escapes in JSON.
func (t Takeover) madeBy(answer string) bool { return t.answer == `"`+answer+`"` }

// stops tells whether a takeover stops an answer. One that the answer's own handler made does not.
func stops(d session.Document, answer string) bool {
	return slices.ContainsFunc(openTakeovers(d), func(t Takeover) bool { return !t.madeBy(answer) })
}

// TakenOver gives the latest takeover that was not handed back, or false while agents answer.
func TakenOver(d session.Document) (Takeover, bool) {
	open := openTakeovers(d)
	if len(open) == 0 {
		return Takeover{}, false
	}
	return open[len(open)-1], true
}

// MissedTakeover reports whether an agent wrote the message while a human had the conversation. It stays true after
// the hand-back.
func MissedTakeover(m session.Message, d session.Document) bool {
	during := func(t Takeover) bool {
		return m.At.After(t.From) && (t.Until.IsZero() || m.At.Before(t.Until)) && !t.madeBy(m.ID)
	}
	return m.Role == "assistant" && !m.Redacted && !byHuman(m) && slices.ContainsFunc(takeovers(d), during)
}

func byHuman(m session.Message) bool { return string(field(m.Metadata, "human")) == "true" }

// TakeOver stops the agents in this conversation, in the name of Actor, and lists it as waiting for a
// [Session.Reply]. A handler that calls it on the session of its turn goes on, and its answer is stored.
func (s *Session) TakeOver(ctx context.Context) (session.Document, error) {
	who := map[string]any{"by": s.Actor}
	if answer := s.answering.Load(); answer != nil {
		who["answer"] = *answer
	}
	d, err := s.record(ctx, []Takeover{{id: rand.Text()}}, who, "from")
	if !isStored(err) {
		return d, err
	}
	return s.withoutLevel().listHandoff(ctx, d, true), err
}

// HandBack ends all takeovers that the node knows, so that agents answer again.
func (s *Session) HandBack(ctx context.Context) (session.Document, error) {
	d, err := s.MarkedDocument(ctx)
	if open := openTakeovers(d); err == nil && len(open) > 0 {
		d, err = s.record(ctx, open, map[string]any{"back_by": s.Actor}, "until")
	}
	if !isStored(err) {
		return d, err
	}
	return s.withoutLevel().listHandoff(ctx, d, false), err
}

// record writes twice. The first write gives the time by the node's clock, which also dates the answers.
func (s *Session) record(ctx context.Context, list []Takeover, who map[string]any, when string) (d session.Document, err error) {
	var ids []string
	for _, t := range list {
		ids = append(ids, t.id)
	}
	if d, err = s.withoutLevel().patchEntries(ctx, "takeovers", ids, who); err != nil {
		return d, err
	}
	return s.patchEntries(ctx, "takeovers", ids, map[string]any{when: d.UpdatedAt})
}

// patchEntries merges the fields into entries of one object of the context. With nil it removes the entries.
func (s *Session) patchEntries(ctx context.Context, object string, ids []string, fields map[string]any) (d session.Document, err error) {
	entries := map[string]any{}
	for _, id := range ids {
		entries[id] = fields
	}
	call, err := s.post("/context", map[string]any{object: entries})
	if err != nil {
		return d, err
	}
	call.Method = http.MethodPatch
	err = s.client.Do(ctx, call, &d)
	return d, err
}
