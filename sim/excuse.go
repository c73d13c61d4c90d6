package sim

import (
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// To excuse a value, an op or a call is to allow its loss: a fault destroyed all that held it.

// excuseStream excuses what a stream alone holds that is about to be deleted:
// its author has lost it, and no core node has read it yet.
func (w *world) excuseStream(s *stream) { w.excuseMessages(s.messages()) }

// excuseDropped excuses those of some messages that no copy of their stream has any more.
func (w *world) excuseDropped(s *stream, list []*stored) {
	if len(list) == 0 {
		return
	}
	left := map[*stored]bool{nil: true}
	for _, m := range s.messages() {
		left[m] = true
	}
	w.excuseMessages(slices.DeleteFunc(list, func(m *stored) bool { return left[m] }))
}

// excuseMessages excuses what no disk holds of messages that are gone from all copies of their stream.
func (w *world) excuseMessages(gone []*stored) {
	for _, m := range gone {
		for _, f := range m.frames() {
			w.excuseFrame(f)
		}
	}
}

// messages gives what any copy of a stream has.
func (s *stream) messages() (list []*stored) {
	looked := map[*stored]bool{}
	for _, c := range s.w.cores {
		for _, m := range s.copies[c].log {
			if m != nil && !looked[m] {
				looked[m] = true
				list = append(list, m)
			}
		}
	}
	return list
}

// excuseFrame excuses the ops of a frame that no disk holds.
func (w *world) excuseFrame(f *protocol.Frame) {
	for i, e := range f.Entries {
		seq := f.From + vclock.Seq(i)
		want, ok := f.ChainAt(seq)
		held := slices.ContainsFunc(w.nodes, func(n *node) bool {
			got, has := w.chain(n, f.Feed, seq)
			return !n.gone && n.sends(f.Feed) && has && !got.Differs(want)
		})
		if !ok || held {
			continue
		}
		if op, err := session.DecodeOp(e.Bytes); err == nil {
			w.excuseOp(&op)
		}
	}
}

// excuse notes the values that are gone with a node's storage, or with what it
// holds more than kept: those that no other disk and no stream holds.
func (w *world) excuse(n *node, kept *memstore.Mem) {
	view := func(m *memstore.Mem, fn func(session.Reader) error) {
		if m == nil {
			return
		}
		if err := m.View(fn); err != nil {
			w.facts["excuse_unreadable"]++
		}
	}
	view(n.disk.mem, func(r session.Reader) error {
		for _, space := range w.spaces() { // not those of the store, whose records may be damaged
			for _, h := range w.headsOf(n, r, space) {
				safe := min(w.heldElsewhere(n, h.Feed), w.undisputed(n, h.Feed))
				view(kept, func(k session.Reader) error {
					had, err := replica.HeadOf(k, h.Feed)
					safe = max(safe, w.alike(n.disk.mem, kept, h.Feed, min(h.Seq, had.Seq)))
					return err
				})
				w.excuseOps(r, h.Feed, safe, h.Seq)
				if own(n.name, h.Origin) && safe < h.Seq { // what it wrote since under another origin may wait for ever
					w.excuseBetween(n, h.Feed, safe, "")
				}
				w.excuseRotten(n, h.Feed, h.Seq)
			}
		}
		return nil
	})
}

// headsOf gives the feeds of a space that a node holds, with their numbers. Where
// a head is damaged, the feeds are those that anybody knows.
func (w *world) headsOf(n *node, r session.Reader, space string) []protocol.FeedHead {
	heads, err := replica.Heads(r, space)
	if err == nil {
		return heads
	}
	w.facts["excuse_unreadable"]++
	origins := []vclock.Origin{n.origin}
	for _, o := range w.nodes {
		list, err := w.headsAt(o, space)
		if err != nil {
			w.facts["excuse_unreadable"]++
		}
		for _, h := range list {
			origins = append(origins, h.Origin)
		}
	}
	slices.Sort(origins)
	heads = nil
	for _, o := range slices.Compact(origins) {
		f := protocol.Feed{Space: space, Origin: o}
		heads = append(heads, protocol.FeedHead{Feed: f, Head: protocol.Head{Seq: lengthOf(r, f)}})
	}
	return heads
}

// lengthOf is how many ops of a feed a storage holds. If the feed's head is damaged, they are counted.
func lengthOf(r session.Reader, f protocol.Feed) (seq vclock.Seq) {
	if h, err := replica.HeadOf(r, f); err == nil {
		return h.Seq
	}
	for {
		if _, ok, err := session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq + 1}); err == nil && !ok {
			return seq
		}
		seq++
	}
}

