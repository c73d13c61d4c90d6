package httpapi

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

const (
	previewRunes = 200 // of the text
	previewDepth = 16  // messages at the end of a session among which one is looked for
)

// preview is the last message of a user or an assistant in a session, shortened for a list.
type preview struct {
	Session string    `json:"session"`
	Message string    `json:"message,omitempty"`
	Role    string    `json:"role,omitempty"`
	Actor   string    `json:"actor,omitempty"`
	Human   bool      `json:"human,omitempty" doc:"its metadata say that a person wrote it in place of the agent"`
	At      time.Time `json:"at,omitzero"`
	Text    string    `json:"text,omitempty" doc:"its first 200 characters; … follows if there are more"`
	Omitted string    `json:"omitted,omitempty" doc:"why there is no text: redacted, large, attachment, history_away or record_damaged"`
}

// previews returns the previews of the sessions that have one. A list must stay quick at a cut-off edge, so
// nothing is fetched, and a message that cannot be read does not fail the list.
func (a *api) previews(ctx context.Context, docs []session.Document) (list []preview, err error) {
	audited, stored := access.DetailsOf(ctx), service.WithAsStored(ctx)
	for i := range docs {
		p, err := a.lastMessage(stored, docs[i].Space, docs[i].ID)
		if gone(err) != nil {
			if p.Omitted = problem.From(err).Code; p.Omitted != "history_away" && p.Omitted != "record_damaged" {
				return nil, err
			}
		}
		if p.Message != "" {
			audited.Read = append(audited.Read, docs[i].ID)
		}
		if p.Message != "" || p.Omitted != "" {
			p.Session = docs[i].ID
			list = append(list, p)
		}
	}
	return list, nil
}

// lastMessage returns the preview of a session, or the zero value. It reads one message at a time, because an earlier
// message may have been left at the core.
func (a *api) lastMessage(ctx context.Context, space, name string) (preview, error) {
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
		if m := &list[0]; m.Role == "user" || m.Role == "assistant" {
			text, omitted, err := previewText(m)
			if err != nil || text != "" || omitted != "" {
				return preview{Message: m.ID, Role: m.Role, Actor: m.Actor, Human: byHuman(m), At: m.At, Text: text, Omitted: omitted}, err
			}
		}
		if q.Before = next; next == "" {
			break
		}
	}
	return preview{}, nil
}

// byHuman reports whether a message is a person's reply, which pages do not read as Markdown.
func byHuman(m *session.Message) bool {
	var metadata map[string]json.RawMessage
	return json.Unmarshal(m.Metadata, &metadata) == nil && string(metadata["human"]) == "true"
}

// previewText returns the beginning of a stored message, or why there is none. Both are empty if the message says
// nothing to a person, such as a call of a tool.
func previewText(m *session.Message) (text, omitted string, err error) {
	if m.Redacted {
		return "", "redacted", nil
	}
	raw, err := large.Expand(m.Content, func(large.Ref) ([]byte, error) {
		omitted = "large"
		return nil, nil
	})
	if err != nil {
		return "", "", err
	}
	text, files := modelapi.Spoken(modelapi.Stored{Role: m.Role, Content: raw})
	if files {
		omitted = "attachment"
	}
	if text = strings.TrimSpace(text); text == "" {
		return "", omitted, nil
	}
	return shortened(text), "", nil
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
