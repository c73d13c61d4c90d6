package sim

import (
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/vclock"
)

// This file applies the excuses of package ledger to the running world.

// excuse works out which writes are excused, and enters them in the history. Each call starts afresh.
func (w *world) excuse() {
	w.excused = maps.Clone(w.excusedInRun)
	disputed := w.ledger.Disputed()
	w.ledger.ExcuseWrites(w.plan, &w.history, w.remaining(disputed), disputed, w.excused)
	if len(w.thawed) > 0 {
		w.history.Renumbered = w.ledger.Renumbered()
	}
}

// anyDestroyed reports whether faults have left no copy of some write.
func (w *world) anyDestroyed() bool {
	left := w.remaining(w.ledger.Disputed())
	return slices.ContainsFunc(w.ledger.Writes(), func(l *ledger.Write) bool { return l.Latest(left) == nil })
}

// lostIn returns the writes to a session that were given up, or of which faults have left no copy.
func (w *world) lostIn(at topic) (lost []*ledger.Write) {
	left := w.remaining(w.ledger.Disputed())
	for _, write := range w.ledger.Writes() {
		if op := &write.Ops[0].Op; (topic{op.Space, op.Session}) == at && (write.Excuse != nil || write.Latest(left) == nil) {
			lost = append(lost, write)
		}
	}
	return lost
}

// excuseLost is called when a node gives up the op under a key. The op is excused only if the plan has damaged it.
func (w *world) excuseLost(key string) {
	if lost, damaged := w.damagedOps[key]; damaged {
		w.ledger.GiveUp(&w.history, lost)
	}
}

// excuseRetry reports whether a follower that got an op may get the op's retry as a new change, and counts that. The
// plan must have damaged the op, and its author must have given it up.
func (w *world) excuseRetry(space string, first vclock.Dot) bool {
	_, damaged := w.damagedOps[string(session.OpKey(space, first.Origin, first.Seq))]
	if !damaged || !w.gaveUp(space, first) {
		return false
	}
	w.excusedInRun[ledger.RetryOfGivenUp.Name]++
	return true
}

// excuseBehind reports whether a node may give a follower the retry of an op as a new change, and counts that. The
// network must not have brought the op to the node's disk, unless a memory snapshot may have taken the op's place.
func (w *world) excuseBehind(n *node, space string, first vclock.Dot) bool {
	if !w.thawed[first.Origin] && slices.ContainsFunc(w.ledger.OpsAt(space, first), n.disk.holds.Has) {
		return false
	}
	w.excusedInRun[ledger.RetryBehind.Name]++
	return true
}

// excuseGrant reports whether the core may grant an executor what it has granted to another, and counts that. The slot
// must have been lost between the grants, with the streams or after a disk. And the executor must have asked a core node
// that could not know.
func (w *world) excuseGrant(mine, other grant) bool {
	x := &w.executing
	if !x.unknown[mine.by] || x.lapses[other.by] == x.lapses[mine.by] {
		return false
	}
	w.facts["claim_after_its_slot"]++
	w.excusedInRun[ledger.SlotLapsed.Name]++
	return true
}

// excuseDecider reports whether a call may be granted twice although an edge made one grant without the core, and counts
// that. The edge must have lost what it had stored, or been revoked, or an operator must have handed its calls over. Cuts,
// crashes, a new home and changes of the grants are no excuse. New streams are one only for a grant of the core that a
// later owner has not got. The first of the grants is the later one.
func (w *world) excuseDecider(grants ...grant) bool {
	excused := func(g grant) bool {
		if taken, byCore := w.executing.slots[g.by]; byCore && !g.alone { // a new owner could not find this grant
			return taken.area.slotOf(taken.subject).lapses > w.executing.lapses[g.by] && g.at != grants[0].at && grants[0].alone
		}
		edge := w.byLane[g.at.name]
		unstated := !w.grants.certified && w.cores[0].lostTools() // the only core node may have lost the statement
		return g.alone && (edge.lostTools() || g.at != edge || edge.wasRevoked() || w.grants.handed[edge.name] || unstated)
	}
	if !slices.ContainsFunc(grants, excused) {
		return false
	}
	w.facts["claim_decider_forgotten"]++
	w.excusedInRun[ledger.SlotLapsed.Name]++
	return true
}

