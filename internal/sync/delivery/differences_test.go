package delivery

import (
	"errors"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// rebase makes the latest checkpoint of the space the store's baseline.
func rebase(p *syncfixture.Peer) {
	p.T.Helper()
	err := p.Disk.Update(func(tx session.Tx) error {
		c, damage, err := feedheads.NextBaseline(tx, syncfixture.Space)
		if damage == nil && err == nil {
			_, err = feedheads.Rebase(tx, syncfixture.Space, c, p.ID.Node, false)
		}
		return errors.Join(damage, err)
	})
	if err != nil {
		p.T.Fatal(err)
	}
}

func vectorOf(heads []protocol.OriginHead) vclock.Vector {
	var dots []vclock.Dot
	for _, h := range heads {
		dots = append(dots, vclock.Dot{Origin: h.Origin, Seq: h.Seq})
	}
	return vclock.Of(dots...)
}

// With one baseline at both sides a core store looks at a few feeds, and both sides learn what whole lists would tell.
func TestOnlyDifferencesAreCompared(t *testing.T) {
	t.Parallel()
	core, edge := syncfixture.NewPeer(t, "core"), syncfixture.NewPeer(t, "till")
	grows, lags, lost := syncfixture.NewPeer(t, "grows"), syncfixture.NewPeer(t, "lags"), syncfixture.NewPeer(t, "lost")
	for _, p := range []*syncfixture.Peer{grows, lags, lost} {
		p.Talk(p.ID.Node, 2)
		core.TakeAll(p)
	}
	core.Restarts("till", 500)
	edge.TakeAll(core)
	lags.Talk("later", 2)
	core.TakeAll(lags)
	checkpoint(core)
	edge.MustIngest(core.Frame(core.Feed(), 1, protocol.MaxFrameOps))
	grows.Talk("more", 2)
	core.TakeAll(grows)
	core.Restarts("other", 2)
	lost.Talk("unseen", 2)
	edge.TakeAll(lost)
	edge.Talk("own", 5)

	whole, _ := attachTo(edge, core)
	rebase(core)
	in, _ := attachTo(edge, core)
	if held := in.Held[0]; len(held.Feeds) > 6 || held.Checkpoint == (session.CheckpointID{}) {
		t.Fatalf("%d feeds are compared by checkpoint %x, want 6 at most", len(held.Feeds), held.Checkpoint)
	}
	states, _ := expand(edge, in)
	states = slices.DeleteFunc(states, func(s protocol.FeedState) bool { return s.Seq == 0 })
	if !slices.Equal(states, whole.Held[0].Feeds) {
		t.Errorf("the edge reads %d states, want the %d of whole lists", len(states), len(whole.Held[0].Feeds))
	}
	core.MustView(func(r session.Reader) error {
		m := protocol.ReadMissing{Space: syncfixture.Space, After: vectorOf(in.Attach.Spaces[0].Feeds), Baseline: in.Held[0].Checkpoint}
		ok, damage, err := new(Reads).expand(r, &m)
		if !ok || m.After.Compare(vectorOf(edge.Heads())) != vclock.Equal {
			t.Errorf("a read begins behind %d feeds, %v; want exactly what the edge holds", m.After.Len(), ok)
		}
		if ok, _, _ := new(Reads).expand(r, &protocol.ReadMissing{Space: syncfixture.Space, Baseline: session.CheckpointID{9}}); ok {
			t.Error("a read goes on without its baseline")
		}
		return errors.Join(damage, err)
	})
}

// A node may have a checkpoint and lack one of its feeds. It must get that feed.
func TestFeedOfTheBaselineIsLacking(t *testing.T) {
	t.Parallel()
	core, edge := syncfixture.NewPeer(t, "core"), syncfixture.NewPeer(t, "till")
	core.Restarts("till", 50)
	edge.TakeAll(core)
	core.Restarts("other", 1)
	checkpoint(core)
	rebase(core)
	edge.MustIngest(core.Frame(core.Feed(), 1, protocol.MaxFrameOps))
	in, listed := attachTo(edge, core)
	if listed > 2 || in.Held[0].Checkpoint != (session.CheckpointID{}) || !slices.Equal(in.Attach.Spaces[0].Feeds, edge.Heads()) {
		t.Errorf("of %d listed feeds the core reads %d, want the %d of the edge", listed, len(in.Attach.Spaces[0].Feeds), len(edge.Heads()))
	}
}
