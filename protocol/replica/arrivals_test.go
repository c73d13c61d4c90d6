package replica_test

import (
	"fmt"
	"iter"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// counting counts the records that are read.
type counting struct {
	session.Reader
	gets int
}

func (c *counting) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range c.Reader.Scan(prefix, from, reverse) {
			if c.gets++; !yield(e, err) {
				return
			}
		}
	}
}

func (c *counting) Get(key []byte) ([]byte, error) {
	c.gets++
	return c.Reader.Get(key)
}

// A newcomer costs its ops, however many wrote them: reads that follow one another do not look
// at the next op of each feed again. They give what a single read gives.
func TestMissingCostsItsOps(t *testing.T) {
	t.Parallel()
	const rounds = 4
	perOp := func(writers int) float64 {
		all := newPeer(t, "all~1")
		all.must("s", session.OpenSession{}, "")
		for round := range rounds {
			for w := range writers {
				p := newPeer(t, vclock.Origin(fmt.Sprintf("w%03d~%d", w, round+1)))
				p.pull(all, 1<<20)
				p.must("s", say("hello"), "")
				all.pull(p, 1<<20)
			}
		}
		var whole []*protocol.Frame
		ops, reads := 0, counting{}
		all.view(func(r session.Reader) (err error) {
			if whole, _, _, err = replica.Missing(r, space, vclock.Vector{}, replica.Budget{Ops: 1 << 20, Bytes: 1 << 30}); err != nil {
				return err
			}
			reads.Reader = r
			var arrivals replica.Arrivals
			var after vclock.Vector
			for more := true; more; {
				var frames []*protocol.Frame
				frames, after, more, err = arrivals.Missing(&reads, space, after,
					replica.Budget{Ops: 512, Bytes: 1 << 20, Frames: protocol.MaxDeliverFrames})
				if err != nil || len(frames) > protocol.MaxDeliverFrames {
					return fmt.Errorf("%d frames, %w", len(frames), err)
				}
				for _, f := range frames {
					if w := whole[0]; w.Feed != f.Feed || w.From != f.From || w.Last != f.Last {
						t.Fatalf("op %d of %s comes where a single read has op %d of %s", f.From, f.Origin, w.From, w.Origin)
					}
					whole = whole[1:]
					ops += len(f.Entries)
				}
			}
			return nil
		})
		if len(whole) > 0 {
			t.Fatalf("%d frames did not come", len(whole))
		}
		return float64(reads.gets) / float64(ops)
	}
	if few, many := perOp(4), perOp(40); many > few+1.5 {
		t.Errorf("%.1f records are read for an op of 16 writers, %.1f for one of 160", few, many)
	} else {
		t.Logf("%.1f and %.1f records", few, many)
	}
}

// TestMissingAfterCut: a feed that ends earlier than when it was read holds up nothing of the others.
func TestMissingAfterCut(t *testing.T) {
	t.Parallel()
	author, other, core := newPeer(t, "e~1"), newPeer(t, "f~1"), newPeer(t, "core~1")
	author.must("s", session.OpenSession{}, "")
	for range 3 {
		author.must("s", say("x"), "")
	}
	other.must("t", session.OpenSession{}, "")
	core.pull(author, 100)
	core.pull(other, 100)
	var arrivals replica.Arrivals
	missing := func(after vclock.Vector) (frames []*protocol.Frame) {
		core.view(func(r session.Reader) (err error) {
			frames, _, _, err = arrivals.Missing(r, space, after, replica.Budget{Ops: 100, Bytes: 1 << 20})
			return err
		})
		return frames
	}
	if frames := missing(vclock.Vector{}); len(frames) != 2 {
		t.Fatalf("%d frames are missing, want 2", len(frames))
	}
	core.giveWay(feed("e~1"), 2)
	if frames := missing(vclock.Of(vclock.Dot{Origin: "e~1", Seq: 2})); len(frames) != 1 || frames[0].Origin != "f~1" {
		t.Errorf("%d frames are missing after a feed was cut, want that of the other one", len(frames))
	}
}