func (w *world) headsAt(n *node, space string) (heads []protocol.FeedHead, err error) {
	err = n.inspect(func(r session.Reader) error {
		heads, err = replica.Heads(r, space)
		return err
	})
	return heads, err
}

// heldElsewhere is how far any other disk, or a stream, holds a feed with the
// content that n holds: two copies of a node may have written on in two ways.
func (w *world) heldElsewhere(n *node, f protocol.Feed) vclock.Seq {
	var most vclock.Seq
	for _, o := range w.nodes {
		if o != n && !o.gone && o.sends(f) {
			most = max(most, w.agreed(n, o, f))
		}
	}
	return w.heldByStream(n, f, most)
}

// undisputed is up to where no core node holds other content of a feed than n. Behind it one of them gives
// way to the others, and only the author could write again what that one drops.
func (w *world) undisputed(n *node, f protocol.Feed) vclock.Seq {
	most := w.headSeq(n, f)
	for _, c := range w.cores {
		if at := w.agreed(n, c, f); c != n && !c.gone && w.headSeq(c, f) > at {
			most = min(most, at)
		}
	}
	return most
}

// sends reports whether a node surely sends up what it holds of a feed when the core
// lacks it: the copy of a guest space that was released does not count.
func (n *node) sends(f protocol.Feed) bool { return n.configured(f.Space) || own(n.name, f.Origin) }

// heldByStream is how far a feed goes on from most by what the stream holds and some
// core node has still to read: one that was cut short and grew again is not read where
// all have been before. What follows a gap is no help, because readers drop it.
func (w *world) heldByStream(n *node, f protocol.Feed, most vclock.Seq) vclock.Seq {
	s := w.bus.streams[protocol.Partition(f.Space, partitions)]
	for _, reader := range w.cores {
		if reader.gone {
			continue
		}
		takes := most
		if reader != n {
			if takes = w.agreed(n, reader, f); w.headSeq(reader, f) > takes {
				continue // it holds other content there, and refuses the frame
			}
		}
		for _, seq := range s.numbersOf(f) {
			if seq <= reader.consumed[s.id] {
				continue
			}
			for _, frame := range w.framesAt(s, f, seq) {
				if ours, ok := w.chain(n, f, frame.To()); frame.From <= takes+1 && ok && !ours.Differs(frame.Last) {
					takes = max(takes, frame.To())
				}
			}
		}
		most = max(most, takes)
	}
	return most
}

// framesAt gives the frames of a feed that some copy of a stream has under a number.
func (w *world) framesAt(s *stream, f protocol.Feed, seq uint64) []*protocol.Frame {
	for _, c := range w.cores {
		frames, damaged := s.framesOf(s.at(c, seq), f)
		if len(frames) > 0 {
			return frames
		}
		if damaged {
			w.facts["excuse_unreadable"]++
		}
	}
	return nil
}

// excuseOps excuses the values of the ops of a feed in (after, through].
func (w *world) excuseOps(r session.Reader, f protocol.Feed, after, through vclock.Seq) {
	for seq := after + 1; seq <= through; seq++ {
		w.lost[opName{f, seq}] = true
		rec, ok, err := session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq})
		if err != nil || !ok {
			w.excuseDamaged(f, seq)
			continue
		}
		if rec.Fold != nil {
			w.excuseFolded(f, seq, min(rec.Fold.Last, through))
			seq = rec.Fold.Last
			continue
		}
		op, err := session.DecodeOp(rec.Bytes)
		if err != nil {
			continue
		}
		w.excuseOp(&op)
	}
}

