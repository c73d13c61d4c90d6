package sim

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/vclock"
)

// This file has every reason for which the checkers accept a missing write, skip a read, or accept that something
// happens twice.
//
// The ground for an excuse is always a fault or a call of the plan, held against the ledger. What a store holds is
// never a ground. A look into the stores can only refuse an excuse.

// Excuse is a reason for which something is not judged.
type Excuse struct {
	Name string // the key in [Result.Excused]
	Says string // the reason in a sentence
}

// The excuses. Only coreDestroyed applies to a write that was acknowledged at level core.
var (
	diskLost       = Excuse{"disk_lost", "The disk that took the write was wiped or put back, and no other copy was left."}
	nodeGone       = Excuse{"node_gone", "The node that took the write left the cluster for good, and no other copy was left."}
	forkLost       = Excuse{"fork_lost", "After a memory snapshot the core took another write in its place, and its author's disk was lost."}
	givenUp        = Excuse{"given_up", "A bit of the write flipped before the core had it, and its author gave it up."}
	followsGivenUp = Excuse{"follows_given_up", "The write answers or changes a message that was given up, or changes a message or text of which a write was lost."}
	coreDestroyed  = Excuse{"core_destroyed", "A write at level core has one of the reasons above, and a majority of the core lost data after it."}
	readInFork     = Excuse{"read_in_fork", "The read came from an edge that had forked after a memory snapshot and did not know it yet."}
	readOfRemains  = Excuse{"read_of_remains", "The read came from a node that had emptied changes of an erased session, but not yet the erasure."}
	retryOfGivenUp = Excuse{"retry_given_up", "A follower got the retry of a write as a new change, because the write was given up with its key."}
	retryBehind    = Excuse{"retry_behind", "A follower got the retry of a write as a new change, from a node that the first try had not reached."}
	slotLapsed     = Excuse{"slot_lapsed", "The core granted a tool call again, because its slot was gone and the first claim had not reached a core node."}
)

// Excuses returns all reasons for which something is not judged.
func Excuses() []Excuse {
	return []Excuse{diskLost, nodeGone, forkLost, givenUp, followsGivenUp, coreDestroyed, readInFork, readOfRemains,
		retryOfGivenUp, retryBehind, slotLapsed}
}

// CoreDestroyed returns the last moment from which on the plan destroys data on a majority of the core nodes, in their
// stores or in their copies of the streams. It returns zero if the plan never does.
// With several regions, it is the last such moment of any of them.
func (p *Plan) CoreDestroyed() time.Duration { return p.destroyed(1) }

// destroyed returns the last moment from which on the plan does that to so many regions.
func (p *Plan) destroyed(regions int) time.Duration {
	times := make([]time.Duration, regions)
	for _, name := range p.Regions() {
		times = append(times, p.regionDestroyed(name))
	}
	slices.Sort(times)
	return times[len(times)-regions]
}

func (p *Plan) regionDestroyed(name string) time.Duration {
	const leader = "" // whichever node leads a stream; it counts as one more node
	last, cores := map[string]time.Duration{}, []string{}
	var grows time.Duration // the streams begin anew when a core node joins
	for _, n := range p.Nodes {
		if n.Core && cmp.Or(n.Region, region.Main) == name {
			cores, grows = append(cores, n.Name), max(grows, n.Join)
		}
	}
	hit := func(names []string, at time.Duration) {
		for _, name := range names {
			if name == leader || slices.Contains(cores, name) {
				last[name] = max(last[name], at)
			}
		}
	}
	hit(cores, grows)
	for _, f := range p.Faults {
		switch {
		case f.Permanent && f.Kind != Leave:
			hit(f.Nodes, p.Length)
		case f.Kind == StreamAway:
			hit(cores, f.At)
		case f.Kind == StreamLoss && len(f.Nodes) == 0:
			hit([]string{leader}, f.At)
		case slices.Contains([]FaultKind{Wipe, WipeStreams, Restore, LoseSynced, StreamLoss, Leave}, f.Kind):
			hit(f.Nodes, f.At)
		}
	}
	times := slices.Sorted(maps.Values(last))
	return times[len(times)-(len(cores)/2+1)]
}

