// Package chatfile reads and writes files of conversations: causeway's own, one
// conversation a line, and those of others. It does no IO.
package chatfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// Conversation is one conversation of a file. Of what a file does not say the zero
// value is left. docs/reference/export-format.md has the members.
type Conversation struct {
	ID        string            `json:"id"`
	Space     string            `json:"space,omitempty"` // in an export of all spaces
	CreatedAt time.Time         `json:"created_at,omitzero"`
	Actor     string            `json:"actor,omitempty"` // who opened the session
	Source    *string           `json:"source,omitempty"`
	Licence   *string           `json:"licence,omitempty"`
	Meta      json.RawMessage   `json:"meta,omitempty"`
	Labels    map[string]string `json:"labels,omitempty"`
	Removed   []string          `json:"removed_labels,omitempty"` // keys
	Order     string            `json:"order,omitempty"`
	TTL       string            `json:"ttl,omitempty"`
	State     string            `json:"state,omitempty"`
	Context   json.RawMessage   `json:"context,omitempty"` // an object
	Turns     []Turn            `json:"turns"`
	Texts     map[string]string `json:"texts,omitempty"`
	Changes   []Change          `json:"changes,omitempty"`
	UpdatedAt time.Time         `json:"updated_at,omitzero"`
	Record    *session.Said     `json:"record,omitempty"` // of the opening; there only if causeway wrote the line
	// Lacks lists the attachments, and the files of large values, that the exporting node could not get.
	Lacks []string `json:"missing_files,omitempty"`

	// What follows is found while an export of another program is read, and is never written.

	Embedded     map[string][]byte `json:"-"` // files that the export has inline, by their id
	MissingFiles int               `json:"-"` // attachments of which the export has only the name
	Discarded    []string          `json:"-"` // ids of the turns outside the chosen branch
	gaps         []string
	gapCount     int

	openingName string // see [Conversation.NameOpening]
}

// Turn is one message.
type Turn struct {
	// Message has the members of a message as the API takes them, but for those below.
	Message    json.RawMessage
	ID         string
	Parent     *string // message id, "" for the root; nil: the turn before
	At         time.Time
	Actor      string
	ContextSet json.RawMessage // a merge patch of the context
	Record     *session.MessageRecord
}

// Change is a change of a session that is no message. A value or a content that is
// shown stands where it is shown, and not again in the change.
type Change struct {
	session.CopiedChange
	Shown []string `json:"shown,omitempty"` // paths of the context whose values the change wrote
}

// Labels under which a session keeps what members of their own say of a line.
const (
	labelSource  = "import.source"
	labelLicence = "import.licence"
	labelMeta    = "import.meta"
)

// contextSet is the member of a message's metadata that keeps the context_set of a turn.
const contextSet = "context_set"

// lineMembers are the members of a line.
var lineMembers = []string{
	"id", "space", "created_at", "actor", "source", "licence", "meta", "labels", "removed_labels", "order", "ttl", "state", "context", "turns",
	"texts", "changes", "updated_at", "record", "missing_files",
}

// parseLine reads a conversation in causeway's own form, strictly: what would be lost on
// the way is an error.
func parseLine(line []byte) (Conversation, error) {
	var c Conversation
	list, err := membersOf(line)
	if err != nil {
		return c, err
	}
	for i, m := range list {
		if m.name == "created_at" || m.name == "updated_at" {
			list[i].value = dated(m.value)
		}
		if !slices.Contains(lineMembers, m.name) {
			return c, fmt.Errorf("unknown member %q; docs/reference/export-format.md lists them", m.name)
		}
		if string(m.value) == "null" && m.name != "meta" {
			return c, fmt.Errorf("member %q is null", m.name)
		}
	}
	if err := json.Unmarshal(objectFrom(list), &c); err != nil {
		return c, fmt.Errorf("read the conversation: %w", err)
	}
	switch {
	case c.ID == "":
		return c, errors.New("id is missing")
	case c.Context != nil && !isObject(c.Context):
		return c, errors.New("context is no object")
	}
	for name, text := range c.Texts {
		if text == "" {
			return c, fmt.Errorf("texts: %.60q is empty", name)
		}
	}
	return c, nil
}

