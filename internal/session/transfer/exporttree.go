package transfer

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// An import writes all messages under one origin, each after the one before, and writes no removals. This file works out what
// the import needs to show the same tree and the same model view.

// ranks returns the stamps that messages need in the place of their own, by slot. A compaction puts a summary before older
// messages, but an import ranks each reply after its parent.
func (c *copying) ranks() (map[uint64]clocksync.Stamp, error) {
	if len(c.Head.Removals.Orders) == 0 {
		return nil, nil
	}
	ranks, firstReply := map[uint64]clocksync.Stamp{}, map[string]clocksync.Stamp{}
	tree := views.ReadTree(c.Reader, c.Space, c.Session, c.Head)
	for at, err := range tree.From(0, true) { // replies come before their parents
		e, unread := session.LogEntryAt(c.Reader, c.Space, c.Session, at.Slot)
		if err = cmp.Or(err, unread); err != nil {
			return nil, err
		}
		if !e.Message {
			continue
		}
		op, _, err := session.OutlineAt(c.Reader, c.Space, e.Shown)
		if err != nil {
			return nil, err
		}
		put, _ := op.Body.(session.Put)
		stamp := op.Stamp
		for _, id := range [...]string{session.MessageID(&op), e.Parent(&put)} { // it precedes its replies, and its next sibling
			if next, has := firstReply[id]; has && next.Compare(stamp) <= 0 {
				stamp = clocksync.Stamp{Wall: max(next.Wall, 2) - 1}
			}
		}
		if c.Head.Order() == session.Chat {
			stamp = e.Stamp(&op)
		}
		if stamp != op.Stamp {
			ranks[at.Slot] = stamp
		}
		firstReply[e.Parent(&put)] = stamp
	}
	return ranks, nil
}

// concurrency says of a reply what [session.Put.Beside] and [session.Put.Stays] say.
type concurrency struct{ beside, stays bool }

// concurrencyOf returns how the message at a slot stands to the other replies to its parent.
func (c *copying) concurrencyOf(slot uint64) (concurrency, error) {
	if known, ok := c.forks[slot]; ok || c.Head.Order() == session.Chat {
		return known, nil
	}
	runs := c.Head.Line.Runs
	at, begins := slices.BinarySearchFunc(runs, slot, func(r conflict.Run, slot uint64) int { return cmp.Compare(r.From, slot) })
	if !begins {
		return concurrency{}, nil
	}
	slots, _, err := c.Replies(runs[at].Parent)
	if err != nil {
		return concurrency{}, err
	}
	slices.SortFunc(slots, c.listed().Compare) // as the import writes them
	replies := make([]copiedReply, len(slots))
	for i := range slots {
		if replies[i].Reply, _, err = c.ReplyAt(slots[i]); err != nil {
			return concurrency{}, err
		}
		if replies[i].protected, err = c.isShownWithRedactedCall(slots[i]); err != nil {
			return concurrency{}, err
		}
	}
	replacing := map[string]bool{} // the roles of later replies that replace another one
	for i, r := range slices.Backward(replies) {
		replaces := slices.ContainsFunc(replies[:i], r.replaces)
		c.forks[slots[i]] = concurrency{
			beside: !replaces && slices.ContainsFunc(replies[:i], func(old copiedReply) bool { return old.Role == r.Role }),
			stays:  replacing[r.Role] && !slices.ContainsFunc(replies[i+1:], func(by copiedReply) bool { return by.replaces(r) }),
		}
		replacing[r.Role] = replacing[r.Role] || replaces
	}
	return c.forks[slot], nil
}

// copiedReply is one of several replies to a message.
type copiedReply struct {
	views.Reply
	// protected is set if a redacted call keeps the reply from being replaced. No reply replaces a branch with unfinished
	// calls, but the copy of a redacted message has no calls.
	protected bool
}

func (r copiedReply) replaces(old copiedReply) bool { return !old.protected && r.Replaces(&old.Reply) }

// isShownWithRedactedCall reports whether a model is shown the branch that begins at a slot, and the first or the last
// message of that branch is a redacted tool call.
func (c *copying) isShownWithRedactedCall(slot uint64) (bool, error) {
	if !c.Head.HasEdits {
		return false, nil
	}
	redacted := false
	for _, end := range [...]uint64{slot, c.Head.Line.RunOf(slot).To} {
		msg, _, err := c.PutAt(end)
		if err != nil {
			return false, err
		}
		redacted = redacted || msg.ID == "" && len(msg.Calls)+len(msg.Results) > 0
	}
	if !redacted {
		return false, nil
	}
	if c.shown == nil {
		shown, err := modelview.ShownSlots(c.Reader, c.Space, c.Session, c.Head)
		if err != nil {
			return false, err
		}
		c.shown = shown
	}
	return c.shown(slot), nil
}

// listed finds slots in the listing of the loaded timeline.
func (c *copying) listed() conflict.Positions {
	if c.positions == nil {
		c.positions = new(conflict.PositionsIn(c.Head.Line.Listed()))
	}
	return *c.positions
}
