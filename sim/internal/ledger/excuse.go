package ledger

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/internal/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// Excuse is a reason for which something is not judged.
type Excuse struct {
	Name string // the key in sim.Result.Excused
	Says string // the reason in a sentence
}

// The excuses. Only coreDestroyed applies to a write that was acknowledged at level core.
var (
	diskLost       = Excuse{"disk_lost", "The disk that took the write was wiped or restored, and no other copy was left."}
	nodeGone       = Excuse{"node_gone", "The node that took the write left the cluster for good, and no other copy was left."}
	forkLost       = Excuse{"fork_lost", "After a memory snapshot the core took another write in its place, and its author's disk was lost."}
	givenUp        = Excuse{"given_up", "A bit of the write flipped before the core had it, and its author gave it up."}
	followsGivenUp = Excuse{"follows_given_up", "The write answers or changes a message that was given up, or changes a message or text of which a write was lost."}
	coreDestroyed  = Excuse{"core_destroyed", "A write at level core has one of the reasons above, and a majority of the core lost data after it."}
	ReadInFork     = Excuse{"read_in_fork", "The read came from an edge that had forked after a memory snapshot and did not know it yet."}
	ReadOfRemains  = Excuse{"read_of_remains", "The read came from a node that had emptied changes of an erased session, but not yet the erasure."}
	RetryOfGivenUp = Excuse{"retry_given_up", "A follower got the retry of a write as a new change, because the write was given up with its key."}
	RetryBehind    = Excuse{"retry_behind", "A follower got the retry of a write as a new change, from a node that the first try had not reached."}
	SlotLapsed     = Excuse{"slot_lapsed", "The core granted a tool call again, because its slot was gone and the first claim had not reached a core node."}
)

// Excuses returns all reasons for which something is not judged.
func Excuses() []Excuse {
	return []Excuse{diskLost, nodeGone, forkLost, givenUp, followsGivenUp, coreDestroyed, ReadInFork, ReadOfRemains,
		RetryOfGivenUp, RetryBehind, SlotLapsed}
}

// ExcuseWrites works out which writes may be missing, enters them in the history, and adds the acknowledged ones to counts.
// left has the ops of which a copy must still exist, and disputed is the result of [Ledger.Disputed].
func (l *Ledger) ExcuseWrites(p *plan.Plan, h *check.History, left, disputed map[*Op]bool, counts map[string]int) {
	clear(h.Excused)
	clear(h.ExcusedCalls)
	h.CoreDestroyed = p.CoreDestroyed()
	lost := slices.DeleteFunc(slices.Clone(l.writes), func(write *Write) bool { return write.Latest(left) != nil })
	for _, write := range l.writes {
		why := cmp.Or(write.Excuse, write.destroyed(left, disputed), buildsOn(h, write, lost))
		acknowledged, atCore := write.answers(h)
		if why == nil || atCore && (h.CoreDestroyed == 0 || write.At > h.CoreDestroyed) {
			continue
		}
		if slices.ContainsFunc(write.Calls, func(id int) bool { return l.remote[id] }) && write.At > plan.RegionsDestroyed(p, 2) {
			continue
		}
		if atCore {
			why = &coreDestroyed
		}
		if acknowledged {
			counts[why.Name]++
		}
		for _, v := range ValuesOf(&write.Ops[0].Op) {
			h.Excused[v] = true
		}
		for _, id := range write.Calls {
			h.ExcusedCalls[id] = true
		}
	}
}

// answers reports whether a client was told that the write is stored, and whether at level core.
func (l *Write) answers(h *check.History) (acknowledged, atCore bool) {
	for _, id := range l.Calls {
		acknowledged, atCore = acknowledged || h.Calls[id].Outcome == check.OK, atCore || h.Calls[id].Core
	}
	return acknowledged, atCore
}

// destroyed returns the excuse of a write of which faults have left no copy, and nil for any other write.
func (l *Write) destroyed(left, disputed map[*Op]bool) *Excuse {
	switch {
	case l.Latest(left) != nil:
		return nil
	case disputed[l.Ops[len(l.Ops)-1]]:
		return &forkLost
	case l.author != nil && l.author.Departed():
		return &nodeGone
	}
	return &diskLost
}

// buildsOn returns the excuse of a write that changes what a lost write had made, and so has nothing to change. A reply to
// a lost message has no excuse: it must be shown, at the root.
func buildsOn(h *check.History, write *Write, lost []*Write) *Excuse {
	op := &write.Ops[0].Op
	for _, l := range lost {
		cause := &l.Ops[0].Op
		if cause.Space != op.Space || cause.Session != op.Session {
			continue
		}
		edit, edits := op.Body.(session.TextEdit)
		if before, ok := cause.Body.(session.TextEdit); edits && ok && before.Name == edit.Name && op.Deps.Covers(cause.Dot) {
			return &followsGivenUp
		}
		if id := session.MessageID(cause); id == "" || TargetMessage(op) != id || !op.Deps.Covers(cause.Dot) {
			continue
		}
		if _, replies := op.Body.(session.Put); !replies {
			return &followsGivenUp
		}
		h.Uprooted = append(h.Uprooted, ValuesOf(op)...)
	}
	return nil
}

// GiveUp excuses an op that the plan has damaged and that a node has given up. It also excuses the writes on the node's
// disk that changed the op's message, and the replies below that message: they move to the root, where messages that
// had seen them may come before them.
func (l *Ledger) GiveUp(h *check.History, lost *session.Op, disk Disk) {
	if write := l.WriteOf(lost); write != nil {
		write.Excuse = &givenUp
		h.KeyLost = append(h.KeyLost, write.Calls...)
	}
	below := map[string]bool{session.MessageID(lost): true}
	delete(below, "")
	for before := 0; before < len(below); {
		before = len(below)
		for _, op := range slices.Concat(disk.Wrote, disk.Received) {
			if op.Space != lost.Space || op.Session != lost.Session || !below[TargetMessage(&op.Op)] {
				continue
			}
			op.Write.Excuse = cmp.Or(op.Write.Excuse, &followsGivenUp)
			if id := session.MessageID(&op.Op); id != "" && !below[id] {
				below[id] = true
				if TargetMessage(&op.Op) == session.MessageID(lost) {
					h.Uprooted = append(h.Uprooted, ValuesOf(&op.Op)...)
				}
			}
		}
	}
}

// HasRival reports whether a disk has a claim that competes with a question, and all ops that the claim follows.
func (c Disk) HasRival(ask protocol.ClaimAsk) bool {
	var held vclock.Vector
	var rivals []*Op
	for _, op := range slices.Concat(c.Wrote, c.Received) {
		if op.Space != ask.Space || op.Session != ask.Session {
			continue
		}
		held = held.With(op.Dot)
		if claim, ok := op.Body.(session.Claim); ok && claim.Key == ask.Key && (ask.Over == "" || claim.Over.String() == ask.Over) {
			rivals = append(rivals, op)
		}
	}
	return slices.ContainsFunc(rivals, func(op *Op) bool { return held.Includes(op.Deps) })
}
