package redisapi

import (
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// kept is how long the empty session of a deleted key stays, unless somebody writes to it.
const kept = 24 * time.Hour

func del(t *txn, args [][]byte) (any, error) {
	count, gone := 0, map[string]map[string]bool{} // the holders of the keys, by session
	var order []string
	for _, key := range args {
		at := placeOf(string(key))
		kind, h, err := t.kind(key)
		if err != nil {
			return nil, err
		}
		if kind == kindNone || gone[at.session][t.holder(h, at)] {
			continue
		}
		if gone[at.session] == nil {
			gone[at.session] = map[string]bool{}
			order = append(order, at.session)
		}
		gone[at.session][t.holder(h, at)] = true
		count++
	}
	for _, name := range order {
		if err := t.remove(name, gone[name]); err != nil {
			return nil, err
		}
	}
	return count, nil
}

// remove takes parts of a session away. If nothing else is there it clears the session, which also removes the history.
func (t *txn) remove(name string, parts map[string]bool) error {
	h, err := t.hold(name)
	if err != nil {
		return err
	}
	if t.lapsed(h.parts[conversation]) { // its messages must not outlast the last key
		if err := t.endList(name, ""); err != nil {
			return err
		}
		if h, err = t.hold(name); err != nil {
			return err
		}
	}
	alone := !h.others && !h.lasting()
	for member, p := range h.parts {
		alone = alone && (parts[member] || t.valueKind(p) == kindNone)
	}
	if alone && !parts[conversation] && h.messages > 0 {
		some, err := t.hasMessages(h)
		if err != nil {
			return err
		}
		alone = !some && !h.awaited
	}
	// A client that may overwrite a value may also delete it. Without the right to erase, the session stays.
	if alone && (parts[conversation] || t.may(h, session.ClearSession{}) == nil) {
		expiry := session.SetExpiry{In: kept, IfUnused: true}
		if h.expires != nil && !h.idle && !parts[conversation] { // a concurrent INCR must not make a rate limit permanent
			expiry = session.SetExpiry{In: max(kept, h.expires.Sub(t.now))}
			if expiry.OfKeys, err = t.ofKeys(h); err != nil {
				return err
			}
		}
		if err := t.write(name, session.ClearSession{}, nil); err != nil {
			return err
		}
		return t.write(name, expiry, nil)
	}
	for member := range parts {
		if member == conversation {
			err = t.dropList(name)
		} else {
			err = t.wipe(name, member)
		}
		if err != nil {
			return err
		}
	}
	if h, err = t.hold(name); err != nil {
		return err
	}
	switch left, err := t.deadlines(h); {
	case err != nil:
		return err
	case len(left) > 0:
		return t.settle(name, "", 0) // the session may have lasted only for what was removed
	case alone && h.expires == nil && t.mayExpire(h) == nil:
		return t.write(name, session.SetExpiry{In: kept, IfUnused: true}, nil)
	}
	return nil
}

// wipe removes the value and the deadline of a part, and leaves the rest of the session.
func (t *txn) wipe(name, member string) error {
	h, err := t.hold(name)
	if err != nil {
		return err
	}
	p, notes := h.parts[member], deletions{}
	for _, r := range p.counters() {
		t.noteDeletion(notes, member, r)
	}
	var left []row
	if p.Hash.len() > partArgs/2 { // more than one write may remove
		var fields [][]byte
		for r := range p.Hash.from(0) {
			fields = append(fields, []byte(r.name))
		}
		if _, err := t.dropFields([]byte(p.Key), p.Hash, fields); err != nil {
			return err
		}
	} else {
		left = slices.Collect(p.Hash.from(0))
	}
	if err := t.dropTallies(place{session: name, part: member}, p.Added, left); err != nil {
		return err
	}
	if err := t.write(name, session.PatchContext{Patch: encode(map[string]any{root: map[string]any{member: nil}})}, nil); err != nil {
		return err
	}
	if err := t.storeDeletions(name, notes); err != nil {
		return err
	}
	if some, err := t.hasList(h); err != nil || !some || member != own {
		return err
	}
	apart := map[string]any{root: map[string]any{member: map[string]any{"apart": true}}} // a second DEL must not take the messages
	return t.write(name, session.PatchContext{Patch: encode(apart)}, nil)
}

// dropList removes the messages of a session, and leaves its other keys.
func (t *txn) dropList(name string) error {
	if err := t.redactUntil(name, never); err != nil {
		return err
	}
	return t.endList(name, "")
}

// redactUntil removes the messages that were written up to a time.
func (t *txn) redactUntil(name string, until int64) error {
	h, err := t.hold(name)
	if err != nil || !h.there {
		return err
	}
	live, err := views.ReadLive(t, t.space, h.id)
	if err != nil {
		return err
	}
	var ids []string
	for m, err := range live.All() {
		t.visits++
		if err == nil && m.At.UnixMilli() < until {
			ids = append(ids, strings.Clone(m.ID))
			err = t.memory.add(valueBytes + len(m.ID))
		}
		if err != nil {
			return err
		}
	}
	for i := 0; err == nil && i < len(ids); i++ {
		err = t.write(name, session.RedactMessage{ID: ids[i]}, func(*held) {})
	}
	return err
}

// endList removes what is left of a list that is empty or past its deadline. The part named next is
// about to begin a new list, and keeps its mark.
func (t *txn) endList(name, next string) error {
	h, err := t.hold(name)
	if err != nil {
		return err
	}
	patch := map[string]any{}
	for member, p := range h.parts {
		switch {
		case member == conversation:
			patch[member] = nil
		case p.List && member != next && p.kind() == kindNone:
			patch[member] = nil
		}
	}
	if p := h.parts[conversation]; t.lapsed(p) { // what other clients wrote after the deadline stays
		if err := t.redactUntil(name, p.Until); err != nil {
			return err
		}
	}
	if len(patch) == 0 {
		return nil
	}
	return t.write(name, session.PatchContext{Patch: encode(map[string]any{root: patch})}, nil)
}
