package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// ledger is the simulator's own account of every write: where it was made, and to which disks the network brought
// it. Only a fault of the plan takes something out of the account. If a node drops an op by mistake, the ledger still
// says that the node has the op, and so the loss is not excused. See excuse.go.
type ledger struct {
	writes []*loggedWrite // in the order in which they were made
	byName map[string]*loggedWrite
	byHash map[protocol.Hash]*loggedOp
	at     map[opName][]*loggedOp // more than one where a feed forked
	remote map[int]bool           // the calls that were answered at level remote
}

// loggedWrite is one op as its author meant it. It has several ops if it was stored again after a fork.
type loggedWrite struct {
	author *node // nil for an op that no node wrote
	at     time.Duration
	ops    []*loggedOp
	calls  []int   // that were answered with this write, or wait for that answer
	given  *Excuse // from a give-up, which is noted when it happens
}

// loggedOp is a write at one place of a feed.
type loggedOp struct {
	session.Op
	hash   protocol.Hash
	write  *loggedWrite
	by     process // zero for an op that was stored again
	atCore bool    // a core node has confirmed it at some time
}

// process names one run of a node.
type process struct {
	node *node
	boot int
}

// opName names the place of an op.
type opName struct {
	protocol.Feed
	seq vclock.Seq
}

func placeOf(op *session.Op) opName {
	return opName{protocol.Feed{Space: op.Space, Origin: op.Dot.Origin}, op.Dot.Seq}
}

// custody lists the ops that a disk has committed. It is copied, put back and destroyed with the disk.
type custody struct{ wrote, received []*loggedOp }

// copied returns a custody that does not change when c grows.
func (c custody) copied() custody { return custody{slices.Clip(c.wrote), slices.Clip(c.received)} }

func (c custody) has(op *loggedOp) bool {
	return slices.Contains(c.wrote, op) || slices.Contains(c.received, op)
}

func newLedger() ledger {
	return ledger{byName: map[string]*loggedWrite{}, byHash: map[protocol.Hash]*loggedOp{}, at: map[opName][]*loggedOp{}, remote: map[int]bool{}}
}

// writeName names a write by what stays the same when the write is stored again under another origin.
func writeName(op *session.Op) string {
	return fmt.Sprintf("%s/%s %s %v %q %q %T %q", op.Space, op.Session, op.Dot.Origin.Node(), op.Stamp, op.Actor, op.ClientKey(), op.Body, valuesOf(op))
}

// add enters an op as one of a write.
func (l *ledger) add(op *loggedOp, write *loggedWrite) {
	if len(write.ops) == 0 {
		l.writes = append(l.writes, write)
		l.byName[writeName(&op.Op)] = write
	}
	op.write, write.ops = write, append(write.ops, op)
	l.byHash[op.hash] = op
	l.at[placeOf(&op.Op)] = append(l.at[placeOf(&op.Op)], op)
}

// writeOf returns the write that an op belongs to, or nil. The op may have been emptied by an erasure.
func (l *ledger) writeOf(op *session.Op) *loggedWrite {
	if write := l.byName[writeName(op)]; write != nil {
		return write
	}
	for _, known := range l.at[placeOf(op)] {
		if known.Stamp == op.Stamp {
			return known.write
		}
	}
	return nil
}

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
		d.tried = append(d.tried, &loggedOp{Op: ops[i], hash: rec.Hash, by: process{d.n, d.n.starts}})
	}
}

