package parse

import (
	"bytes"
	"encoding/json"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// Import reads a part of a copy, or edits of a text.
func Import(b []byte, cmd *session.Command, expand Expander) (session.Action, error) {
	rd, _, err := readerOf(b)
	if err != nil {
		return nil, err
	}
	do := session.Import{}
	var text []byte
	err = rd.Members(b, "", func(name string, v []byte) (err error) {
		switch name {
		case "session":
			do.Open, err = readOpening(v)
		case "messages":
			err = rd.Elements(v, name, func(i int, v []byte) error {
				if i == session.MaxBatchMessages {
					return problem.New("batch_too_large", "more messages than one call takes").At(name).WithLimit(i)
				}
				msg, err := rd.imported(v, "messages["+strconv.Itoa(i)+"]")
				do.Messages = append(do.Messages, msg)
				return err
			})
		case "changes":
			err = decodeStrictly(v, name, &do.Changes)
		case "updated_at":
			err = decodeStrictly(v, name, &do.Updated)
		case "text":
			text = v
		default:
			err = UnknownField(name)
		}
		return err
	})
	if err == nil && text != nil {
		return readImportedText(text, cmd, expand)
	}
	return do, err
}

// decodeStrictly decodes a member whose members are all known.
func decodeStrictly(v []byte, path string, into any) error {
	dec := json.NewDecoder(bytes.NewReader(v))
	dec.DisallowUnknownFields()
	if err := dec.Decode(into); err != nil {
		return problem.New("invalid_body", "%s: %v", path, err).At(path)
	}
	return nil
}

func readOpening(v []byte) (*session.ImportedOpening, error) {
	var o OpeningSchema
	if err := decodeStrictly(v, "session", &o); err != nil {
		return nil, err
	}
	open := &session.ImportedOpening{Said: o.Said, Labels: o.Labels, RemovedLabels: o.RemovedLabels}
	switch o.Order {
	case "", session.Turns.String():
	case session.Chat.String():
		open.Order = session.Chat
	default:
		return nil, problem.New("invalid_body", `session.order is %.40q, want "turns" or "chat"`, o.Order).At("session.order")
	}
	if o.TTL != "" {
		ttl, err := time.ParseDuration(o.TTL)
		if err != nil || ttl < 0 {
			return nil, problem.New("invalid_body", `session.ttl is %.40q, want a duration like "30m"`, o.TTL).At("session.ttl")
		}
		open.TTL, open.Timed = ttl, true
	}
	return open, nil
}

// imported reads a message with its record. Its id may be one that nodes give.
func (rd Reader) imported(b []byte, path string) (session.ImportedMessage, error) {
	var msg session.ImportedMessage
	err := rd.Members(b, path, func(name string, v []byte) (err error) {
		at := join(path, name)
		switch name {
		case "message":
			var id string
			msg.Draft, id, err = rd.named(v, at)
			msg.ID = id
		case "record":
			err = decodeStrictly(v, at, &msg.Record)
		case "edited":
			err = decodeStrictly(v, at, &msg.Edited)
		default:
			err = UnknownField(at)
		}
		return err
	})
	return msg, err
}

// named reads a draft and, apart from it, its id.
func (rd Reader) named(b []byte, path string) (d session.Draft, id string, err error) {
	var rest modelapi.Object
	err = rd.Members(b, path, func(name string, v []byte) (err error) {
		if name == "id" {
			if id, err = rd.String(v, join(path, name)); err == nil {
				err = CheckName(id, join(path, name))
			}
			return err
		}
		rest.Raw(name, v)
		return nil
	})
	if err != nil {
		return d, id, err
	}
	d, err = rd.draft(rest.JSON(), path)
	return d, id, err
}

func readImportedText(v []byte, cmd *session.Command, expand Expander) (session.Action, error) {
	var text struct {
		session.Said
		Name  string          `json:"name"`
		Base  json.RawMessage `json:"base"`
		Edits json.RawMessage `json:"edits"`
	}
	if err := decodeStrictly(v, "text", &text); err != nil {
		return nil, err
	}
	edits := map[string]json.RawMessage{"edits": text.Edits}
	if text.Base != nil {
		edits["base"] = text.Base
	}
	b, err := json.Marshal(edits)
	if err != nil {
		return nil, problem.New("invalid_body", "text: %v", err).At("text")
	}
	if err := CheckName(text.Name, "text.name"); err != nil {
		return nil, err
	}
	cmd.Said = &text.Said
	return TextEdits(b, text.Name, expand)
}

// OpeningSchema is the member "session" of an import.
type OpeningSchema struct {
	session.Said
	session.CopiedOpening
	RemovedLabels []string `json:"removed_labels,omitempty" doc:"keys that were removed, and that an opening does not add again"`
}
