package sim

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// Departed implements [ledger.Node].
func (n *node) Departed() bool { return n.gone }

// noteTried is called in the transaction that writes ops. They enter the ledger when the disk has run it.
func (d *disk) noteTried(tx session.Reader, ops []session.Op) {
	d.tried = nil
	for i := range ops {
		rec, ok, err := session.RecordAt(tx, ops[i].Space, ops[i].Dot)
		if err != nil || !ok {
			d.n.w.problem("what is written can be read", d.n.lane, "%v of %s is not in its own transaction: %v", ops[i].Dot, ops[i].Space, err)
			continue
		}
		if !rec.Hollow {
			rec.Hash = protocol.HashOp(rec.Bytes)
		}
		d.tried = append(d.tried, ledger.NewOp(ops[i], rec.Hash, d.n, d.n.starts))
	}
}

// noteWritten enters the ops of the transaction that the disk has just run.
func (d *disk) noteWritten() {
	w := d.n.w
	for _, op := range d.tried {
		op = w.ledger.Commit(op, w.now)
		op.AtCore = op.AtCore || d.n.core != nil
		w.ledger.NoteOpsAhead(op, d.holds)
		d.holds.Wrote = append(d.holds.Wrote, op)
		w.judged["no fork without a memory snapshot (I15)"]++
		if len(w.ledger.OpsAt(op.Space, op.Dot)) > 1 {
			w.checkMayFork(d.n.lane, fmt.Sprintf("%v of %s is written a second time", op.Dot, op.Space))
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