// opName names an op by its place, which two clones may have written.
type opName struct {
	protocol.Feed
	seq vclock.Seq
}

// noteWritten remembers an op that may be folded later.
func (w *world) noteWritten(op *session.Op) {
	if w.plan.Retention > 0 {
		name := opName{protocol.Feed{Space: op.Space, Origin: op.Dot.Origin}, op.Dot.Seq}
		w.written[name] = append(w.written[name], op)
	}
}

// excuseFolded excuses ops that were forgotten, and what forgot them lost.
func (w *world) excuseFolded(f protocol.Feed, from, to vclock.Seq) {
	for seq := from; seq <= to; seq++ {
		for _, op := range w.written[opName{f, seq}] {
			w.excuseOp(op)
		}
	}
}

// excuseRotten excuses the ops of a feed up to a number that other disks hold
// with damaged records only. Where nobody can repair them any more the damage is undone: it is
// of the kind that is not played, see mendable.
func (w *world) excuseRotten(n *node, f protocol.Feed, through vclock.Seq) {
	if !slices.ContainsFunc(w.nodes, func(o *node) bool { return o.rotten }) {
		return
	}
	for seq := vclock.Seq(1); seq <= through; seq++ {
		if w.readElsewhere(n, f, seq) {
			continue
		}
		key := session.OpKey(f.Space, f.Origin, seq)
		for _, o := range w.nodes {
			if o != n {
				o.disk.mem.Mend(key)
			}
		}
		if !w.readElsewhere(n, f, seq) {
			w.excuseDamaged(f, seq)
		}
	}
}

func (w *world) excuseDamaged(f protocol.Feed, seq vclock.Seq) {
	if op := w.damagedOps[string(session.OpKey(f.Space, f.Origin, seq))]; op != nil {
		w.excuseOp(op)
	}
}

// readElsewhere reports whether another disk that holds an op can read it; true
// if none holds it: then a stream does.
func (w *world) readElsewhere(n *node, f protocol.Feed, seq vclock.Seq) bool {
	holds := false
	for _, o := range w.nodes {
		if o == n || o.gone {
			continue
		}
		err := o.inspect(func(r session.Reader) error {
			_, ok, err := session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq})
			holds = holds || ok || err != nil
			if err == nil && ok {
				return errFound
			}
			return nil
		})
		if errors.Is(err, errFound) && !o.member.revoked { // who is out gives nothing
			return true
		}
	}
	return !holds
}

var errFound = errors.New("sim: found")

// excuseOp excuses what an op wrote, and the call that asked for it.
func (w *world) excuseOp(op *session.Op) {
	for _, v := range valuesOf(op) {
		w.history.Excused[v] = true
	}
	names := callNames(op)
	w.excused[names[0]] = true // who asked may not have an answer yet
	for _, name := range names {
		if id, ok := w.callOf[name]; ok {
			w.history.ExcusedCalls[id] = true
		}
		for _, id := range w.alsoOf[name] {
			w.history.ExcusedCalls[id] = true
		}
	}
}

// callNames gives what may lead from an op to the call that it comes from: its
// dot, which a reissue changes, and the key, which it does not. Two clones give
// one dot to two ops, but not with one stamp and content.
func callNames(op *session.Op) []string {
	if _, hollow := op.Body.(session.Erased); hollow {
		return []string{stampedName(op)}
	}
	names := []string{fmt.Sprint("dot ", op.Space, " ", op.Dot, " ", op.Stamp, " ", valuesOf(op))}
	if op.Key != "" {
		names = append(names, "key "+op.Space+"/"+op.Session+" "+op.Key)
	}
	return names
}

// stampedName names an op by space, dot and stamp: an erasure leaves those, and a clone has other stamps.
func stampedName(op *session.Op) string {
	return fmt.Sprint("hollow ", op.Space, " ", op.Dot, " ", op.Stamp)
}
