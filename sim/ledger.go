package sim

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// Departed implements [ledger.Node].
func (n *node) Departed() bool { return n.gone }

// hashOf returns the hash by which the ledger knows the op of a record.
func hashOf(rec *session.Record) protocol.Hash {
	if rec.Hollow || rec.Outline != nil {
		return rec.Hash
	}
	return protocol.HashOp(rec.Bytes)
}

// hashAt returns the hash of the op that a store has under a dot. It is zero if the store has no readable op there, and the
// ledger knows no op with that hash.
func hashAt(r session.Reader, space string, dot vclock.Dot) protocol.Hash {
	rec, held, err := session.RecordAt(r, space, dot)
	if err != nil || !held || rec.Fold != nil {
		return protocol.Hash{}
	}
	return hashOf(&rec)
}

// writeAt returns the write of the op that a store has under a dot, or nil. The store decides only where a feed has forked.
func (w *world) writeAt(r session.Reader, space string, dot vclock.Dot) *ledger.Write {
	if ops := w.ledger.OpsAt(space, dot); len(ops) == 1 {
		return ops[0].Write
	}
	return w.ledger.WriteOf(hashAt(r, space, dot))
}

// noteTry is called in the transaction of a request, with its answer. The ops that the try has made enter the ledger when the
// disk has run the transaction.
func (d *disk) noteTry(tx session.Reader, a *writes.Answer) *ledger.Try {
	n := d.n
	try := n.w.ledger.BeginTry(n, n.starts, n.w.now)
	for i := range a.Ops {
		try.Answer = append(try.Answer, hashAt(tx, a.Ops[i].Space, a.Ops[i].Dot))
	}
	if a.Replayed || len(a.Ops) == 0 {
		return try
	}

	// An answer does not list all ops of its try: not a [session.Saw], for one. So the try has made all that the feed has
	// gained, back to the last op that the disk had committed before.
	d.noteMade(tx, try, a.Ops[0].Space, a.Ops[len(a.Ops)-1].Dot, a.Ops)
	return try
}

// noteRemade enters the ops that a give-up has committed in the place of lost ones. Otherwise the next try would count
// them as its own, with a later time.
func (d *disk) noteRemade(heads []protocol.FeedHead) {
	n := d.n
	err := n.inspect(func(r session.Reader) error {
		for _, head := range heads {
			if head.Origin == n.origin {
				d.noteMade(r, n.w.ledger.BeginTry(n, n.starts, n.w.now), head.Space, vclock.Dot{Origin: head.Origin, Seq: head.Head.Seq}, nil)
				d.noteWritten()
			}
		}
		return nil
	})
	d.tried = nil
	if err != nil {
		n.problem("no step fails", "read the ops of a give-up: %v", err)
	}
}

// noteMade sets d.tried to the ops of a feed that end at a dot, and that the disk had not committed before. answered are
// those that the try's answer lists.
func (d *disk) noteMade(tx session.Reader, try *ledger.Try, space string, dot vclock.Dot, answered []session.Op) {
	n := d.n
	d.tried = nil
	for ; dot.Seq > 0; dot.Seq-- {
		hash := hashAt(tx, space, dot)
		listed := slices.IndexFunc(answered, func(op session.Op) bool { return op.Dot == dot })
		if listed >= 0 && hash == (protocol.Hash{}) {
			n.problem("what is written can be read", "%v of %s is not in its own transaction", dot, space)
			continue
		}
		if listed >= 0 {
			d.tried = append(d.tried, try.Made(answered[listed], hash))
			continue
		}
		if slices.ContainsFunc(n.w.ledger.OpsAt(space, dot), d.holds.Has) {
			break
		}
		op, _, err := session.OutlineAt(tx, space, dot)
		if err != nil { // the record is older than this transaction: damaged, or folded
			break
		}
		d.tried = append(d.tried, try.Made(op, hash))
	}
	slices.Reverse(d.tried)
	for _, op := range d.tried {
		op.Write.Misled = n.misled(op.Made())
	}
}

// noteWritten enters the ops of the transaction that the disk has just run.
func (d *disk) noteWritten() {
	w := d.n.w
	for _, op := range d.tried {
		op = w.ledger.Commit(op)
		op.AtCore = op.AtCore || d.n.core != nil
		d.holds.Wrote = append(d.holds.Wrote, op)
		w.judged[noFork]++
		if w.ledger.UsedTwice(op.Space, op.Dot) && !w.thawed[op.Dot.Origin] {
			d.n.problem(noFork, "%v of %s is written a second time, by try %d", op.Dot, op.Space, op.Write.Try)
		}
	}
}

// noteReceived enters the ops of a frame that the node has confirmed.
func (d *disk) noteReceived(f *protocol.Frame) {
	entries := slices.Clip(f.Entries)
	for _, g := range f.Gaps {
		entries = append(entries, d.n.w.opsOfGap(g.Last, int(g.Ops))...)
	}
	for _, e := range entries {
		if op := d.n.w.ledger.Carried(e); op != nil {
			op.AtCore = op.AtCore || d.n.core != nil
			d.holds.Received = append(d.holds.Received, op)
			d.n.noteFreed(e, op.Write)
		}
	}
}

// remaining returns the ops that somebody must still be able to supply: those on the disks of the nodes that are in
// the cluster, and those in the streams. An op of a disputed branch counts only at its author, who stores it again.
func (w *world) remaining(disputed map[*ledger.Op]bool) map[*ledger.Op]bool {
	left := map[*ledger.Op]bool{}
	for _, n := range w.nodes {
		if n.gone {
			continue
		}
		for _, op := range n.disk.holds.Wrote {
			left[op] = true
		}
		for _, op := range n.disk.holds.Received {
			if !disputed[op] && n.sends(op.Feed()) {
				left[op] = true
			}
		}
	}
	if slices.ContainsFunc(w.running, func(f *fault) bool { return f.Kind == plan.StreamLoss && f.Cut }) {
		return left // a stream that was cut short may have grown again behind the backs of its readers
	}
	walked := map[protocol.Feed]bool{}
	for _, write := range w.ledger.Writes() {
		op := write.Ops[len(write.Ops)-1]
		if f := op.Feed(); !left[op] && !walked[f] && !w.thawed[f.Origin] { // the core refuses frames of a fork
			walked[f] = true
			for _, a := range w.areas {
				w.eachStreamed(a.streamOf(f.Space), f, func(op *ledger.Op) { left[op] = true })
			}
		}
	}
	return left
}

// eachStreamed visits the ops of a feed that every copy of its stream has, undamaged and without a gap before them.
func (w *world) eachStreamed(s *stream, f protocol.Feed, visit func(*ledger.Op)) {
	var through vclock.Seq
	for _, seq := range s.numbersOf(f) {
		var m *stored
		for _, c := range s.area.cores {
			if c.gone {
				continue
			}
			m = s.at(c, seq)
			if m == nil {
				break
			}
		}
		frames, _ := s.framesOf(m, f) // a damaged message has no frames
		for _, frame := range frames {
			if frame.From > through+1 {
				continue
			}
			through = max(through, frame.To())
			for _, e := range frame.Entries {
				if op := w.ledger.Carried(e); op != nil {
					visit(op)
				}
			}
		}
	}
}

// sends reports whether a node surely sends up what it holds of a feed when the core
// lacks it: the copy of a guest space that was released does not count.
func (n *node) sends(f protocol.Feed) bool {
	return n.configured(f.Space) && (n.core != nil || n.serves(f.Space)) || own(n.name, f.Origin)
}
