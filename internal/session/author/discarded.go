package author

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// A regenerated answer or an edited question hides the branch that it replaces, but only while it stands beside that branch.
// A client that compacts what a model was shown does not name the hidden branch. So the compaction removes that branch
// too, or else a model would be shown the branch again.
//
// Nobody discards what somebody else has said. So the branch loses only the messages of those who wrote the turn in its place.

// discarding finds the hidden branches that go with a compaction.
type discarding struct {
	views.Reading
	replies map[string][]storedMessage // by the id of the parent
	byID    map[string]*storedMessage
	shown   func(slot uint64) bool
	found   map[string]bool // by id
}

// findDiscarded returns the ids of the hidden messages that the compaction would bring back, apart from pinned ones. named
// lists what its client replaces or keeps, and gone reports whether the compaction removes such a message.
func (c *clearing) findDiscarded(stored []storedMessage, named []string, gone func(id string) bool) (_ map[string]bool, err error) {
	rw := c.cmd.Rewrite
	d := discarding{Source: c.Source, replies: map[string][]storedMessage{}, byID: indexOf(stored), found: map[string]bool{}}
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
		if !by.Replaces(&old) {
			continue
		}
		turn, err := d.turnOf(msg, &by)
		if err == nil {
			err = d.addBranch(sibling, &turn)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// newTurn is the turn of a message that has replaced a branch.
type newTurn struct {
	seen              vclock.Vector // by the author of that message
	asking, answering views.Author  // if the turn lacks one of the two, the other one stands in
}

// turnOf finds the question of a regenerated answer, or the answer to an edited question.
func (d *discarding) turnOf(msg storedMessage, by *views.Reply) (turn newTurn, err error) {
	turn = newTurn{by.Seen, by.Author, by.Author}
	wanted, author, next := modelapi.User, &turn.asking, d.parentOf
	if by.Role == modelapi.User {
		wanted, author, next = modelapi.Assistant, &turn.answering, d.lastReplyTo
	}
	visited := map[string]bool{} // two puts of one id can make a cycle of parents
	for at := &msg; !visited[at.id]; {
		visited[at.id] = true
		if at, err = next(at); at == nil || err != nil {
			return turn, err
		}
		reply, _, err := d.ReplyAt(at.slot)
		if err != nil || reply.Role == wanted {
			*author = reply.Author
			return turn, err
		}
	}
	return turn, nil
}

// parentOf returns nil at the root. The parent may stand before the messages that the compaction has listed.
func (d *discarding) parentOf(msg *storedMessage) (*storedMessage, error) {
	if parent := d.byID[msg.parent]; parent != nil || msg.parent == "" {
		return parent, nil
	}
	at, found, err := session.LocateMessage(d.Reader, d.Space, d.Session, d.Head, msg.parent)
	if !found || err != nil {
		return nil, err
	}
	entry, err := session.LogEntryAt(d.Reader, d.Space, d.Session, at.Slot)
	if err != nil {
		return nil, err
	}
	op, _, err := session.OutlineAt(d.Reader, d.Space, entry.Shown)
	put, _ := op.Body.(session.Put)
	return &storedMessage{msg.parent, entry.Parent(&put), at.Slot, entry}, err
}

func (d *discarding) lastReplyTo(msg *storedMessage) (*storedMessage, error) {
	replies := d.replies[msg.id]
	if len(replies) == 0 {
		return nil, nil
	}
	return &replies[len(replies)-1], nil
}

// discards reports whether a message below a replaced one, or that one itself, is by an author of the turn.
func (t *newTurn) discards(msg *views.Reply) bool {
	switch msg.Role {
	case modelapi.Tool: // it goes with its call
		return true
	case modelapi.User: // if only the old message names its asker, the same actor may have written for somebody else
		return t.asking.IsSamePerson(msg.Author) && (t.asking.Asker != "" || msg.Author.Asker == "")
	}
	return msg.Author.Actor == t.answering.Actor
}

// addBranch adds a message and the replies below it, as far as a turn has seen and discards them.
func (d *discarding) addBranch(msg storedMessage, turn *newTurn) error {
	if d.found[msg.id] || !turn.seen.Covers(msg.entry.Dot) {
		return nil
	}
	old, _, err := d.ReplyAt(msg.slot)
	if err != nil || !turn.discards(&old) {
		return err
	}
	d.found[msg.id] = true
	for _, reply := range d.replies[msg.id] {
		if err := d.addBranch(reply, turn); err != nil {
			return err
		}
	}
	return nil
}
