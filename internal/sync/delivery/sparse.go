package delivery

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// windowBytes bounds the ops that a core node reads for one sparse delivery.
const windowBytes = 4 << 20

// ForHistory is [Reads.Missing] for an edge that leaves the messages of sessions at the core which were last written to
// before a time. It returns sparse frames if the edge takes them and they save anything, and else what [Outlined] gives.
// node is the name of this core node.
func (k *Reads) ForHistory(r session.Reader, node string, m protocol.ReadMissing, before uint64) (Missed, error) {
	got, err := k.Missing(r, m)
	if err != nil {
		return got, err
	}
	if m.Sparse && got.Damage == nil {
		w := window{r: r, node: node, asked: m, before: before, idle: map[string]bool{}, reached: m.After}
		sparse, err := w.choose(got, &k.arrivals)
		if got.Damage, err = storeread.SplitDamage(err); err != nil {
			return got, fmt.Errorf("leave out old messages of %s: %w", m.Space, err)
		}
		if got.Damage == nil && slices.ContainsFunc(sparse.Frames, (*protocol.Frame).Sparse) {
			return sparse, nil
		}
	}
	return Outlined(r, node, got, before)
}

// window is the next ops that an edge lacks of a space, in the order of their arrival here. A stub lies within one frame,
// so a longer window leaves out more.
type window struct {
	r      session.Reader
	node   string
	asked  protocol.ReadMissing
	before uint64
	idle   map[string]bool // by session

	ops     []*windowOp
	bytes   int
	reached vclock.Vector
	more    bool
}

// windowOp is an op of a window, or a fold.
type windowOp struct {
	session.Op // of a fold, and of an op that cannot be decoded, only the last Dot
	entry      protocol.Entry
	replaced   []protocol.ReplacedLabel
	prev, last protocol.Chain
	fold       *protocol.Frame
	old        bool // the edge may leave it out if it is a message
}

// choose doubles or halves the window until its frames just fit into a delivery. first is the usual read.
func (w *window) choose(first Missed, arrivals *replica.Arrivals) (best Missed, err error) {
	w.more = first.Read.More
	if err := w.add(first.Frames); err != nil || !slices.ContainsFunc(w.ops, (*windowOp).oldMessage) {
		return best, err
	}
	for size, halved := protocol.MaxDeliverOps, false; size > 1; {
		if left := (replica.Budget{Ops: size - len(w.ops), Bytes: windowBytes - w.bytes}); w.more && left.Ops > 0 && left.Bytes > 0 {
			var frames []*protocol.Frame
			if frames, _, w.more, err = arrivals.Missing(w.r, w.asked.Space, w.reached, left); err == nil {
				err = w.add(frames)
			}
			if err != nil {
				return best, err
			}
		}
		n := min(size, len(w.ops))
		got, err := w.delivery(n)
		switch fits := w.fits(got, 1); {
		case err != nil || !fits && best.Frames != nil:
			return best, err
		case !fits:
			size, halved = n/2, true
		case halved || n < size || size >= protocol.MaxSparseOps || !w.fits(got, 2):
			return got, nil
		default:
			best, size = got, 2*size
		}
	}
	return best, nil
}

func (o *windowOp) oldMessage() bool {
	_, isPut := o.Body.(session.Put)
	return isPut && o.old
}

// fits reports whether a delivery would be within its bounds if it were so many times as large.
func (w *window) fits(got Missed, times int) bool {
	ops := 0
	for _, f := range got.Frames {
		ops += max(len(f.Entries), 1)
		if times*len(f.Entries) > protocol.MaxFrameOps || times*len(f.Replaced) > protocol.MaxReplaced {
			return false
		}
	}
	return times*ops <= w.asked.MaxOps && times*got.Read.Bytes <= min(w.asked.MaxBytes, protocol.FrameBytesBudget) &&
		times*len(got.Frames) <= cmp.Or(w.asked.MaxFrames, protocol.MaxDeliverFrames)
}

// add appends frames to the window.
func (w *window) add(frames []*protocol.Frame) (err error) {
	for _, f := range frames {
		safe, chain := f.To(), f.Prev
		if f.Origin.Node() == w.node { // see Outlined
			if safe, err = replica.ReleasedOf(w.r, f.Feed); err != nil {
				return err
			}
		}
		w.reached = w.reached.With(vclock.Dot{Origin: f.Origin, Seq: f.To()})
		if f.Folded > 0 {
			w.ops = append(w.ops, &windowOp{Dot: vclock.Dot{Origin: f.Origin, Seq: f.To()}, fold: f})
		}
		for i, e := range f.Entries {
			o := &windowOp{entry: e, prev: chain, last: chain.Next(e.Hash)}
			if op, malformed := session.DecodeOp(e.Bytes); malformed == nil { // else the edge judges it
				if err := w.noteSession(&op); err != nil {
					return err
				}
				o.Op, o.old = op, w.idle[op.Session] && op.Dot.Seq <= safe
			}
			o.Dot = vclock.Dot{Origin: f.Origin, Seq: f.From + vclock.Seq(i)}
			o.replaced = f.ReplacedIn(o.Dot.Seq, o.Dot.Seq+1)
			w.ops, w.bytes, chain = append(w.ops, o), w.bytes+len(e.Bytes), o.last
		}
	}
	return nil
}

