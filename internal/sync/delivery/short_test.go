package delivery

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/neighbours"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// attachTo gives the attach of a store as a core store takes it, and how many feeds it has listed.
func attachTo(p *syncfixture.Peer, core *syncfixture.Peer) (in protocol.AttachAsked, listed int) {
	p.T.Helper()
	held := p.Heads()
	var c protocol.Checkpoint
	p.MustView(func(r session.Reader) (err error) {
		c, _, err = new(feedheads.CheckpointCache).Latest(r, syncfixture.Space, protocol.OpsOf(held))
		return err
	})
	ask := protocol.Attach{Part: protocol.Part{N: 1}, Request: 1, Node: p.ID.Node, Instance: "i", Cluster: "main",
		Spaces: []protocol.SpaceHeads{{Space: syncfixture.Space, Feeds: c.Shorten(held), Checkpoint: c.ID, Known: c.Known()}}}
	syncfixture.Encode(p.T, ask)
	core.MustView(func(r session.Reader) error {
		var damage, err error
		in, damage, err = new(Reads).AttachAsked(r, ask, true)
		return errors.Join(damage, err)
	})
	return in, len(ask.Spaces[0].Feeds)
}

// expand gives the short answer to an attach as the edge half gets it.
func expand(p *syncfixture.Peer, in protocol.AttachAsked) (states []protocol.FeedState, ok bool) {
	p.T.Helper()
	p.MustView(func(r session.Reader) error {
		short := in.Short[syncfixture.Space]
		c, _, err := new(feedheads.CheckpointCache).First(r, syncfixture.Space, short.Checkpoint)
		states, ok = c.ExpandStates(short.Feeds), c.ID == short.Checkpoint
		return err
	})
	return states, ok
}

// An attach and its answer list as many feeds with 500 origins as with 5,000, and stand for all of them.
func TestEndedOriginsAreNotListed(t *testing.T) {
	t.Parallel()
	core, edge := syncfixture.NewPeer(t, "core"), syncfixture.NewPeer(t, "till")
	for _, more := range []int{500, 4500} {
		core.Restarts("till", more)
		checkpoint(core)
		edge.TakeAll(core)
		edge.Talk(fmt.Sprint("s", more), 1)
		core.Restarts("other", 2)
		in, listed := attachTo(edge, core)
		if told := len(in.Short[syncfixture.Space].Feeds); listed > 2 || told > 4 {
			t.Errorf("%d origins: the attach lists %d and the answer %d, want 2 and 4 at most", len(edge.Heads()), listed, told)
		}
		if !slices.Equal(in.Attach.Spaces[0].Feeds, edge.Heads()) {
			t.Errorf("the core reads %d heads, want the %d of the edge", len(in.Attach.Spaces[0].Feeds), len(edge.Heads()))
		}
		if states, ok := expand(edge, in); !ok || !slices.Equal(states, in.Held[0].Feeds) {
			t.Errorf("the edge reads %d states, %v; want the %d of the core", len(states), ok, len(in.Held[0].Feeds))
		}
		if _, ok := expand(syncfixture.NewPeer(t, "wiped"), in); ok {
			t.Error("a store without the checkpoint takes the answer")
		}
		edge.MustView(func(r session.Reader) error {
			if mode, err := neighbours.Crowded(r, 2); err != nil || mode != (health.Problem{}) {
				t.Errorf("Crowded = %v, %v", mode, err)
			}
			return nil
		})
	}
}

// A core store that lacks the latest checkpoints never takes an edge to hold more than it does, and the edge learns
// exactly what that store holds.
func TestCoreWithoutTheCheckpoint(t *testing.T) {
	t.Parallel()
	core, restored, wiped, edge := syncfixture.NewPeer(t, "core"), syncfixture.NewPeer(t, "restored"), syncfixture.NewPeer(t, "wiped"), syncfixture.NewPeer(t, "till")
	core.Restarts("till", 200)
	checkpoint(core)
	restored.TakeAll(core)
	core.Restarts("till", 40)
	checkpoint(core)
	edge.TakeAll(core)
	held := edge.Heads()
	for least, other := range map[int]*syncfixture.Peer{200: restored, 0: wiped} {
		in, _ := attachTo(edge, other)
		read := in.Attach.Spaces[0].Feeds
		if len(read) < least || slices.ContainsFunc(read, func(h protocol.OriginHead) bool { return h.Seq > feedheads.HeadIn(held, h.Origin).Seq }) {
			t.Errorf("%s reads %d heads, want at least %d, and none beyond the edge's", other.ID.Node, len(read), least)
		}
		if states, ok := expand(edge, in); !ok || !slices.Equal(states, in.Held[0].Feeds) {
			t.Errorf("the edge reads %d states of %s, %v; want %d", len(states), other.ID.Node, ok, len(in.Held[0].Feeds))
		}
	}
}

