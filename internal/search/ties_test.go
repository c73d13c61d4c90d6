package search

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// sendTo gives another site the ops that this one has written.
func (s *site) sendTo(other *site) {
	var frame *protocol.Frame
	s.must(s.mem.View(func(r session.Reader) (err error) {
		frame, err = replica.FrameAt(r, protocol.Feed{Space: space, Origin: s.rep.Origin()}, 1, replica.Budget{Ops: 100, Bytes: 1 << 20})
		return err
	}))
	s.must(other.mem.Update(func(tx session.Tx) error {
		_, err := other.rep.Ingest(tx, replica.Now{Wall: other.wall}, frame)
		return err
	}))
}

func TestHitsOfOneMillisecondHaveOneOrder(t *testing.T) {
	t.Parallel()
	a, b := newSite(t), newSite(t)
	b.rep.Renew("till~00000000")
	a.do("s", session.OpenSession{})
	b.do("s", session.OpenSession{})
	a.do("s", say("tea 1", "tea 2"))
	b.do("s", say("tea 3", "tea 4"))
	a.sendTo(b)
	b.sendTo(a)
	for _, order := range []string{ByRecent, ByRelevance} {
		q := Query{Query: "tea", Order: order}
		atA, atB := snippets(a.search(q)), snippets(b.search(q))
		if len(atA) != 4 || !slices.Equal(atA, atB) {
			t.Errorf("order %s: one site finds %q, and the other %q", order, atA, atB)
		}
		if slices.Index(atA, "tea 2") > slices.Index(atA, "tea 1") {
			t.Errorf("order %s: got %q, want the later message of a call first", order, atA)
		}
	}
}
