package uplink

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// TestHeldUp: a reissue that failed is tried again after a while, from the earliest place
// on, and never once the feed was dealt with in another way.
func TestHeldUp(t *testing.T) {
	t.Parallel()
	what := func(o vclock.Origin, after vclock.Seq) origins.Reaction {
		return origins.Reaction{Reissue: &protocol.FeedSeq{Space: syncfixture.Space, Origin: o, Seq: after}}
	}
	var h HeldUp
	minute := protocol.Instant(time.Minute)
	h.Add(minute, what("edge-1~a", 7))
	h.Add(minute, what("edge-1~a", 4))
	h.Add(minute, what("edge-1~a", 9))
	h.Add(minute, what("edge-1~b", 1))
	h.Add(minute, what("edge-1~c", 1))
	if got, ok := h.Next(minute + 1); ok {
		t.Errorf("at once: %+v", got.Reissue)
	}
	h.Done(protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~b"})
	h.Done(protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~b"})
	p := syncfixture.NewPeer(t, "edge-1") // holds nothing of feed c, and two ops behind 4 of feed a
	p.Rep.Renew("edge-1~a")
	p.Talk("s", 5)
	h.Add(minute, what("edge-1~gone", 3))
	p.MustView(h.Renewed)
	h.Add(minute, what("edge-1~c", 1))
	for _, want := range []origins.Reaction{what("edge-1~a", 4), what("edge-1~c", 1)} {
		if got, ok := h.Next(2 * minute); !ok || *got.Reissue != *want.Reissue {
			t.Errorf("after a minute: %+v, %v, want %+v", got.Reissue, ok, want.Reissue)
		}
	}
	if got, ok := h.Next(9 * minute); ok {
		t.Errorf("nothing is left: %+v", got.Reissue)
	}
}

// TestHeldUpIsOver: what the core holds of a feed that the node has left comes to that feed,
// and is not made again when a reissue that was held up is due, whatever the node took its
// new origin for and whatever held the reissue up.
func TestHeldUpIsOver(t *testing.T) {
	t.Parallel()
	for _, damaged := range []bool{false, true} {
		p := syncfixture.NewPeer(t, "edge-1")
		p.Talk("s", 2)
		f := p.Feed()
		var h HeldUp
		h.Add(1, origins.Reaction{Reissue: &protocol.FeedSeq{Feed: f, Seq: 3}})
		if err := h.Told(protocol.Wake{}, p.Disk.View); err != nil || len(h.list) != 1 {
			t.Fatalf("Told of a wake-up = %v, %d left, want 1", err, len(h.list))
		}
		if damaged && !p.Disk.Rot([]byte("f/"+f.Space+"\x00"+string(f.Origin)), rand.New(rand.NewPCG(1, 1))) {
			t.Fatal("the feed has no head")
		}
		if err := h.Told(protocol.NewOrigin{Origin: "edge-1~new"}, p.Disk.View); err != nil {
			t.Fatal(err)
		}
		if what, ok := h.Next(protocol.Instant(time.Hour)); ok {
			t.Errorf("head damaged: %v: ops behind %d of %s are made again", damaged, what.Reissue.Seq, what.Reissue.Origin)
		}
	}
}
