package sim

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// A flipped bit must leave a readable copy of its op somewhere, unless the plan asks for a give-up. The functions here
// look into the stores to keep the fault within that bound. They excuse nothing.

// spareLastCopies is called before a node's disk is lost. Where that disk has the last readable copy of an op, it
// undoes the damage of the other copies, as if those bits had never been flipped.
func (w *world) spareLastCopies(n *node) {
	if !slices.ContainsFunc(w.nodes, (*node).rotten) {
		return
	}
	n.look(func(r session.Reader) error {
		for _, space := range w.spaces() { // not those of the store, whose records may be damaged
			for _, h := range w.headsOf(n, r, space) {
				for seq := vclock.Seq(1); seq <= h.Seq; seq++ {
					w.spareLastCopy(n, h.Feed, seq)
				}
			}
		}
		return nil
	})
}

func (w *world) spareLastCopy(n *node, f protocol.Feed, seq vclock.Seq) {
	if w.readElsewhere(n, f, seq) {
		return
	}
	for _, o := range w.nodes {
		if o != n {
			o.disk.mem.Mend(session.OpKey(f.Space, f.Origin, seq))
		}
	}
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

// heldByStream is how far a feed goes on from most by what the stream holds and some
// core node has still to read: one that was cut short and grew again is not read where
// all have been before. What follows a gap is no help, because readers drop it.
func (w *world) heldByStream(n *node, f protocol.Feed, most vclock.Seq) vclock.Seq {
	s := n.area.streamOf(f.Space)
	for _, reader := range s.area.cores {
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
	for _, c := range s.area.cores {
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
