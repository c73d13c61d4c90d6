package ledger

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// Excuse is a reason for which something is not judged.
type Excuse struct {
	Name string // the key in sim.Result.Excused
	Says string // the reason in a sentence
}

// The excuses. Only coreDestroyed applies to a write that was acknowledged at level core. Each has a row in the table of
// sim/mistakes/excuses_test.go, with its sentence of the manual and a seeded mistake that it does not hide.
var (
	DiskLost       = Excuse{"disk_lost", "The disk that took the write was wiped or restored, and no other copy was left."}
	nodeGone       = Excuse{"node_gone", "The node that took the write left the cluster for good, and no other copy was left."}
	forkLost       = Excuse{"fork_lost", "After a memory snapshot the core took another write in its place, and its author's disk was lost."}
	GivenUp        = Excuse{"given_up", "A bit of the write flipped before the core had it, and its author gave it up."}
	FollowsGivenUp = Excuse{"follows_given_up", "The write changes a message that was lost."}
	coreDestroyed  = Excuse{"core_destroyed", "A write at level core has one of the reasons above, and a majority of the core lost data after it."}
	ReadInFork     = Excuse{"read_in_fork", "After a memory snapshot, an edge served a session in which it had used a number twice, and did not know that yet."}
	RetryOfGivenUp = Excuse{"retry_given_up", "A follower got the retry of a write as a new change, because the write was given up with its key."}
	RetryBehind    = Excuse{"retry_behind", "A follower got the retry of a write as a new change, from a node that the first try had not reached."}
	SlotLapsed     = Excuse{"slot_lapsed", "The core granted a tool call again, because its slot was lost with the streams or a disk, and the first claim had not reached a core node. Or an edge granted it alone that lost its disk or was revoked, or from which an operator took over."}
)

// Excuses returns all reasons for which something is not judged.
func Excuses() []Excuse {
	return []Excuse{DiskLost, nodeGone, forkLost, GivenUp, FollowsGivenUp, coreDestroyed, ReadInFork,
		RetryOfGivenUp, RetryBehind, SlotLapsed}
}

// ExcuseWrites works out which writes may be missing, enters them in the history, and adds the acknowledged ones to counts.
// left has the ops of which a copy must still exist, and disputed is the result of [Ledger.Disputed].
func (l *Ledger) ExcuseWrites(p *plan.Plan, h *check.History, left, disputed map[*Op]bool, counts map[string]int) {
	clear(h.Excused)
	clear(h.ExcusedCalls)
	h.CoreDestroyed, h.MustStay = p.CoreDestroyed(), nil
	lost := slices.DeleteFunc(slices.Clone(l.writes), func(write *Write) bool { return write.Excuse == nil && write.Latest(left) != nil })
	h.Lost = nil
	for _, write := range lost {
		op := &write.Ops[0].Op
		h.Lost = append(h.Lost, check.LostStamp{Space: op.Space, Session: op.Session, Wall: op.Stamp.Wall, Logical: op.Stamp.Logical})
	}
	var kept []*Write
	for _, write := range l.writes {
		op := &write.Ops[0].Op
		why := cmp.Or(write.Excuse, write.destroyed(left, disputed))
		acknowledged, atCore := write.answers(h)
		_, isMessage := op.Body.(session.Put) // a reply to a lost message stays
		if why == nil && !isMessage && slices.ContainsFunc(lost, func(cause *Write) bool { return cause.undermines(op) }) {
			why = &FollowsGivenUp
		}
		remote := slices.ContainsFunc(write.Calls, func(id int) bool { return l.remote[id] })
		if why == nil || atCore && (h.CoreDestroyed == 0 || write.At > h.CoreDestroyed) || remote && write.At > plan.RegionsDestroyed(p, 2) {
			kept = append(kept, write)
			continue
		}
		if atCore {
			why = &coreDestroyed
		}
		if acknowledged {
			counts[why.Name]++
		}
		for _, v := range ValuesOf(op) {
			h.Excused[v] = true
		}
		for _, id := range write.Calls {
			h.ExcusedCalls[id] = true
		}
	}
	for _, write := range kept {
		write.demand(h)
	}
}

// demand keeps the excuses of other writes from covering a message that is left. Those are the other messages of its batch,
// and other tries of its request.
func (l *Write) demand(h *check.History) {
	op := &l.Ops[0].Op
	if acknowledged, _ := l.answers(h); !acknowledged || op.Imported || session.MessageID(op) == "" {
		return
	}
	for _, id := range l.Calls {
		delete(h.ExcusedCalls, id) // the lost messages of the batch are excused by their values
	}
	h.MustStay = append(h.MustStay, ValuesOf(op)...)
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
	case slices.ContainsFunc(l.Ops, func(op *Op) bool { return disputed[op] }):
		return &forkLost
	case l.author != nil && l.author.Departed():
		return &nodeGone
	}
	return &DiskLost
}

// undermines reports whether op answers or changes the message of a lost write.
func (l *Write) undermines(op *session.Op) bool {
	cause := &l.Ops[0].Op
	seen := func(o *Op) bool { return op.Deps.Covers(o.Dot) }
	if cause.Space != op.Space || cause.Session != op.Session || !slices.ContainsFunc(l.Ops, seen) {
		return false
	}
	id := session.MessageID(cause)
	return id != "" && TargetMessage(op) == id
}

// GiveUp excuses an op that the plan has damaged and that a node has given up.
func (l *Ledger) GiveUp(h *check.History, lost protocol.Hash) {
	if write := l.WriteOf(lost); write != nil {
		write.Excuse = &GivenUp
		h.KeyLost = append(h.KeyLost, write.Calls...)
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