// excuse works out which writes are excused, and enters them in the history. Each call starts afresh.
func (w *world) excuse() {
	h := &w.history
	clear(h.Excused)
	clear(h.ExcusedCalls)
	h.CoreDestroyed, w.excused = w.plan.CoreDestroyed(), maps.Clone(w.excusedInRun)
	disputed := w.ledger.disputed()
	left := w.remaining(disputed)
	lost := slices.DeleteFunc(slices.Clone(w.ledger.writes), func(l *loggedWrite) bool { return l.latest(left) != nil })
	for _, write := range w.ledger.writes {
		why := cmp.Or(write.given, write.destroyed(left, disputed), w.buildsOn(write, lost))
		acknowledged, atCore := write.answers(h)
		if why == nil || atCore && (h.CoreDestroyed == 0 || write.at > h.CoreDestroyed) {
			continue
		}
		if slices.ContainsFunc(write.calls, func(id int) bool { return w.ledger.remote[id] }) && write.at > w.plan.destroyed(2) {
			continue
		}
		if atCore {
			why = &coreDestroyed
		}
		if acknowledged {
			w.excused[why.Name]++
		}
		for _, v := range valuesOf(&write.ops[0].Op) {
			h.Excused[v] = true
		}
		for _, id := range write.calls {
			h.ExcusedCalls[id] = true
		}
	}
}

// answers reports whether a client was told that the write is stored, and whether at level core.
func (l *loggedWrite) answers(h *check.History) (acknowledged, atCore bool) {
	for _, id := range l.calls {
		acknowledged, atCore = acknowledged || h.Calls[id].Outcome == check.OK, atCore || h.Calls[id].Core
	}
	return acknowledged, atCore
}

// latest returns the last of the write's ops that is left, or nil.
func (l *loggedWrite) latest(left map[*loggedOp]bool) *loggedOp {
	for _, op := range slices.Backward(l.ops) {
		if left[op] {
			return op
		}
	}
	return nil
}

// destroyed returns the excuse of a write of which faults have left no copy, and nil for any other write.
func (l *loggedWrite) destroyed(left, disputed map[*loggedOp]bool) *Excuse {
	switch {
	case l.latest(left) != nil:
		return nil
	case disputed[l.ops[len(l.ops)-1]]:
		return &forkLost
	case l.author != nil && l.author.gone:
		return &nodeGone
	}
	return &diskLost
}

// buildsOn returns the excuse of a write that changes what a lost write had made, and so has nothing to change. A reply to
// a lost message has no excuse: it must be shown, at the root.
func (w *world) buildsOn(write *loggedWrite, lost []*loggedWrite) *Excuse {
	op := &write.ops[0].Op
	for _, l := range lost {
		cause := &l.ops[0].Op
		if cause.Space != op.Space || cause.Session != op.Session {
			continue
		}
		edit, edits := op.Body.(session.TextEdit)
		if before, ok := cause.Body.(session.TextEdit); edits && ok && before.Name == edit.Name && op.Deps.Covers(cause.Dot) {
			return &followsGivenUp
		}
		if id := session.MessageID(cause); id == "" || aboutMessage(op) != id || !op.Deps.Covers(cause.Dot) {
			continue
		}
		if _, replies := op.Body.(session.Put); !replies {
			return &followsGivenUp
		}
		w.history.Uprooted = append(w.history.Uprooted, valuesOf(op)...)
	}
	return nil
}

// anyDestroyed reports whether faults have left no copy of some write.
func (w *world) anyDestroyed() bool {
	left := w.remaining(w.ledger.disputed())
	return slices.ContainsFunc(w.ledger.writes, func(l *loggedWrite) bool { return l.latest(left) == nil })
}

