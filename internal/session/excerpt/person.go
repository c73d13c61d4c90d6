package excerpt

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/session/transfer"
)

// ForLabel reduces one part of a session's copy to what belongs to the person whom a label names. It returns
// [session.ErrNoSession] if the session does not have the label. A kept message may name a parent that is left out; see
// [Range.Cut].
func ForLabel(r session.Reader, space, id, label string, part *session.Copy) error {
	hash := session.LabelHash(label)
	m, err := session.ShownHead(r, space, id)
	if err != nil {
		return err
	}
	if !slices.Contains(m.LabelHashes(), hash) {
		return session.ErrNoSession
	}
	if isWithheld(m, label) {
		return fmt.Errorf("the session has the label %s, so no part of it is known to be the person's: %w", MixedLabel, session.ErrNoSession)
	}
	tags := m.AskersAmongOthers(hash)
	if tags == nil {
		return nil
	}
	departure, err := m.Departure(r, space, hash)
	if err != nil {
		return err
	}
	turns, err := erase.TurnsOf(&session.Source{Reader: r, Space: space, Session: id, Head: m}, tags, departure)
	if err != nil {
		return err
	}
	kept := make(map[string]bool, len(turns))
	for _, message := range turns {
		kept[transfer.OriginalID(message)] = true
	}
	owner := departure == nil
	keepMessages(part, kept, owner)
	if part.Session == nil {
		return nil
	}
	var names []string
	for _, tag := range tags {
		names = append(names, m.NamesOf(tag)...)
	}
	s := part.Session
	if !owner { // the opening, the context, the texts and the other labels belong to all askers
		*s = session.CopiedSession{ID: s.ID, At: s.At, State: s.State, UpdatedAt: s.UpdatedAt, Context: json.RawMessage("{}"),
			Order: s.Order, TTL: s.TTL}
	}
	s.Labels = withNames(s.Labels, names)
	for _, change := range part.Changes {
		maps.DeleteFunc(change.Labels, func(key, _ string) bool { return session.MainKey(key) == session.UserLabel })
		if change.Open != nil {
			change.Open.Labels = withNames(change.Open.Labels, names)
		}
	}
	return nil
}

// Within reduces a view of a session to the messages that a copy has, and to those that the view has made from them.
func Within(c *session.Copy, view []session.Message) []session.Message {
	kept := make(map[string]bool, len(c.Messages))
	for i := range c.Messages {
		kept[c.Messages[i].Message.ID] = true
	}
	return slices.DeleteFunc(view, func(m session.Message) bool {
		return !kept[transfer.OriginalID(m.ID)] && !kept[transfer.OriginalID(session.CallerOf(m.ID))]
	})
}

// withNames returns labels that name only one person. The first name becomes the label "user", and the others its aliases.
func withNames(labels map[string]string, names []string) map[string]string {
	labels = maps.Clone(labels)
	maps.DeleteFunc(labels, func(key, _ string) bool { return session.MainKey(key) == session.UserLabel })
	session.Assign(&labels, session.UserLabel, names[0])
	for _, name := range names {
		known := session.NamesIn(labels)
		if !slices.Contains(known, name) {
			labels[session.AliasKey(session.UserLabel, len(known))] = name
		}
	}
	return labels
}

// keepMessages reduces a copy to the messages with these ids, and the changes that belong to those messages. With rest
// it also keeps the changes that belong to no message.
func keepMessages(c *session.Copy, ids map[string]bool, rest bool) {
	c.Messages = slices.DeleteFunc(c.Messages, func(m session.CopiedMessage) bool { return !ids[m.Message.ID] })
	callers := map[string]string{} // by the op of a claim
	for _, change := range c.Changes {
		if change.Tool != nil && change.Tool.Claim == "" {
			callers[change.Op] = session.CallerOf(change.Tool.Key)
		}
	}
	c.Changes = slices.DeleteFunc(c.Changes, func(change session.CopiedChange) bool {
		message := messageOf(&change, callers)
		return !ids[message] && (message != "" || !rest)
	})
}

// messageOf returns the id of the message to which a change belongs, or "".
func messageOf(change *session.CopiedChange, callers map[string]string) string {
	switch {
	case change.Edit != nil:
		return change.Edit.Message
	case change.Again != nil:
		return change.Again.Message.ID
	case change.Tool != nil && change.Tool.Claim != "":
		return callers[change.Tool.Claim]
	case change.Tool != nil:
		return callers[change.Op]
	}
	return change.Redact
}
