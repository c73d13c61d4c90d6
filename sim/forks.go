package sim

import (
	"bytes"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/oracle"
	"github.com/causeway-sync/causeway/vclock"
)

// The oracles for forks, and for the way in which a node heals a fork.

const noFork = "no fork without a memory snapshot (I15)"

// checkForkFacts is an oracle: nodes report a fork only after a memory snapshot (I15).
func (w *world) checkForkFacts() {
	signs := []string{"equivocation", "fork_refused", "gave_way"}
	if w.facts["session_forgotten"] == 0 { // else an edge may be unable to compare its feed with the core's, and assume a fork
		signs = append(signs, "forked")
		if w.facts["op_lost"] == 0 { // a give-up without the op's hash stores the later ops again
			signs = append(signs, "ops_reissued")
		}
	}
	for _, fact := range signs {
		if w.facts[fact] > 0 && len(w.thawed) == 0 {
			w.problem(noFork, "", "%s was noticed %d times", fact, w.facts[fact])
		}
	}
}

// checkBetween is an oracle for a node that has stored the ops behind a number of a feed again. An op that the node
// wrote under a newer origin and that follows those ops must be stored again too, unless the core has it.
func (w *world) checkBetween(n *node, f protocol.Feed, cut vclock.Seq, again vclock.Origin) {
	n.look(func(r session.Reader) error {
		return w.eachOp(r, f.Space, func(op *session.Op) {
			newer := own(n.name, op.Dot.Origin) && op.Dot.Origin != f.Origin && op.Dot.Origin != again
			if again == "" || !newer || op.Deps.At(f.Origin) <= cut || n.half.stayed[op.Dot] || n.followsOtherBranch(op) {
				return
			}
			if n.half.loop.Known(protocol.Feed{Space: f.Space, Origin: op.Dot.Origin}) < op.Dot.Seq {
				w.problem("what forked is made again as it was", n.lane, "%v follows op %d of %s, which was taken out behind %d",
					op.Dot, op.Deps.At(f.Origin), f.Origin, cut)
			}
		})
	})
}

// ownHeads lists the feeds that a node wrote, as its disk has them.
func (w *world) ownHeads(n *node) (list []protocol.FeedHead) {
	n.look(func(r session.Reader) error {
		spaces, err := replica.Spaces(r)
		if err != nil {
			return err
		}
		for _, space := range spaces {
			heads, err := replica.Heads(r, space)
			if err != nil {
				return err
			}
			for _, h := range heads {
				if own(n.name, h.Origin) {
					list = append(list, h)
				}
			}
		}
		return nil
	})
	return list
}

// headSeq is how many ops of a feed a node's disk holds.
func (w *world) headSeq(n *node, f protocol.Feed) (seq vclock.Seq) {
	n.look(func(r session.Reader) error {
		seq = oracle.LengthOf(r, f)
		return nil
	})
	return seq
}