// A core store that has to take a base does not take the chains of that for the node's: a wrong one would end the
// deliveries of its feed.
func TestBaseWithOtherChains(t *testing.T) {
	t.Parallel()
	core, author := syncfixture.NewPeer(t, "core"), syncfixture.NewPeer(t, "till-2")
	author.Talk("s", 3)
	core.TakeAll(author)
	base := session.Checkpoint{Held: vclock.Of(author.Dot(2)), Chains: [][32]byte{{1}}}
	core.Must(session.CheckpointSession, base)
	known := []session.CheckpointID{{9}, base.ID()}
	core.MustView(func(r session.Reader) error {
		in, _, err := new(Reads).AttachAsked(r, protocol.Attach{Part: protocol.Part{N: 1}, Node: "till", Spaces: []protocol.SpaceHeads{{Space: syncfixture.Space, Checkpoint: known[0], Known: known}}}, true)
		if read := in.Attach.Spaces[0].Feeds; len(read) > 0 || in.Short[syncfixture.Space].Checkpoint != base.ID() {
			t.Errorf("the node is taken to hold %v, by checkpoint %x", read, in.Short[syncfixture.Space].Checkpoint)
		}
		return err
	})
}

// The answer has all feeds of a space that the node has left: it would send up those that are missing there.
func TestAnswerAboutALeftSpace(t *testing.T) {
	t.Parallel()
	core := syncfixture.NewPeer(t, "core")
	core.Restarts("other", protocol.MaxFeedsPerAttach+10)
	checkpoint(core)
	core.MustView(func(r session.Reader) error {
		in, _, err := new(Reads).AttachAsked(r, protocol.Attach{Part: protocol.Part{N: 1}, Node: "till", Spaces: []protocol.SpaceHeads{{Space: syncfixture.Space, Left: true}}}, true)
		if len(in.Short) > 0 {
			t.Errorf("%d of %d feeds are told", len(in.Short[syncfixture.Space].Feeds), len(in.Held[0].Feeds))
		}
		return err
	})
}

// A checkpoint may name what cannot be a feed. An attach that names it is one that the core half takes.
func TestCheckpointOfImpossibleFeeds(t *testing.T) {
	t.Parallel()
	core := syncfixture.NewPeer(t, "core")
	x := session.Checkpoint{Held: vclock.Of(vclock.Dot{Origin: "no name", Seq: 1}, vclock.Dot{Origin: "till~1", Seq: protocol.MaxSeq + 1})}
	core.Must(session.CheckpointSession, x)
	core.MustView(func(r session.Reader) error {
		in, _, err := new(Reads).AttachAsked(r, protocol.Attach{Part: protocol.Part{N: 1}, Request: 1, Node: "till", Instance: "i", Cluster: "main",
			Spaces: []protocol.SpaceHeads{{Space: syncfixture.Space, Checkpoint: x.ID()}}}, true)
		syncfixture.Encode(t, in.Attach)
		return err
	})
}

// checkpoint writes the checkpoints of the space until none is due, as a core node does.
func checkpoint(p *syncfixture.Peer) {
	p.T.Helper()
	for {
		var due []session.Command
		p.MustView(func(r session.Reader) (err error) {
			due, err = sweep.Checkpoints(r, p.ID.Node, sweep.Changed{Space: syncfixture.Space}, session.WideVersion, p.WallTime)
			return err
		})
		if len(due) == 0 {
			return
		}
		p.WriteAll(due)
	}
}
