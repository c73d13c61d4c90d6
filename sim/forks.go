package sim

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/vclock"
)

// What a fork spoils until it is noticed, and nobody can help: two machines that
// do not know of each other write other content under the same numbers. What
// somebody else wrote after one of them is then shown above the other. What such
// a node shows is not judged, nor what its clients had seen when they wrote;
// that what they wrote survives is.

// mixed reports whether a node holds other content in a feed of its own than
// some other node does.
func (w *world) mixed(n *node) bool {
	if !slices.ContainsFunc(w.running, func(f *fault) bool {
		return f.Kind == Restore || f.Kind == Clone || f.Kind == LoseSynced
	}) {
		return false
	}
	for _, h := range w.ownHeads(n) {
		for _, o := range w.nodes {
			if o == n || o.gone {
				continue
			}
			if both := min(h.Seq, w.headSeq(o, h.Feed)); w.agreed(n, o, h.Feed) < both {
				return true
			}
		}
	}
	return false
}

// remains reports whether a read shows a session of which the node holds ops that
// were emptied, but not yet the erasure. A node that lost everything gets it back op
// by op, from nodes that know of the erasure and from others that do not. And a node
// whose ops reach the stream late may have emptied them before that. A known gap.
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
		seq = lengthOf(r, f)
		return nil
	})
	return seq
}

// waiting is how many ops of a space wait for others at a node, but for those
// that excuseBetween and excuseOrphans excuse.
func (w *world) waiting(n *node, space string, all int) int {
	for _, dot := range w.between[space] {
		n.look(func(r session.Reader) error {
			if rec, ok, err := session.RecordAt(r, space, dot); err != nil || !ok || rec.Slot > 0 || rec.Fold != nil {
				return err
			}
			all--
			return nil
		})
	}
	return all
}

// excuseOrphans excuses the ops that wait for what no node holds any more: their
// author is gone for good with the others, that it acknowledged itself and whose
// loss is judged by itself. What was acknowledged at level core is excused only if all
// that it waits for is: then the core lost everything, and so did who had it besides.
func (w *world) excuseOrphans() error {
	for _, space := range w.spaces() {
		var held vclock.Vector
		waiting := map[vclock.Dot]*session.Op{}
		for _, n := range w.healthy() {
			if !n.carries(space) {
				continue
			}
			err := n.inspect(func(r session.Reader) error {
				v, err := replica.Vector(r, space)
				if err != nil {
					return err
				}
				held = held.Merge(v)
				totals, err := replica.Count(r, space)
				if err != nil || totals.Waiting == 0 {
					return err
				}
				return w.eachOp(r, space, func(op *session.Op) {
					if rec, ok, err := session.RecordAt(r, space, op.Dot); err == nil && ok && rec.Slot == 0 {
						waiting[op.Dot] = op
					}
				})
			})
			if err != nil {
				return n.noticed(err) // and repaired, as after a look at the node's status
			}
		}
		w.excuseWaiting(space, held, waiting)
	}
	return nil
}

// excuseWaiting excuses the ops of a space that follow one beyond held, and
// those that follow them.
func (w *world) excuseWaiting(space string, held vclock.Vector, waiting map[vclock.Dot]*session.Op) {
	for before := -1; before != len(waiting); {
		before = len(waiting)
		for _, dot := range slices.SortedFunc(maps.Keys(waiting), vclock.Dot.Compare) {
			op := waiting[dot]
			orphan := !held.Includes(op.Deps) || slices.ContainsFunc(w.between[space], op.Deps.Covers)
			if !orphan || w.acknowledgedAtCore(op) && !w.lostBefore(op, held) {
				continue
			}
			delete(waiting, dot)
			w.facts["op_orphaned"]++
			w.noteBetween(space, dot)
			w.excuseOp(op)
		}
	}
}

// noteBetween notes an op that may wait for ever.
func (w *world) noteBetween(space string, dot vclock.Dot) {
	if !slices.Contains(w.between[space], dot) {
		w.between[space] = append(w.between[space], dot)
	}
}

// lostBefore reports whether all that an op follows beyond held went with the storage of nodes.
func (w *world) lostBefore(op *session.Op, held vclock.Vector) bool {
	missing := 0
	for origin, last := range op.Deps.All() {
		for seq := held.At(origin) + 1; seq <= last; seq++ {
			if !w.lost[opName{protocol.Feed{Space: op.Space, Origin: origin}, seq}] {
				return false
			}
			missing++
		}
	}
	return missing > 0
}

func (w *world) acknowledgedAtCore(op *session.Op) bool {
	return slices.ContainsFunc(callNames(op), func(name string) bool {
		id, ok := w.callOf[name]
		return ok && w.history.Calls[id].Core
	})
}