// checkAgain is an oracle: what is taken out of feeds is made again, in its order,
// says what it said, and names each other by new numbers. Before is all that the
// node had written in the space, and written has the write of each of those ops. The new ops enter the ledger as ops of those writes.
func (w *world) checkAgain(n *node, tx session.Reader, before []session.Op, written map[vclock.Dot]*ledger.Write, done origins.Reissued) {
	const promise = "what forked is made again as it was"
	w.judged[promise]++
	for _, cut := range done.Cut[min(1, len(done.Cut)):] { // the first forked, the others depend on it
		if others := max(n.let[cut.Feed], n.half.loop.Known(cut.Feed)); others > cut.Seq {
			w.problem(promise, n.lane, "%s of %s is taken out behind %d, and others have it up to %d", cut.Origin, cut.Space, cut.Seq, others)
		}
	}
	n.half.stayed = n.stayed(slices.DeleteFunc(slices.Clone(before), func(op session.Op) bool { return n.followsOtherBranch(&op) }), done.Cut)
	left := slices.DeleteFunc(before, func(op session.Op) bool { return !isCut(done.Cut, op.Dot) && !n.half.stayed[op.Dot] })
	if int(done.Grown.Seq) != len(left) {
		w.problem(promise, n.lane, "%d ops of %s for %d", done.Grown.Seq, done.Grown.Origin, len(left))
		return
	}
	w.noteAgain(n, done.Grown)
	n.disk.tried = nil // the transaction may run more than once
	moved, last := map[vclock.Dot]vclock.Seq{}, map[vclock.Origin]vclock.Seq{}
	for _, op := range readable(tx, done.Grown.Feed) {
		i := slices.IndexFunc(left, func(old session.Op) bool {
			return op.Session == old.Session && op.ClientKey() == old.ClientKey() && op.Stamp == old.Stamp &&
				slices.Equal(ledger.ValuesOf(&op), ledger.ValuesOf(&old))
		})
		if i < 0 {
			w.problem(promise, n.lane, "%v is none of what was taken out", op.Dot)
			return
		}
		old := left[i]
		left = slices.Delete(left, i, i+1)
		moved[old.Dot] = op.Dot.Seq
		if write := written[old.Dot]; write != nil {
			n.disk.tried = append(n.disk.tried, write.StoredAgain(op, hashAt(tx, op.Space, op.Dot), n, n.starts))
		}
		id := session.MessageID(&old)
		if got, want := ledger.TargetMessage(&op), ledger.TargetMessage(&old); session.MessageID(&op) != id || got != want || old.Dot.Seq < last[old.Dot.Origin] {
			w.problem(promise, n.lane, "%v, which was %v, is message %q about %q, want %q about %q, or behind op %d",
				op.Dot, old.Dot, session.MessageID(&op), got, id, want, last[old.Dot.Origin])
		}
		last[old.Dot.Origin] = old.Dot.Seq
		if id != "" && op.Key == "" { // whoever wrote it may never have been told its id
			w.history.Names = append(w.history.Names, check.Name{Value: ledger.ValuesOf(&op)[0], ID: id})
		}
		w.checkCauses(n, done, moved, &old, &op)
	}
}

// followsOtherBranch reports whether an op follows more ops of the forked feed than the node's branch had.
func (n *node) followsOtherBranch(op *session.Op) bool {
	return op.Deps.At(n.half.branch.Origin) > n.half.branch.Seq
}

// isCut reports whether an op is behind one of the cuts.
func isCut(cuts []protocol.FeedHead, d vclock.Dot) bool {
	return slices.ContainsFunc(cuts, func(cut protocol.FeedHead) bool { return cut.Origin == d.Origin && cut.Seq < d.Seq })
}

// stayed gives the ops that have to be made again although they keep their place: they depend on what moves,
// no core is known to hold them, and a neighbour may hold more of their feed than the core.
func (n *node) stayed(ops []session.Op, cuts []protocol.FeedHead) map[vclock.Dot]bool {
	stayed := map[vclock.Dot]bool{}
	for before := -1; before != len(stayed); {
		before = len(stayed)
		for _, op := range ops {
			f := protocol.Feed{Space: op.Space, Origin: op.Dot.Origin}
			if known := n.half.loop.Known(f); op.Dot.Seq <= known || n.rep.Given[f] <= known || isCut(cuts, op.Dot) {
				continue
			}
			for o, seq := range op.Deps.All() {
				if d := (vclock.Dot{Origin: o, Seq: seq}); stayed[d] || isCut(cuts, d) {
					stayed[op.Dot] = true
				}
			}
		}
	}
	return stayed
}

// noteAgain notes which ops were made again, if the clock of their machine, or of one
// that it is a copy of, was ever put back: they kept stamps from before.
func (w *world) noteAgain(n *node, grown protocol.FeedHead) {
	if !slices.ContainsFunc(w.history.Anchors, func(r check.Reset) bool {
		name, _, _ := strings.Cut(r.Node, "+")
		return name == n.name
	}) {
		return
	}
	if w.history.Again == nil {
		w.history.Again = make(map[string]uint64)
	}
	w.history.Again[grown.Space+"/"+string(grown.Origin)] = uint64(grown.Seq)
}