// dated gives a date as RFC 3339 has it which other programs write a little otherwise: with
// a space for the T, or without the colon in the offset.
func dated(b json.RawMessage) json.RawMessage {
	for _, layout := range []string{"2006-01-02 15:04:05Z07:00", "2006-01-02T15:04:05Z0700", "2006-01-02 15:04:05Z0700"} {
		if at, err := time.Parse(layout, text(b)); err == nil {
			return str(at.Format(time.RFC3339Nano))
		}
	}
	return b
}

// UnmarshalJSON takes the members of a turn apart.
func (t *Turn) UnmarshalJSON(b []byte) error {
	list, err := membersOf(b)
	if err != nil {
		return fmt.Errorf("turn: %w", err)
	}
	var rest []member
	for _, m := range list {
		var into any
		switch m.name {
		case "id":
			into = &t.ID
		case "parent":
			into = &t.Parent
		case "at":
			into, m.value = &t.At, dated(m.value)
		case "actor":
			into = &t.Actor
		case "record":
			into = &t.Record
		case contextSet:
			if !isObject(m.value) {
				return errors.New("turn: context_set is no object")
			}
			t.ContextSet = m.value
			continue
		case "role", "name", "tool_call_id":
			if string(m.value) == "null" {
				return fmt.Errorf("turn: %q is null", m.name)
			}
		}
		if into == nil {
			rest = append(rest, m)
			continue
		}
		if string(m.value) == "null" {
			return fmt.Errorf("turn: %q is null", m.name)
		}
		if err := json.Unmarshal(m.value, into); err != nil {
			return fmt.Errorf("turn: %s: %w", m.name, err)
		}
	}
	if !slices.ContainsFunc(rest, func(m member) bool { return m.name == "role" }) {
		return errors.New("turn: role is missing")
	}
	if t.Record == nil { // a message that a node has exported comes back as it was stored
		normalizeRole(rest)
	}
	t.Message = objectFrom(rest)
	return nil
}

// MarshalJSON puts them together, what names and dates the turn first.
func (t Turn) MarshalJSON() ([]byte, error) {
	var list []member
	var fault error
	add := func(name string, v any, there bool) {
		if there {
			b, err := rawjson.Marshal(v)
			fault = errors.Join(fault, err)
			list = append(list, member{name, b})
		}
	}
	add("id", t.ID, t.ID != "")
	add("parent", t.Parent, t.Parent != nil)
	add("at", t.At, !t.At.IsZero())
	add("actor", t.Actor, t.Actor != "")
	said, err := membersOf(t.Message)
	list = append(list, said...)
	add(contextSet, t.ContextSet, t.ContextSet != nil)
	add("record", t.Record, t.Record != nil && *t.Record != session.MessageRecord{})
	return objectFrom(list), errors.Join(fault, err)
}

// Put gives what the API takes as the message: with the context_set among the metadata,
// so that it can be given back.
func (t *Turn) Put() (json.RawMessage, error) {
	if t.ContextSet == nil {
		return t.Message, nil
	}
	list, err := membersOf(t.Message)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(list, func(m member) bool { return m.name == "metadata" })
	var meta []member
	if at >= 0 {
		if meta, err = membersOf(list[at].value); err != nil {
			return nil, fmt.Errorf("metadata beside context_set: %w", err)
		}
		if slices.ContainsFunc(meta, func(m member) bool { return m.name == contextSet }) {
			return nil, errors.New("metadata has a context_set of its own")
		}
		list = slices.Delete(list, at, at+1)
	}
	meta = append(meta, member{contextSet, t.ContextSet})
	return objectFrom(append(list, member{"metadata", objectFrom(meta)})), nil
}