// excuseBetween excuses the ops that a node wrote under a newer origin before it
// made those behind a number of a feed again: they say that they follow numbers
// that have another content now. Others may have them already; what has not left
// the node must have been made again as well. With no new origin nothing was made
// again: the feed is gone with the node.
func (w *world) excuseBetween(n *node, f protocol.Feed, cut vclock.Seq, again vclock.Origin) {
	n.look(func(r session.Reader) error {
		return w.eachOp(r, f.Space, func(op *session.Op) {
			newer := own(n.name, op.Dot.Origin) && op.Dot.Origin != f.Origin && op.Dot.Origin != again
			if !newer || op.Deps.At(f.Origin) <= cut {
				return
			}
			if again != "" && n.half.stayed[op.Dot] { // nothing is excused: what was made of it counts
				w.noteBetween(f.Space, op.Dot)
				return
			}
			if again != "" && n.half.loop.Known(protocol.Feed{Space: f.Space, Origin: op.Dot.Origin}) < op.Dot.Seq {
				w.problem("what forked is made again as it was", n.lane, "%v follows op %d of %s, which was taken out behind %d",
					op.Dot, op.Deps.At(f.Origin), f.Origin, cut)
			}
			w.facts["op_in_between"]++
			w.noteBetween(f.Space, op.Dot)
			w.excuseOp(op)
		})
	})
}

// checkAgain is an oracle: what is taken out of feeds is made again, in its order,
// says what it said, and names each other by new numbers. Before is all that the
// node had written in the space. It notes from which calls they come.
func (w *world) checkAgain(n *node, tx session.Reader, before []session.Op, done drive.Reissued) {
	const promise = "what forked is made again as it was"
	for _, cut := range done.Cut[min(1, len(done.Cut)):] { // the first forked, the others depend on it
		if others := max(n.let[cut.Feed], n.half.loop.Known(cut.Feed)); others > cut.Seq {
			w.problem(promise, n.lane, "%s of %s is taken out behind %d, and others have it up to %d", cut.Origin, cut.Space, cut.Seq, others)
		}
	}
	n.half.stayed = n.stayed(before, done.Cut)
	left := slices.DeleteFunc(before, func(op session.Op) bool { return !isCut(done.Cut, op.Dot) && !n.half.stayed[op.Dot] })
	if int(done.Grown.Seq) != len(left) {
		w.problem(promise, n.lane, "%d ops of %s for %d", done.Grown.Seq, done.Grown.Origin, len(left))
		return
	}
	w.noteAgain(n, done.Grown)
	moved, last := map[vclock.Dot]vclock.Seq{}, map[vclock.Origin]vclock.Seq{}
	for _, op := range readable(tx, done.Grown.Feed) {
		i := slices.IndexFunc(left, func(old session.Op) bool {
			return op.Session == old.Session && op.ClientKey() == old.ClientKey() && op.Stamp == old.Stamp &&
				slices.Equal(valuesOf(&op), valuesOf(&old))
		})
		if i < 0 {
			w.problem(promise, n.lane, "%v is none of what was taken out", op.Dot)
			return
		}
		old := left[i]
		left = slices.Delete(left, i, i+1)
		moved[old.Dot] = op.Dot.Seq
		id := session.MessageID(&old)
		if got, want := aboutMessage(&op), aboutMessage(&old); session.MessageID(&op) != id || got != want || old.Dot.Seq < last[old.Dot.Origin] {
			w.problem(promise, n.lane, "%v, which was %v, is message %q about %q, want %q about %q, or behind op %d",
				op.Dot, old.Dot, session.MessageID(&op), got, id, want, last[old.Dot.Origin])
		}
		last[old.Dot.Origin] = old.Dot.Seq
		if id, ok := w.callOf[callNames(&old)[0]]; ok {
			w.callOf[callNames(&op)[0]] = id
			w.noteWritten(&op)
		}
		if id != "" && op.Key == "" { // whoever wrote it may never have been told its id
			w.history.Names = append(w.history.Names, check.Name{Value: valuesOf(&op)[0], ID: id})
		}
		w.checkCauses(n, done, moved, &old, &op)
	}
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
func (w *world) checkCauses(n *node, done drive.Reissued, moved map[vclock.Dot]vclock.Seq, was, is *session.Op) {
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
	if written != "" && written != n.origin {
		n.w.problem("a node writes under its stored origin", n.lane, "it writes as %s, and its origin is %s", written, n.origin)
	}
}

// checkOwnOrder is an oracle: nobody writes behind ops of its own feed that wait.
// Of one origin a session takes no earlier op after a later one.
func (n *node) checkOwnOrder(tx session.Reader, grown protocol.FeedHead, id string) {
	of, prefix := []byte(string(grown.Origin)+"\x00"), session.WaitsPrefix(grown.Space)
	if n.half.loop.MayHide(grown.Space) { // ops of other sessions may wait for the space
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
