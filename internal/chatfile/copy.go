package chatfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// keptElsewhere are members of a message as the API shows it that stand elsewhere in a
// turn, or belong to the cluster that it comes from.
var keptElsewhere = []string{
	"id", "parent", "at", "actor", "origin", "version", "durability", "redacted", "edited_at", "overtaken",
	"depth", "children", "explain", "synthetic", "others",
}

// FromCopy makes the line of a session that was read whole.
func FromCopy(whole *session.Copy) (Conversation, error) {
	s := whole.Session
	said := s.Said
	said.At, said.Actor = time.Time{}, ""
	c := Conversation{
		ID: s.ID, CreatedAt: s.At, Actor: s.Actor, TTL: s.TTL, State: s.State, Context: s.Context,
		Turns: make([]Turn, 0, len(whole.Messages)), UpdatedAt: s.UpdatedAt, Record: &said, Lacks: whole.MissingFiles,
	}
	if s.Order != session.Turns.String() {
		c.Order = s.Order
	}
	c.label(s.Labels)
	c.Removed = s.RemovedLabels
	contents := map[string]json.RawMessage{}
	before := ""
	for i := range whole.Messages {
		t, err := newTurn(&whole.Messages[i], before)
		if err != nil {
			return c, fmt.Errorf("message %s: %w", t.ID, err)
		}
		c.Turns = append(c.Turns, t)
		before = t.ID
		contents[t.ID] = whole.Messages[i].Message.Content
	}
	shown, err := leavesOf(s.Context)
	if err != nil {
		return c, err
	}
	for _, one := range whole.Changes {
		c.Changes = append(c.Changes, shorten(one, shown, contents))
	}
	return c, nil
}

// label keeps the labels, those apart that have members of their own.
func (c *Conversation) label(labels map[string]string) {
	for _, name := range sorted(labels) {
		v := labels[name]
		switch {
		case name == labelSource:
			c.Source = &v
		case name == labelLicence:
			c.Licence = &v
		case name == labelMeta && json.Valid([]byte(v)):
			c.Meta = json.RawMessage(v)
		default:
			if c.Labels == nil {
				c.Labels = map[string]string{}
			}
			c.Labels[name] = v
		}
	}
}

// labels are all labels of the session.
func (c *Conversation) labels() map[string]string {
	all := map[string]string{}
	maps.Copy(all, c.Labels)
	if c.Source != nil {
		all[labelSource] = *c.Source
	}
	if c.Licence != nil {
		all[labelLicence] = *c.Licence
	}
	if c.Meta != nil {
		all[labelMeta] = string(c.Meta)
	}
	return all
}

func newTurn(m *session.CopiedMessage, before string) (Turn, error) {
	rec := m.Record
	t := Turn{ID: m.Message.ID, At: rec.At, Actor: rec.Actor, Record: &rec}
	rec.At, rec.Actor = time.Time{}, ""
	if m.Message.Parent != before {
		t.Parent = &m.Message.Parent
	}
	b, err := rawjson.Marshal(&m.Message)
	if err != nil {
		return t, err
	}
	list, err := membersOf(b)
	if err != nil {
		return t, err
	}
	list = slices.DeleteFunc(list, func(m member) bool { return slices.Contains(keptElsewhere, m.name) })
	if m.Message.Redacted || find(list, "content") == nil && find(list, "tool_calls") == nil {
		list = append(list, member{"content", json.RawMessage("null")})
	}
	at := slices.IndexFunc(list, func(m member) bool { return m.name == "metadata" })
	if at >= 0 && isObject(list[at].value) {
		meta, err := membersOf(list[at].value)
		if err != nil {
			return t, err
		}
		t.ContextSet = find(meta, contextSet)
		if isObject(t.ContextSet) {
			meta = slices.DeleteFunc(meta, func(m member) bool { return m.name == contextSet })
			list[at].value = objectFrom(meta)
			if len(meta) == 0 {
				list = slices.Delete(list, at, at+1)
			}
		} else {
			t.ContextSet = nil
		}
	}
	t.Message = objectFrom(list)
	return t, nil
}

// shorten leaves out of a change what is shown: values of the context, and contents of
// messages.
func shorten(one session.CopiedChange, shown leaves, contents map[string]json.RawMessage) Change {
	c := Change{CopiedChange: one}
	for _, path := range sorted(one.Set) {
		if v, ok := shown[path]; ok && bytes.Equal(v, one.Set[path]) {
			c.Shown = append(c.Shown, path)
		}
	}
	if len(c.Shown) > 0 {
		c.Set = nil
		for path, v := range one.Set {
			if !slices.Contains(c.Shown, path) {
				if c.Set == nil {
					c.Set = map[string]json.RawMessage{}
				}
				c.Set[path] = v
			}
		}
	}
	if e := one.Edit; e != nil && bytes.Equal(contents[e.Message], e.Content) {
		c.Edit = &session.CopiedEdit{Message: e.Message}
	}
	return c
}

// whole is the inverse of shorten.
func (c *Change) whole(shown leaves, turns map[string]*Turn) (session.CopiedChange, error) {
	one := c.CopiedChange
	if len(c.Shown) > 0 {
		one.Set = map[string]json.RawMessage{}
		maps.Copy(one.Set, c.Set)
		for _, path := range c.Shown {
			v, ok := shown[path]
			if !ok {
				return one, fmt.Errorf("the context has nothing at %.80q", path)
			}
			one.Set[path] = v
		}
	}
	if e := c.Edit; e != nil && e.Content == nil {
		t, ok := turns[e.Message]
		if !ok {
			return one, fmt.Errorf("there is no turn %.80q", e.Message)
		}
		list, err := membersOf(t.Message)
		if err != nil {
			return one, err
		}
		one.Edit = &session.CopiedEdit{Message: e.Message, Content: content(find(list, "content")), Metadata: e.Metadata}
	}
	return one, nil
}