// checkCauses is an oracle: an op that is made again follows nothing of what was
// taken out but what was made of it.
func (w *world) checkCauses(n *node, done origins.Reissued, moved map[vclock.Dot]vclock.Seq, was, is *session.Op) {
	var want vclock.Seq
	for o, seen := range was.Deps.All() {
		want = max(want, moved[vclock.Dot{Origin: o, Seq: seen}])
		if d := (vclock.Dot{Origin: o, Seq: is.Deps.At(o)}); n.half.stayed[d] {
			w.problem("what forked is made again as it was", n.lane, "%v, which was %v, follows %v, which may wait for ever", is.Dot, was.Dot, d)
		}
	}
	for _, cut := range done.Cut {
		if old := is.Deps.At(cut.Origin); old > cut.Seq {
			w.problem("what forked is made again as it was", n.lane, "%v, which was %v, follows %d of %s, of which %d are left",
				is.Dot, was.Dot, old, cut.Origin, cut.Seq)
		}
	}
	if again := is.Deps.At(is.Dot.Origin); again != want {
		w.problem("what forked is made again as it was", n.lane, "%v, which was %v, follows %d of %s, want %d",
			is.Dot, was.Dot, again, is.Dot.Origin, want)
	}
}

// checkLeft is an oracle: when a node leaves an origin because the core has more
// of its feed, the feed keeps nothing that was written since it learned that:
// such ops have numbers that the core's ops have.
func (n *node) checkLeft(tx session.Reader) {
	at := n.half.behind
	if at == nil {
		return
	}
	if h, err := replica.HeadOf(tx, at.Feed); err == nil && h.Seq > at.Seq {
		n.w.problem("what forked is made again as it was", n.lane, "%s of %s is left at %d, though the core has other ops from %d on",
			at.Origin, at.Space, h.Seq, at.Seq+1)
	}
}

// checkOrigin is an oracle: a node writes under the origin that it has stored and told its machine of.
func (n *node) checkOrigin(written vclock.Origin) {
	n.w.judged["a node writes under its stored origin"]++
	if written != "" && written != n.origin {
		n.w.problem("a node writes under its stored origin", n.lane, "it writes as %s, and its origin is %s", written, n.origin)
	}
}

// checkOwnOrder is an oracle: nobody writes behind ops of its own feed that wait.
// Of one origin a session takes no earlier op after a later one.
func (n *node) checkOwnOrder(tx session.Reader, grown protocol.FeedHead, id string) {
	n.w.judged["nobody writes behind what waits"]++
	of, prefix := []byte(string(grown.Origin)+"\x00"), session.WaitsPrefix(grown.Space)
	if n.half.loop.Availability.MayHide(grown.Space) { // ops of other sessions may wait for the space
		prefix = session.WaitPrefix(grown.Space, id)
	}
	for e, err := range tx.Scan(prefix, nil, false) {
		if err != nil {
			return
		}
		if bytes.Contains(e.Key, of) {
			n.w.problem("nobody writes behind what waits", n.lane, "op %d of %s is written, and %q waits", grown.Seq, grown.Origin, e.Key)
			return
		}
	}
}

// ownOps gives all ops of a space that the node wrote, as far as they can be read.
func (n *node) ownOps(r session.Reader, space string) (list []session.Op) {
	heads, err := replica.Heads(r, space)
	if err != nil {
		n.w.facts["excuse_unreadable"]++
	}
	for _, h := range heads {
		if own(n.name, h.Origin) {
			list = append(list, readable(r, h.Feed)...)
		}
	}
	for i := range list {
		if err := session.Widen(r, &list[i]); err != nil {
			n.w.facts["excuse_unreadable"]++
		}
	}
	return list
}

// readable gives the ops of a feed up to the first that cannot be read.
func readable(r session.Reader, f protocol.Feed) (list []session.Op) {
	for seq := vclock.Seq(1); ; seq++ {
		rec, ok, err := session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq})
		if err != nil || !ok {
			return list
		}
		if rec.Fold != nil {
			seq = rec.Fold.Last
			continue
		}
		op, err := session.DecodeOp(rec.Bytes)
		if err != nil {
			return list
		}
		list = append(list, op)
	}
}
