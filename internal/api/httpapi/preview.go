package httpapi

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

const (
	previewRunes = 200 // of the text
	previewDepth = 16  // messages at the end of a session among which one is looked for
)

// preview is the last message of a user or an assistant in a session, shortened for a list.
type preview struct {
	Space   string    `json:"space,omitempty" doc:"in the waiting list"`
	Session string    `json:"session"`
	Message string    `json:"message,omitempty"`
	Role    string    `json:"role,omitempty"`
	Actor   string    `json:"actor,omitempty"`
	Human   bool      `json:"human,omitempty" doc:"its metadata say that a person wrote it in place of the agent"`
	At      time.Time `json:"at,omitzero"`
	Text    string    `json:"text,omitempty" doc:"its first 200 characters; … follows if there are more"`
	Omitted string    `json:"omitted,omitempty" doc:"why there is no text: redacted, large, attachment, history_away or record_damaged"`
}

// previews returns the previews of the sessions that have one.
func (a *api) previews(ctx context.Context, docs []session.Document) (list []preview, _ error) {
	for i := range docs {
		p, err := a.previewOf(ctx, docs[i].Space, docs[i].ID, modelapi.User, modelapi.Assistant)
		if err != nil {
			return nil, err
		}
		if p != nil {
			list = append(list, *p)
		}
	}
	return list, nil
}

// previewOf returns the last message of a session that has one of the roles, or nil. A list must stay quick at a cut-off
// edge, so nothing is fetched, and a message that cannot be read does not fail the list.
func (a *api) previewOf(ctx context.Context, space, name string, roles ...string) (*preview, error) {
	p, err := a.lastMessage(service.WithAsStored(ctx), space, name, roles)
	if gone(err) != nil {
		p.Omitted = problem.From(err).Code
		if p.Omitted != "history_away" && p.Omitted != "record_damaged" {
			return nil, err
		}
	}
	if p.Message != "" {
		access.DetailsOf(ctx).NoteRead(space, name)
	} else if p.Omitted == "" {
		return nil, nil
	}
	p.Session = name
	return &p, nil
}

// lastMessage returns the preview of a session, or the zero value. It reads one message at a time, because an earlier
// message may have been left at the core.
func (a *api) lastMessage(ctx context.Context, space, name string, roles []string) (preview, error) {
	id, err := a.svc.Locate(ctx, space, name)
	if err != nil {
		return preview{}, err
	}
	q := service.MessageQuery{Limit: 1, Tail: true}
	for range previewDepth {
		list, next, err := a.svc.Messages(ctx, space, id, q)
		if err != nil || len(list) == 0 {
			return preview{}, err
		}
		if m := list[0]; slices.Contains(roles, m.Role) && !modelapi.Aside(m.Metadata) {
			if p, err := previewFrom(m); err != nil || p.Text != "" || p.Omitted != "" {
				return p, err
			}
		}
		if q.Before = next; next == "" {
			break
		}
	}
	return preview{}, nil
}

// previewFrom shortens a stored message. Text and Omitted are both empty if the message says nothing to a person, such as
// a call of a tool.
func previewFrom(m session.Message) (p preview, err error) {
	isLarge := false
	for _, raw := range []*json.RawMessage{&m.Content, &m.ToolCalls, &m.More, &m.Metadata} {
		*raw, err = large.Expand(*raw, func(large.Ref) ([]byte, error) {
			isLarge = isLarge || raw == &m.Content
			return nil, nil
		})
		if err != nil {
			return p, err
		}
	}
	s := said.Of(&m)
	p = preview{Message: m.ID, Role: m.Role, Actor: m.Actor, Human: s.Human, At: m.At, Text: shortened(strings.TrimSpace(s.Words()))}
	switch {
	case s.Hidden || p.Text != "":
	case m.Redacted:
		p.Omitted = "redacted"
	case s.Has(modelapi.PieceFile):
		p.Omitted = "attachment"
	case isLarge:
		p.Omitted = "large"
	}
	return p, nil
}

// shortened returns a copy of the beginning of a text, so that a page does not keep whole messages in memory.
func shortened(text string) string {
	runes := 0
	for at := range text {
		if runes++; runes > previewRunes {
			return text[:at] + "…"
		}
	}
	return strings.Clone(text)
}
