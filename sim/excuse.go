package sim

import (
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/internal/ledger"
	"github.com/causeway-sync/causeway/vclock"
)

// This file applies the excuses of package ledger to the running world.

// excuse works out which writes are excused, and enters them in the history. Each call starts afresh.
func (w *world) excuse() {
	w.excused = maps.Clone(w.excusedInRun)
	disputed := w.ledger.Disputed()
	w.ledger.ExcuseWrites(w.plan, &w.history, w.remaining(disputed), disputed, w.excused)
}

// anyDestroyed reports whether faults have left no copy of some write.
func (w *world) anyDestroyed() bool {
	left := w.remaining(w.ledger.Disputed())
	return slices.ContainsFunc(w.ledger.Writes(), func(l *ledger.Write) bool { return l.Latest(left) == nil })
}

// excuseLost is called when a node gives up the op under a key. The op is excused only if the plan has damaged it.
func (w *world) excuseLost(n *node, key string) {
	if lost := w.damagedOps[key]; lost != nil {
		w.ledger.GiveUp(&w.history, lost, n.disk.holds)
	}
}

// excuseRetry reports whether a follower that got an op may get the op's retry as a new change, and counts that. The
// plan must have damaged the op, and its author must have given it up.
func (w *world) excuseRetry(space string, first vclock.Dot) bool {
	if !w.gaveUp(space, first) || w.damagedOps[string(session.OpKey(space, first.Origin, first.Seq))] == nil {
		return false
	}
	w.excusedInRun[ledger.RetryOfGivenUp.Name]++
	return true
}

// excuseBehind reports whether a node may give a follower the retry of an op as a new change, and counts that. The
// network must not have brought the op to the node's disk, unless a memory snapshot may have taken the op's place.
func (w *world) excuseBehind(n *node, space string, first vclock.Dot) bool {
	if len(w.thawed) == 0 && slices.ContainsFunc(w.ledger.OpsAt(space, first), n.disk.holds.Has) {
		return false
	}
	w.excusedInRun[ledger.RetryBehind.Name]++
	return true
}

// excuseGrant reports whether the core may grant an executor what it has granted to others, and counts that. The slot
// must have expired or been lost between the grants, and the executor must have asked a core node that could not know.
func (w *world) excuseGrant(by string, others []string) bool {
	x := &w.executing
	if !x.unknown[by] || slices.ContainsFunc(others, func(other string) bool { return x.lapses[other] == x.lapses[by] }) {
		return false
	}
	w.facts["claim_after_its_slot"]++
	w.excusedInRun[ledger.SlotLapsed.Name]++
	return true
}

// noteUnknown notes for excuseGrant that a core node is asked to which the network has brought no competing claim.
// The excuse is refused if the node's store shows such a claim all the same.
func (n *node) noteUnknown(ask protocol.ClaimAsk) {
	if !n.core.caughtUp() || n.disk.holds.HasRival(ask) {
		return
	}
	n.look(func(r session.Reader) error {
		t, err := views.ToolAt(r, ask.Space, ask.Session, ask.Key)
		if err == nil && (t.Claim == nil || t.Claim.ID == ask.Over) {
			n.w.executing.unknown[ask.By] = true
		}
		return err
	})
}

// excuseRead withholds the answer to a read from the checkers, if the read has an excuse.
func (w *world) excuseRead(n *node, c *check.Call) {
	var why Excuse
	switch {
	case w.mixed(n):
		why = ledger.ReadInFork
	case w.remains(n, c):
		why = ledger.ReadOfRemains
	default:
		return
	}
	w.facts[why.Name]++
	w.excusedInRun[why.Name]++
	c.Outcome, c.Seen = check.NoAnswer, nil
}

// mixed reports whether a memory snapshot has left a node with other content in a feed of its own than some other node
// has. Until the fork is found, the node may show what others wrote after one branch on top of the other branch. What
// it shows is not judged, nor what its clients had seen when they wrote. Their writes must survive all the same.
func (w *world) mixed(n *node) bool {
	if len(w.thawed) == 0 {
		return false
	}
	for _, h := range w.ownHeads(n) {
		for _, o := range w.nodes {
			if w.thawed[h.Origin] && o != n && !o.gone && w.agreed(n, o, h.Feed) < min(h.Seq, w.headSeq(o, h.Feed)) {
				return true
			}
		}
	}
	return false
}

// mayReuse reports whether a memory snapshot may have given numbers of a version to other ops; see [check.Call].Reused.
func (w *world) mayReuse(v vclock.Vector) bool {
	for origin := range v.All() {
		if w.thawed[origin] {
			return true
		}
	}
	return false
}

// remains reports whether a read shows an erased session of which the node holds emptied ops, but not yet the erasure.
// A node that lost everything gets the session back op by op, from nodes that know of the erasure and from nodes that
// do not. And a node whose ops reach the stream late may have emptied them before that.
func (w *world) remains(n *node, c *check.Call) bool {
	if c.Seen.Gone != "" || !w.erases[c.Space+"/"+c.Session] {
		return false
	}
	found := false
	n.eachOp(c.Space, func(op *session.Op, _ *session.Record) {
		_, hollow := op.Body.(session.Erased)
		found = found || hollow && op.Session == c.Session
	})
	return found
}