// noteSession finds out whether the session of an op can get stubs. It cannot once an op will have to wait at the edge.
func (w *window) noteSession(op *session.Op) (err error) {
	idle, known := w.idle[op.Session]
	if !known && !sweep.StaysWhole(op.Session) {
		idle, err = retention.IdleSince(w.r, op.Space, op.Session, w.before)
	}
	w.idle[op.Session] = idle && w.reached.Includes(op.Deps)
	return err
}

// delivery makes frames of the first n ops.
func (w *window) delivery(n int) (Missed, error) {
	got := Missed{Read: protocol.Read{Attachment: w.asked.Attachment, Space: w.asked.Space, More: w.more || n < len(w.ops)}}
	var ends []vclock.Dot
	for _, ops := range byFeed(w.ops[:n]) {
		f, err := w.frame(ops)
		if err != nil {
			return got, err
		}
		got.Frames, ends = append(got.Frames, f), append(ends, ops[len(ops)-1].Dot)
	}
	got.Read.Frames, got.Read.Reached = len(got.Frames), w.asked.After.Merge(vclock.Of(ends...))
	got, err := Outlined(w.r, w.node, got, w.before)
	for _, f := range got.Frames {
		got.Read.Bytes += gapBytes * len(f.Gaps)
		for _, s := range f.Stubs {
			got.Read.Bytes += len(s.Bytes)
		}
	}
	return got, err
}

// gapBytes is about what a gap takes on the wire.
const gapBytes = 50

// byFeed groups ops into stretches of their feeds. Ops of different sessions may change places, so that the stretches are
// long although several nodes wrote in turns. The ops of one session stay in order. Nothing moves before a fold, and
// checkpoints and requests to erase, which are about other sessions, stay behind all earlier ops.
func byFeed(ops []*windowOp) (stretches [][]*windowOp) {
	ofFeed, ofSession := map[vclock.Origin]int{}, map[string]int{} // the latest stretch
	for _, o := range ops {
		barrier := o.fold != nil || o.Session == session.CheckpointSession || o.Session == session.ErasureSession
		at, open := ofFeed[o.Dot.Origin]
		if !open || barrier || at < ofSession[o.Session] {
			at, stretches = len(stretches), append(stretches, nil)
		}
		stretches[at], ofFeed[o.Dot.Origin], ofSession[o.Session] = append(stretches[at], o), at, at
		if barrier {
			clear(ofFeed)
		}
	}
	return stretches
}

// frame makes the frame of a stretch, without the messages that can be in stubs.
func (w *window) frame(ops []*windowOp) (*protocol.Frame, error) {
	first := ops[0]
	if first.fold != nil {
		return first.fold, nil
	}
	f := &protocol.Frame{Space: w.asked.Space, Origin: first.Dot.Origin, From: first.Dot.Seq,
		Prev: first.prev, Last: ops[len(ops)-1].last}
	old := map[string][]*session.Op{}
	for _, o := range ops {
		f.Replaced = append(f.Replaced, o.replaced...)
		if o.old {
			old[o.Session] = append(old[o.Session], &o.Op)
		}
	}
	left := make([]bool, len(ops))
	for _, id := range slices.Sorted(maps.Keys(old)) {
		stubs, err := retention.Stubs(w.r, old[id])
		if err != nil {
			return nil, err
		}
		for _, s := range stubs {
			f.Stubs = append(f.Stubs, protocol.FrameStub{Bytes: s.AppendBinary(nil)})
			for _, dot := range s.Dots() {
				left[dot.Seq-f.From] = true
			}
		}
	}
	var gap *protocol.FrameGap
	for i, o := range ops {
		if !left[i] {
			f.Entries, gap = append(f.Entries, o.entry), nil
			continue
		}
		size := uint64(len(o.entry.Bytes))
		if gap == nil || gap.Ops == session.MaxGapOps || gap.Bytes+size > session.MaxGapBytes {
			f.Gaps = append(f.Gaps, protocol.FrameGap{From: o.Dot.Seq})
			gap = &f.Gaps[len(f.Gaps)-1]
		}
		gap.Ops, gap.Bytes, gap.Last = gap.Ops+1, gap.Bytes+size, o.last
		f.Folded++
	}
	return f, nil
}
