package httpapi

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// The types below only describe bodies.
type (
	importSchema struct {
		Session  *openingSchema         `json:"session,omitempty" doc:"opens the session if there is none"`
		Messages []importedSchema       `json:"messages,omitempty" maxItems:"256"`
		Changes  []session.CopiedChange `json:"changes,omitempty" maxItems:"1024" doc:"those about one thing come in one call"`
		Updated  *time.Time             `json:"updated_at,omitempty"`
		Text     *importedTextSchema    `json:"text,omitempty" doc:"edits of a text; nothing else goes with it"`
	}
	openingSchema struct {
		session.Said
		session.CopiedOpening
	}
	importedSchema struct {
		Message messageSchema         `json:"message" doc:"the id and the parent may be those that a node gave elsewhere"`
		Record  session.MessageRecord `json:"record"`
		Edited  bool                  `json:"edited,omitempty" doc:"an edit comes too: other content under the id is no fault"`
	}
	importedTextSchema struct {
		session.Said
		textEditsSchema
		Name string `json:"name"`
	}
	importAnswer struct {
		session.Imported
		Version string `json:"version"`
	}
)

func (a *api) copySession(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	q := newQuery(r)
	limit, after := q.limit(), q.str("after")
	if after != "" && checkName(after, "after") != nil {
		q.fail("after", "next of the part before")
	}
	if q.err != nil {
		return q.err
	}
	part, err := a.svc.Copy(r.Context(), space, id, after, limit)
	if err != nil {
		return badPage(err)
	}
	return reply(w, http.StatusOK, &part)
}

func (a *api) importSession(w http.ResponseWriter, r *http.Request) error {
	ans, err := a.write(w, r, func(b []byte, cmd *session.Command) (session.Action, error) {
		return readImport(b, cmd, a.expander(r.Context(), cmd.Space))
	})
	if err != nil {
		return err
	}
	version, status := writeStatus(w, &ans, http.StatusOK)
	out := importAnswer{Version: version}
	if ans.Imported != nil {
		out.Imported = *ans.Imported
	}
	return reply(w, status, &out)
}

// readImport reads a part of a copy, or edits of a text.
func readImport(b []byte, cmd *session.Command, expand expander) (session.Action, error) {
	rd, _, err := readerOf(b)
	if err != nil {
		return nil, err
	}
	do := session.Import{}
	var text []byte
	err = rd.members(b, "", func(name string, v []byte) (err error) {
		switch name {
		case "session":
			do.Open, err = readOpening(v)
		case "messages":
			err = rd.elements(v, name, func(i int, v []byte) error {
				if i == session.MaxBatchMessages {
					return problem("batch_too_large", "more messages than one call takes").at(name).limit(i)
				}
				msg, err := rd.imported(v, "messages["+strconv.Itoa(i)+"]")
				do.Messages = append(do.Messages, msg)
				return err
			})
		case "changes":
			err = strictly(v, name, &do.Changes)
		case "updated_at":
			err = strictly(v, name, &do.Updated)
		case "text":
			text = v
		default:
			err = unknownField(name)
		}
		return err
	})
	if err == nil && text != nil {
		return readImportedText(text, cmd, expand)
	}
	return do, err
}

// strictly decodes a member whose members are all known.
func strictly(v []byte, path string, into any) error {
	dec := json.NewDecoder(bytes.NewReader(v))
	dec.DisallowUnknownFields()
	if err := dec.Decode(into); err != nil {
		return problem("invalid_body", "%s: %v", path, err).at(path)
	}
	return nil
}

func readOpening(v []byte) (*session.ImportedOpening, error) {
	var o openingSchema
	if err := strictly(v, "session", &o); err != nil {
		return nil, err
	}
	open := &session.ImportedOpening{Said: o.Said, Labels: o.Labels}
	switch o.Order {
	case "", session.Turns.String():
	case session.Chat.String():
		open.Order = session.Chat
	default:
		return nil, problem("invalid_body", `session.order is %.40q, want "turns" or "chat"`, o.Order).at("session.order")
	}
	if o.TTL != "" {
		ttl, err := time.ParseDuration(o.TTL)
		if err != nil || ttl < 0 {
			return nil, problem("invalid_body", `session.ttl is %.40q, want a duration like "30m"`, o.TTL).at("session.ttl")
		}
		open.TTL, open.Timed = ttl, true
	}
	return open, nil
}

// imported reads a message with its record. Its id may be one that nodes give.
func (rd reader) imported(b []byte, path string) (session.ImportedMessage, error) {
	var msg session.ImportedMessage
	err := rd.members(b, path, func(name string, v []byte) (err error) {
		at := join(path, name)
		switch name {
		case "message":
			var id string
			msg.Draft, id, err = rd.named(v, at)
			msg.ID = id
		case "record":
			err = strictly(v, at, &msg.Record)
		case "edited":
			err = strictly(v, at, &msg.Edited)
		default:
			err = unknownField(at)
		}
		return err
	})
	return msg, err
}

// named reads a draft and, apart from it, its id.
func (rd reader) named(b []byte, path string) (d session.Draft, id string, err error) {
	var rest bytes.Buffer
	rest.WriteByte('{')
	err = rd.members(b, path, func(name string, v []byte) (err error) {
		if name == "id" {
			if id, err = rd.str(v, join(path, name)); err == nil {
				err = checkName(id, join(path, name))
			}
			return err
		}
		if rest.Len() > 1 {
			rest.WriteByte(',')
		}
		text, err := json.Marshal(name)
		rest.Write(append(append(text, ':'), v...))
		return err
	})
	if err != nil {
		return d, id, err
	}
	rest.WriteByte('}')
	d, err = rd.draft(rest.Bytes(), path)
	return d, id, err
}

func readImportedText(v []byte, cmd *session.Command, expand expander) (session.Action, error) {
	var text struct {
		session.Said
		Name  string          `json:"name"`
		Base  json.RawMessage `json:"base"`
		Edits json.RawMessage `json:"edits"`
	}
	if err := strictly(v, "text", &text); err != nil {
		return nil, err
	}
	edits := map[string]json.RawMessage{"edits": text.Edits}
	if text.Base != nil {
		edits["base"] = text.Base
	}
	b, err := json.Marshal(edits)
	if err != nil {
		return nil, problem("invalid_body", "text: %v", err).at("text")
	}
	if err := checkName(text.Name, "text.name"); err != nil {
		return nil, err
	}
	cmd.Said = &text.Said
	return readTextEdits(b, text.Name, expand)
}
