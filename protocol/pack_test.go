package protocol

import (
	"slices"
	"testing"
)

// TestPackedFrames: small frames go to a core node that packs them, large ones to the feed's subject. After
// either, only a receipt with our chain says that the ops are at level core.
func TestPackedFrames(t *testing.T) {
	t.Parallel()
	for _, packs := range []bool{false, true} {
		e := testEdge(t)
		e.cfg.Packs = true
		feed := Feed{"s1", e.cfg.Origin}
		req := sent[Attach](t, stepE(t, e, 1, LinkUp{Core: "core-1"}).Send).Request
		stepE(t, e, 2, Received{Message: Attached{Part: Part{N: 1}, Request: req, Attachment: 9, Store: "core-1", Incarnation: "i",
			Stores: 3, StoresRequired: 2, Partitions: 4, Spaces: []SpaceState{{Space: "s1"}}, Packs: packs}})
		one, many := Head{1, Chain{1}}, Head{2 + MaxPackedOps, Chain{2}}
		ask := stepE(t, e, 3, Persisted{Feed: feed, Head: one}).Ask[0]
		p := stepE(t, e, 4, SubjectHead{Feed: feed, Attempt: ask.Attempt}).Publish[0]
		if (p.Packer == "core-1") != packs {
			t.Errorf("packs %v: one op goes to %q", packs, p.Packer)
		}
		out := stepE(t, e, 5, Published{Feed: feed, Attempt: p.Attempt, Head: one, StreamSeq: 7})
		if (len(out.Acked) == 0) != packs {
			t.Errorf("packs %v: acknowledged by the stream: %v", packs, out.Acked)
		}
		p = stepE(t, e, 6, Persisted{Feed: feed, Head: many}).Publish[0]
		if p.Packer != "" || (p.Expect == 0) != packs {
			t.Errorf("packs %v: many ops go to %q, behind message %d", packs, p.Packer, p.Expect)
		}
		out = stepE(t, e, 7, Published{Feed: feed, Attempt: p.Attempt, Head: many, StreamSeq: 8})
		if (len(out.Acked) == 0) != packs {
			t.Errorf("packs %v: a later frame is acknowledged by the stream: %v", packs, out.Acked)
		}
		out = stepE(t, e, 8, Received{Message: Receipts{[]Receipt{{feed, one, "core-2", "i"}}}})
		if slices.Contains(out.Acked, FeedSeq{feed, 1}) != packs {
			t.Errorf("packs %v: acknowledged by one receipt: %v", packs, out.Acked)
		}
		out = stepE(t, e, 9, Received{Message: Receipts{[]Receipt{{feed, Head{many.Seq, Chain{3}}, "core-2", "i"}}}})
		if len(out.Acked) > 0 {
			t.Errorf("packs %v: acknowledged by a receipt for other content: %v", packs, out.Acked)
		}
	}
}
