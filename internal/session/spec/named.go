package spec

import (
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A removal takes what its client has named. This file has the two places where a node decides what else belongs to that.

// Kept returns the puts that the next session of the name must have, because the erasure of another asker has taken their
// session. Those are the messages of each other asker whom a label names, unless an erasure had seen them and her name.
// A client's own removal or redaction still holds.
func Kept(ops []session.Op) (kept []vclock.Dot, _ error) {
	h, err := newHistory(ops)
	if err != nil {
		return nil, err
	}
	erasures := all[session.Erase](h)
	if len(where(h, func(_ *op, x session.Erase) bool { return x.Askers == "" })) > 0 {
		return nil, nil
	}
	for _, m := range h.messages() {
		names := h.namesOf(session.AskerOf(m.put().Metadata))
		wasKnown := erasures.saw(m.shown()) && erasures.saw(names...)
		if h.isOfOtherAsker(m.shown()) && len(names) > 0 && !wasKnown && !h.isRedacted(m) {
			kept = append(kept, m.shown().Dot)
		}
	}
	return kept, nil
}

// isOfOtherAsker reports whether an op is a message of a turn, and the session was erased only for other askers than its own.
func (h history) isOfOtherAsker(o *op) bool {
	put, _ := o.Body.(session.Put)
	tag := session.AskerOf(put.Metadata)
	forOthers := where(h, func(_ *op, x session.Erase) bool { return x.Askers != "" })
	forHer := where(h, func(_ *op, x session.Erase) bool { return slices.Contains(strings.Fields(x.Askers), tag) })
	return tag != "" && len(forOthers) > 0 && len(forHer) == 0
}

// mayOutlastErasure reports whether the content of an op may have a copy in the next session of the name: it is another
// asker's message, or an edit, a claim or an approval of one. A node makes that copy from the ops that it has, and may lack a
// concurrent removal.
func (h history) mayOutlastErasure(o *op) bool {
	id := session.MessageID(&o.Op)
	if x, edits := o.Body.(session.Edit); edits {
		id = x.Message
	}
	done, _ := o.Body.(session.Complete)
	for claim, x := range each[session.Claim](h) {
		if claim == o || claim.Dot == done.Claim {
			id = callerIn(x.Key)
		}
	}
	return len(where(h, func(put *op, _ session.Put) bool { return session.MessageID(&put.Op) == id && h.isOfOtherAsker(put) })) > 0
}

// namesOf returns the ops that write the first name of the asker with a tag.
func (h history) namesOf(tag string) history {
	return where(h, func(o *op, _ session.Body) bool {
		labels, _, _ := session.LabelsOf(o.Body)
		user, isFirst := labels[session.UserLabel]
		return isFirst && session.AskerTag(user) == tag || labels[session.AskerPrefix+tag] != ""
	})
}

// MayDiscard reports whether a compaction that names some messages may also take the message with an id. s is the session
// before that compaction, and has these ops.
//
// The message must be in a branch whose place a named message has taken. It must also be by an author of the turn in that
// place: of the named message, of one that leads to it, or of one that follows it. A tool's result goes with its call.
func (s *Session) MayDiscard(ops []session.Op, named []string, id string) bool {
	puts := map[string]*session.Op{}
	for _, m := range s.Tree {
		puts[m.ID] = &ops[slices.IndexFunc(ops, func(o session.Op) bool { return o.Dot.String() == m.Op })]
	}
	path := s.pathTo(id)
	isBySameAuthor := func(m Message) bool {
		if path[0].Role == session.RoleUser && askerOf(puts[id]) != "" && askerOf(puts[m.ID]) != "" {
			return askerOf(puts[id]) == askerOf(puts[m.ID])
		}
		return puts[id].Actor == puts[m.ID].Actor
	}
	for _, by := range s.Tree {
		isReplaced := func(old Message) bool {
			return old.Parent == by.Parent && old.ID != by.ID && puts[by.ID].Deps.Covers(puts[old.ID].Dot)
		}
		if !slices.Contains(named, by.ID) || !slices.ContainsFunc(path, isReplaced) {
			continue
		}
		isOfTurn := func(m Message) bool {
			return slices.Contains(s.pathTo(by.ID), m) || slices.Contains(s.pathTo(m.ID), by)
		}
		if path[0].Role == session.RoleTool || slices.ContainsFunc(s.Tree, func(m Message) bool { return isOfTurn(m) && isBySameAuthor(m) }) {
			return true
		}
	}
	return false
}

func askerOf(put *session.Op) string { return session.AskerOf(put.Body.(session.Put).Metadata) }

// pathTo returns the message with an id, its parent, and so on up to the root.
func (s *Session) pathTo(id string) (path []Message) {
	for id != "" {
		m := s.Tree[slices.IndexFunc(s.Tree, func(m Message) bool { return m.ID == id })]
		path, id = append(path, m), m.Parent
	}
	return path
}
