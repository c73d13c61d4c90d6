package loop

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

// TestCoreStalled: while the core's store takes nothing, an attached edge says so and asks its neighbour,
// whether the stream takes its frames or not.
func TestCoreStalled(t *testing.T) {
	t.Parallel()
	for _, streamTakes := range []bool{true, false} {
		s, h := newStub(t, "edge-1"), &site{}
		u, feed := s.near(h), protocol.Feed{Space: shop, Origin: s.Origin()}
		u.Input(protocol.LinkUp{Core: "core-1"})
		s.grant(u)
		check := func(when string, seconds int, want bool) {
			t.Helper()
			for range seconds {
				s.pass(time.Second)
				u.Tick()
			}
			_, said := s.modes["core_stalled"]
			if asks := h.answer != nil; said != want || asks != want {
				t.Fatalf("stream takes %v, %s: degraded %v, asks %v; want both %v", streamTakes, when, said, asks, want)
			}
		}
		write := func(id string) (head protocol.Head) {
			s.write(shop, id)
			s.update(func(tx session.Tx) (err error) {
				head, err = replica.HeadOf(tx, feed)
				return err
			})
			if u.Wake(); streamTakes {
				u.Input(protocol.SubjectHead{Feed: feed, Attempt: s.asked.Attempt})
				u.Input(protocol.Published{Feed: feed, Attempt: s.sent.Attempt, Head: head, StreamSeq: uint64(head.Seq)})
			}
			return head
		}
		stored := func(head protocol.Head) {
			u.Input(protocol.Received{Message: protocol.Receipts{Receipts: []protocol.Receipt{
				{Store: "core-1", Incarnation: "a", Feed: feed, Head: head}}}})
		}
		check("idle", 60, false)
		first, second := write("a"), write("b")
		check("waiting", 10, false)
		stored(first)
		check("slow", 10, false)
		check("stalled", 7, true)
		check("still stalled", 600, true)
		stored(second)
		u.Tick()
		answer := h.answer
		h.answer = nil
		answer(nil, nil)
		check("stored", 60, false)
	}
}