// lostTools reports whether a fault may have taken a part of the executors' session from the node's disk.
func (n *node) lostTools() bool {
	return n.fell != 0 || n.clone != nil || n.rottedIn(topic{"default", toolsName})
}

func (n *node) wasRevoked() bool {
	return n.w.grants.certified && (n.member.revoked || n.member.number > 1)
}

// mayHaveLostClaim reports whether the claim of a node may be missing at a core node for good, or again. holder may be nil.
func (w *world) mayHaveLostClaim(holder *node) bool {
	return holder != nil && (holder.lostTools() || holder.name != holder.lane || holder.wasRevoked()) ||
		slices.ContainsFunc(w.cores, (*node).lostTools)
}

// noteUnknown notes for excuseGrant that a core node is asked to which the network has brought no competing claim.
// The excuse is refused if the node's store shows such a claim all the same.
func (n *node) noteUnknown(ask protocol.ClaimAsk) {
	if !(arbiterHost{n: n}).Ready() || n.disk.holds.HasRival(ask) {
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
	if w.excuseFork(n, c) {
		w.facts[ledger.ReadInFork.Name]++
		c.Outcome, c.Seen = check.NoAnswer, nil
	} else if n.showsRemains(c) {
		w.facts["read_of_remains"]++
	}
}

// excuseFork reports whether a call is about a session with an op behind a fork that the node has not found, and counts that.
// The node may show what others wrote after one branch on top of the other branch. What it shows of that session is not
// judged, nor what its clients had seen when they wrote there. Their writes must survive all the same.
func (w *world) excuseFork(n *node, c *check.Call) bool {
	inSession := func(op *ledger.Op) bool { return c.Do == check.ReadAll || op.Session == c.Session }
	for _, fork := range w.forksAt(n) {
		for dot := (vclock.Dot{Origin: fork.Origin, Seq: fork.Seq}); fork.Space == c.Space; dot.Seq++ {
			ops := w.ledger.OpsAt(fork.Space, dot)
			if len(ops) == 0 {
				break
			}
			if slices.ContainsFunc(ops, inSession) {
				w.excusedInRun[ledger.ReadInFork.Name]++
				return true
			}
		}
	}
	return false
}

// forksAt returns the first numbers under which a memory snapshot has left a node with other ops of its own than some
// other node has.
func (w *world) forksAt(n *node) (forks []protocol.FeedSeq) {
	if len(w.thawed) == 0 {
		return nil
	}
	for _, h := range w.ownHeads(n) {
		for _, o := range w.nodes {
			if !w.thawed[h.Origin] || o == n || o.gone {
				continue
			}
			if same := w.agreed(n, o, h.Feed); same < min(h.Seq, w.headSeq(o, h.Feed)) {
				forks = append(forks, protocol.FeedSeq{Feed: h.Feed, Seq: same + 1})
			}
		}
	}
	return forks
}

// mixed reports whether a node has a fork that it has not found yet.
func (w *world) mixed(n *node) bool { return len(w.forksAt(n)) > 0 }

// reusesNumber reports whether a memory snapshot has given a number of a version to two ops; see [check.Call].Reused.
func (w *world) reusesNumber(space string, v vclock.Vector) bool {
	for origin, seq := range v.All() {
		if w.thawed[origin] && w.ledger.UsedTwice(space, vclock.Dot{Origin: origin, Seq: seq}) {
			return true
		}
	}
	return false
}

// showsRemains reports whether a read shows a session of which the node holds ops that an erasure has emptied. That is
// right only while those ops wait for their causes, so the checkers judge such a read like any other.
func (n *node) showsRemains(c *check.Call) (found bool) {
	if c.Seen.Gone == "" && n.w.erases[c.Space+"/"+c.Session] {
		n.eachOp(c.Space, func(op *session.Op, _ *session.Record) {
			found = found || op.Session == c.Session && session.ShowsErasure(op)
		})
	}
	return found
}
