package author

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// A regenerated answer or an edited question hides the branch that it replaces, but only while it stands beside that branch.
// A client that compacts what a model was shown does not name the hidden branch. So the compaction removes that branch
// too, or else a model would be shown the branch again.

// discarding finds the hidden branches that go with a compaction.
type discarding struct {
	views.Reading
	replies map[string][]storedMessage // by the id of the parent
	shown   func(slot uint64) bool
	found   map[string]bool // by id
}

// findDiscarded returns the ids of the hidden messages that the compaction would bring back, apart from pinned ones. named
// lists what its client replaces or keeps, and gone reports whether the compaction removes such a message.
func (c *clearing) findDiscarded(stored []storedMessage, named []string, gone func(id string) bool) (_ map[string]bool, err error) {
	rw := c.cmd.Rewrite
	d := discarding{Source: c.Source, replies: map[string][]storedMessage{}, found: map[string]bool{}}
	for _, msg := range stored {
		d.replies[msg.parent] = append(d.replies[msg.parent], msg)
	}
	isNamed := session.Among(named)
	for _, msg := range stored {
		if !isNamed(msg.id) || len(d.replies[msg.parent]) < 2 {
			continue
		}
		// Who removes just the new branch, and writes nothing in its place, takes the regeneration or the edit back.
		parentGone := gone(msg.parent) || msg.parent == "" && msg.entry.Root
		takesBack := len(rw.Drafts) == 0 && !parentGone && d.isBranchGone(msg, gone)
		if takesBack || !gone(msg.id) && staysUnderParent(rw.Plan, msg) {
			continue
		}
		if d.shown == nil {
			if d.shown, err = modelview.ShownSlots(c.tx, c.Space, c.Session, c.Head); err != nil {
				return nil, err
			}
		}
		if err := d.addReplacedBy(msg); err != nil {
			return nil, err
		}
	}
	if len(d.found) == 0 {
		return nil, nil
	}
	pins, err := session.PinnedMessages(c.tx, c.Space, c.Session, c.Head)
	for _, pin := range pins {
		delete(d.found, pin.ID)
	}
	return d.found, err
}

// isBranchGone reports whether a compaction removes a message, its last reply, the last reply to that, and so on.
func (d *discarding) isBranchGone(msg storedMessage, gone func(id string) bool) bool {
	for range len(d.replies) + 1 { // no branch is longer
		replies := d.replies[msg.id]
		if !gone(msg.id) || len(replies) == 0 {
			break
		}
		msg = replies[len(replies)-1]
	}
	return gone(msg.id)
}

// staysUnderParent reports whether a plan keeps a message as the reply to its present parent.
func staysUnderParent(plan []session.Planned, msg storedMessage) bool {
	at := slices.IndexFunc(plan, func(p session.Planned) bool { return p.ID == msg.id })
	if msg.parent == "" {
		return at == 0
	}
	return at > 0 && plan[at-1].ID == msg.parent
}

// addReplacedBy adds the hidden branches that a message has replaced.
func (d *discarding) addReplacedBy(msg storedMessage) error {
	if !d.shown(msg.slot) {
		return nil
	}
	by, _, err := d.ReplyAt(msg.slot)
	if err != nil {
		return err
	}
	for _, sibling := range d.replies[msg.parent] {
		if d.shown(sibling.slot) {
			continue
		}
		old, _, err := d.ReplyAt(sibling.slot)
		if err != nil {
			return err
		}
		if by.Replaces(&old) {
			d.addBranch(sibling, by.Seen)
		}
	}
	return nil
}

// addBranch adds a message and the replies below it, as far as seen covers them. Nobody has discarded the others.
func (d *discarding) addBranch(msg storedMessage, seen vclock.Vector) {
	if d.found[msg.id] || !seen.Covers(msg.entry.Dot) {
		return
	}
	d.found[msg.id] = true
	for _, reply := range d.replies[msg.id] {
		d.addBranch(reply, seen)
	}
}
