package replica_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// TestGiveWay: two machines of one name wrote other content under one origin, and
// each reached another core node. The one that gives way holds what the other
// holds in the end, also where sessions go on behind the fork.
func TestGiveWay(t *testing.T) {
	t.Parallel()
	e, other := newPeer(t, "e~1"), newPeer(t, "b~1")
	e.must("s", session.OpenSession{}, "")
	e.must("s", say("before"), "")
	clone := &peer{t: t, disk: e.disk.Clone(), wall: e.wall}
	clone.reopen("e~1")
	e.must("s", say("of the original"), "")
	clone.must("s", say("of the clone"), "")
	clone.must("only-here", session.OpenSession{}, "")

	right, wrong := newPeer(t, "core-1~1"), newPeer(t, "core-2~1")
	right.pull(e, 100)
	wrong.pull(clone, 100)
	other.pull(right, 100)
	other.must("s", say("a reply to the original"), "")
	right.pull(other, 100)
	wrong.pull(other, 100) // the reply waits here, or follows what it does not mean

	cut := wrong.giveWay(feed("e~1"), 2)
	if cut.Seq != 2 {
		t.Fatalf("the feed ends at %d, want 2", cut.Seq)
	}
	wrong.pull(right, 100)
	want, _ := right.digest()
	if got, totals := wrong.digest(); got != want || totals.Waiting != 0 {
		t.Errorf("digests differ after giving way (%d ops wait)", totals.Waiting)
	}
	if again := wrong.giveWay(feed("e~1"), wrong.head(feed("e~1")).Seq); again.Head != wrong.head(feed("e~1")) {
		t.Errorf("giving way behind the end cut the feed at %d", again.Seq)
	}
}

// TestGiveWayInALongFeed: one call takes out all that is behind the place.
func TestGiveWayInALongFeed(t *testing.T) {
	t.Parallel()
	e, core := newPeer(t, "e~1"), newPeer(t, "core-1~1")
	e.must("s", session.OpenSession{}, "")
	for range 2000/session.MaxBatchMessages + 1 {
		drafts := make([]session.Draft, session.MaxBatchMessages)
		for i := range drafts {
			drafts[i] = session.Draft{Role: "user", Content: []byte(`""`)}
		}
		e.must("s", session.Append{Messages: drafts}, "")
	}
	core.pull(e, 10_000)
	if got := core.giveWay(feed("e~1"), 1); got.Seq != 1 {
		t.Fatalf("the feed ends at %d, want 1", got.Seq)
	}
	core.pull(e, 10_000)
	want, _ := e.digest()
	if got, _ := core.digest(); got != want {
		t.Error("digests differ when the feed came again")
	}
}

func (p *peer) giveWay(f protocol.Feed, after vclock.Seq) (cut protocol.FeedHead) {
	p.t.Helper()
	if err := p.update(func(tx session.Tx) (err error) {
		cut, err = replica.GiveWay(tx, f, after)
		return err
	}); err != nil {
		p.t.Fatalf("give way in %s behind %d: %v", f.Origin, after, err)
	}
	return cut
}