// noteWritten enters the ops of the transaction that the disk has just run.
func (d *disk) noteWritten() {
	w := d.n.w
	for _, op := range d.tried {
		if known := w.ledger.byHash[op.hash]; known != nil { // two copies of a process wrote the same bytes
			op = known
		} else {
			w.ledger.add(op, &loggedWrite{author: d.n, at: w.now})
		}
		op.atCore = op.atCore || d.n.core != nil
		d.holds.wrote = append(d.holds.wrote, op)
		if len(w.ledger.at[placeOf(&op.Op)]) > 1 {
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
		if op := d.n.w.ledger.carried(e); op != nil {
			op.atCore = op.atCore || d.n.core != nil
			d.holds.received = append(d.holds.received, op)
			d.n.noteFreed(e, &op.Op)
		}
	}
}

// carried returns the op in an entry of a frame, or nil if the entry holds none. An op that was stored again after a
// fork enters the ledger here, when it is first seen on the network.
func (l *ledger) carried(e protocol.Entry) *loggedOp {
	if known := l.byHash[e.Hash]; known != nil {
		return known
	}
	decoded, err := session.DecodeOp(e.Bytes)
	if err != nil {
		return nil
	}
	op, write := &loggedOp{Op: decoded, hash: e.Hash}, l.byName[writeName(&decoded)]
	if write == nil {
		write = &loggedWrite{}
	}
	l.add(op, write)
	return op
}

// noteCall ties a client's call to the ops that it is answered with.
func (l *ledger) noteCall(id int, ops []session.Op) {
	for i := range ops {
		if write := l.writeOf(&ops[i]); write != nil {
			write.calls = append(write.calls, id)
		}
	}
}

// remaining returns the ops that somebody must still be able to supply: those on the disks of the nodes that are in
// the cluster, and those in the streams. An op of a disputed branch counts only at its author, who stores it again.
func (w *world) remaining(disputed map[*loggedOp]bool) map[*loggedOp]bool {
	left := map[*loggedOp]bool{}
	for _, n := range w.nodes {
		if n.gone {
			continue
		}
		for _, op := range n.disk.holds.wrote {
			left[op] = true
		}
		for _, op := range n.disk.holds.received {
			if !disputed[op] && n.sends(placeOf(&op.Op).Feed) {
				left[op] = true
			}
		}
	}
	if slices.ContainsFunc(w.running, func(f *fault) bool { return f.Kind == StreamLoss && f.Cut }) {
		return left // a stream that was cut short may have grown again behind the backs of its readers
	}
	walked := map[protocol.Feed]bool{}
	for _, write := range w.ledger.writes {
		op := write.ops[len(write.ops)-1]
		if f := placeOf(&op.Op).Feed; !left[op] && !walked[f] && !w.thawed[f.Origin] { // the core refuses frames of a fork
			walked[f] = true
			for _, a := range w.areas {
				w.eachStreamed(a.streamOf(f.Space), f, func(op *loggedOp) { left[op] = true })
			}
		}
	}
	return left
}

// eachStreamed visits the ops of a feed that every copy of its stream has, undamaged and without a gap before them.
func (w *world) eachStreamed(s *stream, f protocol.Feed, visit func(*loggedOp)) {
	var through vclock.Seq
	for _, seq := range s.numbersOf(f) {
		var m *stored
		for _, c := range s.area.cores {
			if c.gone {
				continue
			}
			if m = s.at(c, seq); m == nil {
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
				if op := w.ledger.carried(e); op != nil {
					visit(op)
				}
			}
		}
	}
}

// disputed returns the ops behind a fork of whose other branch a core node has confirmed an op.
func (l *ledger) disputed() map[*loggedOp]bool {
	forks := map[protocol.Feed]vclock.Seq{} // the first number that was used twice
	for place, ops := range l.at {
		if first, known := forks[place.Feed]; len(ops) > 1 && (!known || place.seq < first) {
			forks[place.Feed] = place.seq
		}
	}
	disputed := map[*loggedOp]bool{}
	for f, first := range forks {
		var behind []*loggedOp
		for seq := first; len(l.at[opName{f, seq}]) > 0; seq++ {
			behind = append(behind, l.at[opName{f, seq}]...)
		}
		atCore := map[process]bool{}
		for _, op := range behind {
			if op.atCore {
				atCore[op.by] = true
			}
		}
		for _, op := range behind {
			if len(atCore) > 1 || len(atCore) == 1 && !atCore[op.by] {
				disputed[op] = true
			}
		}
	}
	return disputed
}

// sends reports whether a node surely sends up what it holds of a feed when the core
// lacks it: the copy of a guest space that was released does not count.
func (n *node) sends(f protocol.Feed) bool {
	return n.configured(f.Space) && (n.core != nil || n.serves(f.Space)) || own(n.name, f.Origin)
}