// excuseLost is called when a node gives up the op under a key. If the plan has damaged that op, it is excused. So
// are the writes on the node's disk that changed its message, and the messages below it: they stand at the root
// from now on, where messages that had seen them may stand before them.
func (w *world) excuseLost(n *node, key string) {
	lost := w.damagedOps[key]
	if lost == nil {
		return
	}
	if write := w.ledger.writeOf(lost); write != nil {
		write.given = &givenUp
		w.history.KeyLost = append(w.history.KeyLost, write.calls...)
	}
	below := map[string]bool{session.MessageID(lost): true}
	delete(below, "")
	for before := 0; before < len(below); {
		before = len(below)
		for _, op := range slices.Concat(n.disk.holds.wrote, n.disk.holds.received) {
			if op.Space != lost.Space || op.Session != lost.Session || !below[aboutMessage(&op.Op)] {
				continue
			}
			op.write.given = cmp.Or(op.write.given, &followsGivenUp)
			if id := session.MessageID(&op.Op); id != "" && !below[id] {
				below[id] = true
				if aboutMessage(&op.Op) == session.MessageID(lost) {
					w.history.Uprooted = append(w.history.Uprooted, valuesOf(&op.Op)...)
				}
			}
		}
	}
}

// excuseRetry reports whether a follower that got an op may get the op's retry as a new change, and counts that. The
// plan must have damaged the op, and its author must have given it up.
func (w *world) excuseRetry(space string, first vclock.Dot) bool {
	if !w.gaveUp(space, first) || w.damagedOps[string(session.OpKey(space, first.Origin, first.Seq))] == nil {
		return false
	}
	w.excusedInRun[retryOfGivenUp.Name]++
	return true
}

// excuseBehind reports whether a node may give a follower the retry of an op as a new change, and counts that. The
// network must not have brought the op to the node's disk, unless a memory snapshot may have taken the op's place.
func (w *world) excuseBehind(n *node, space string, first vclock.Dot) bool {
	place := opName{protocol.Feed{Space: space, Origin: first.Origin}, first.Seq}
	if len(w.thawed) == 0 && slices.ContainsFunc(w.ledger.at[place], n.disk.holds.has) {
		return false
	}
	w.excusedInRun[retryBehind.Name]++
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
	w.excusedInRun[slotLapsed.Name]++
	return true
}

// noteUnknown notes for excuseGrant that a core node is asked to which the network has brought no competing claim.
// The excuse is refused if the node's store shows such a claim all the same.
func (n *node) noteUnknown(ask protocol.ClaimAsk) {
	if !n.core.caughtUp() || n.disk.holds.hasRival(ask) {
		return
	}
	n.look(func(r session.Reader) error {
		t, err := session.ToolAt(r, ask.Space, ask.Session, ask.Key)
		if err == nil && (t.Claim == nil || t.Claim.ID == ask.Over) {
			n.w.executing.unknown[ask.By] = true
		}
		return err
	})
}

// hasRival reports whether a disk has a claim that competes with a question, and all ops that the claim follows.
func (c custody) hasRival(ask protocol.ClaimAsk) bool {
	var held vclock.Vector
	var rivals []*loggedOp
	for _, op := range slices.Concat(c.wrote, c.received) {
		if op.Space != ask.Space || op.Session != ask.Session {
			continue
		}
		held = held.With(op.Dot)
		if claim, ok := op.Body.(session.Claim); ok && claim.Key == ask.Key && (ask.Over == "" || claim.Over.String() == ask.Over) {
			rivals = append(rivals, op)
		}
	}
	return slices.ContainsFunc(rivals, func(op *loggedOp) bool { return held.Includes(op.Deps) })
}

// excuseRead withholds the answer to a read from the checkers, if the read has an excuse.
func (w *world) excuseRead(n *node, c *check.Call) {
	var why Excuse
	switch {
	case w.mixed(n):
		why = readInFork
	case w.remains(n, c):
		why = readOfRemains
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
