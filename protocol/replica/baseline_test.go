package replica_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// checkpoint returns the peer's heads under a name.
func (p *peer) checkpoint(name byte) protocol.Checkpoint {
	c := protocol.Checkpoint{ID: session.CheckpointID{name}}
	p.view(func(r session.Reader) (err error) {
		c.Heads, _, err = new(replica.HeadCache).Heads(r, space)
		return err
	})
	return c
}

func (p *peer) rebase(c protocol.Checkpoint, unconfirmed ...vclock.Origin) (more bool) {
	err := p.update(func(tx session.Tx) (err error) {
		more, err = replica.Rebase(tx, space, c, func(h protocol.FeedHead) (bool, error) {
			return !slices.Contains(unconfirmed, h.Origin), nil
		})
		return err
	})
	if err != nil {
		p.t.Fatalf("rebase: %v", err)
	}
	return more
}

func (p *peer) differing() (id session.CheckpointID, short []protocol.OriginHead) {
	p.view(func(r session.Reader) (err error) {
		var heads []protocol.FeedHead
		id, heads, err = replica.Differing(r, space)
		for _, h := range heads {
			short = append(short, protocol.OriginHead{Origin: h.Origin, Head: h.Head})
		}
		return err
	})
	return id, short
}

func (p *peer) wantDiffering(want ...vclock.Origin) {
	p.t.Helper()
	var got []vclock.Origin
	_, short := p.differing()
	for _, h := range short {
		got = append(got, h.Origin)
	}
	if !slices.Equal(got, want) {
		p.t.Fatalf("the feeds %v differ, want %v", got, want)
	}
}

// wantWhole checks that the baseline, which is one of the given checkpoints, and the differing feeds give all heads.
func (p *peer) wantWhole(checkpoints ...protocol.Checkpoint) {
	p.t.Helper()
	id, short := p.differing()
	var baseline protocol.Checkpoint
	if i := slices.IndexFunc(checkpoints, func(c protocol.Checkpoint) bool { return c.ID == id }); i >= 0 {
		baseline = checkpoints[i]
	}
	got := slices.DeleteFunc(baseline.Expand(short), func(h protocol.OriginHead) bool { return h.Seq == 0 })
	if want := p.checkpoint(0).Heads; !slices.Equal(got, want) {
		p.t.Fatalf("baseline and differences give %d heads that are not the store's %d", len(got), len(want))
	}
}

func (p *peer) writeAs(origin vclock.Origin) {
	p.reopen(origin)
	p.must(fmt.Sprintf("%s-%d", origin.Node(), p.wall), session.OpenSession{}, "")
}

// The checkpoints are old or new, and those of the clone are of forked feeds.
func TestBaselineAndDifferencesGiveAllHeads(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		p, clone := newPeer(t, "a~0"), newPeer(t, "a~0")
		clone.wall *= 2
		checkpoints := []protocol.Checkpoint{p.checkpoint(1)}
		for i := range byte(30) {
			who := rapid.SampledFrom([]*peer{p, p, clone}).Draw(t, "peer")
			switch rapid.IntRange(0, 3).Draw(t, "action") {
			case 0:
				checkpoints = append(checkpoints, who.checkpoint(i+2))
			case 1:
				p.rebase(rapid.SampledFrom(checkpoints).Draw(t, "checkpoint"))
			default:
				who.writeAs(rapid.SampledFrom([]vclock.Origin{"a~0", "a~1", "a~2", "a~3"}).Draw(t, "origin"))
			}
			p.wantWhole(checkpoints...)
		}
	})
}

func TestCoveredFeedDiffersAgain(t *testing.T) {
	t.Parallel()
	p, old := newPeer(t, "a~1"), newPeer(t, "b~1")
	old.writeAs("b~1")
	p.pull(old, 10)
	for _, origin := range []vclock.Origin{"a~1", "a~2", "a~3"} {
		p.writeAs(origin)
	}
	p.wantDiffering("a~1", "a~2", "a~3", "b~1")
	p.rebase(p.checkpoint(1), "a~3")
	p.wantDiffering("a~3")

	old.writeAs("b~1")
	p.pull(old, 10)
	p.wantDiffering("a~3", "b~1")
	for origin, seq := range map[vclock.Origin]vclock.Seq{"a~1": 1, "a~2": 0} {
		if err := p.update(func(tx session.Tx) error { return replica.KeepReleased(tx, feed(origin), seq) }); err != nil {
			t.Fatal(err)
		}
	}
	p.wantDiffering("a~2", "a~3", "b~1")

	random := rand.New(rand.NewPCG(1, 1))
	p.disk.Rot([]byte("D/"+space+"\x00a~2"), random)
	p.wantDiffering("a~2", "a~3", "b~1")
	p.disk.Rot([]byte("B/"+space+"\x00"), random)
	p.wantDiffering("a~1", "a~2", "a~3", "b~1")

	c := p.checkpoint(2)
	p.writeAs("a~3") // its entry is out of date, since there is no baseline
	p.rebase(c)
	p.wantDiffering("a~3")
	p.wantWhole(c)
}

func TestLargeRebaseTakesSeveralCommits(t *testing.T) {
	t.Parallel()
	p := newPeer(t, "a~0")
	p.writeAs("a~0")
	early := p.checkpoint(1)
	for i := range 1100 {
		p.writeAs(vclock.Origin(fmt.Sprintf("b~%d", i)))
	}
	late := p.checkpoint(2)
	for _, c := range []protocol.Checkpoint{early, late} {
		for _, want := range []bool{true, false} {
			if more := p.rebase(c); more != want {
				t.Fatalf("rebase to %v has more to do: %t, want %t", c.ID, more, want)
			}
			p.wantWhole(early, late)
		}
	}
	p.wantDiffering()
}
