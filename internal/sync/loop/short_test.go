package loop

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// mornings gives a store so many feeds more, each of a new origin and with one op.
func (p *peer) mornings(node string, count int) {
	p.t.Helper()
	var frames []*protocol.Frame
	for range count {
		p.wall++
		origin := vclock.Origin(fmt.Sprintf("%s~%08x", node, uint32(p.wall)*2654435761))
		op := session.Op{Dot: vclock.Dot{Origin: origin, Seq: 1}, Space: space, Session: string(origin), Body: session.Open{}}
		data, err := op.Append(nil)
		if err != nil {
			p.t.Fatal(err)
		}
		frames = append(frames, new(protocol.NewFrame(protocol.Feed{Space: space, Origin: origin}, protocol.Head{}, [][]byte{data})))
	}
	if _, refused := p.ingest(frames...); errors.Join(refused...) != nil {
		p.t.Fatal(errors.Join(refused...))
	}
}

func (p *peer) heads() (heads []protocol.OriginHead) {
	p.t.Helper()
	p.view(func(r session.Reader) (err error) {
		heads, _, err = new(replica.HeadCache).Heads(r, space)
		return err
	})
	return heads
}

// takeAll has a store get all that another one has.
func (p *peer) takeAll(from *peer) {
	p.t.Helper()
	var held vclock.Vector
	p.view(func(r session.Reader) (err error) {
		held, err = replica.Vector(r, space)
		return err
	})
	from.view(func(r session.Reader) error {
		frames, _, _, err := replica.Missing(r, space, held, replica.Budget{Ops: 1 << 20, Bytes: 1 << 30})
		p.ingest(frames...)
		return err
	})
}

// attachTo gives the attach of a store as a core store takes it, and how many feeds it has listed.
func (p *peer) attachTo(core *peer) (in protocol.AttachAsked, listed int) {
	p.t.Helper()
	held := p.heads()
	var c protocol.Checkpoint
	p.view(func(r session.Reader) (err error) {
		c, _, err = new(CheckpointCache).Latest(r, space, protocol.OpsOf(held))
		return err
	})
	ask := protocol.Attach{Request: 1, Node: p.id.Node, Instance: "i", Cluster: "main",
		Spaces: []protocol.SpaceHeads{{Space: space, Feeds: c.Shorten(held), Checkpoint: c.ID, Known: c.Known()}}}
	encode(p.t, ask)
	core.view(func(r session.Reader) error {
		var damage, err error
		in, damage, err = AttachAsked(r, ask, true)
		return errors.Join(damage, err)
	})
	return in, len(ask.Spaces[0].Feeds)
}

// expand gives the short answer to an attach as the edge half gets it.
func (p *peer) expand(in protocol.AttachAsked) (states []protocol.FeedState, ok bool) {
	p.t.Helper()
	p.view(func(r session.Reader) (err error) {
		var m protocol.Attached
		m, ok, _, err = ExpandAttached(r, protocol.Attached{Spaces: []protocol.SpaceState{in.Short[space]}})
		states = m.Spaces[0].Feeds
		return err
	})
	return states, ok
}

// An attach and its answer list as many feeds with 500 origins as with 5,000, and stand for all of them.
func TestEndedOriginsAreNotListed(t *testing.T) {
	t.Parallel()
	core, edge := newPeer(t, "core"), newPeer(t, "till")
	for _, more := range []int{500, 4500} {
		core.mornings("till", more)
		core.checkpoint()
		edge.takeAll(core)
		edge.talk(fmt.Sprint("s", more), 1)
		core.mornings("other", 2)
		in, listed := edge.attachTo(core)
		if told := len(in.Short[space].Feeds); listed > 2 || told > 4 || in.Partial > 0 {
			t.Errorf("%d origins: the attach lists %d and the answer %d, want 2 and 4 at most", len(edge.heads()), listed, told)
		}
		if !slices.Equal(in.Attach.Spaces[0].Feeds, edge.heads()) {
			t.Errorf("the core reads %d heads, want the %d of the edge", len(in.Attach.Spaces[0].Feeds), len(edge.heads()))
		}
		if states, ok := edge.expand(in); !ok || !slices.Equal(states, in.Held[0].Feeds) {
			t.Errorf("the edge reads %d states, %v; want the %d of the core", len(states), ok, len(in.Held[0].Feeds))
		}
		if _, ok := newPeer(t, "wiped").expand(in); ok {
			t.Error("a store without the checkpoint takes the answer")
		}
		edge.view(func(r session.Reader) error {
			if mode, err := Crowded(r, 2); err != nil || mode != (Problem{}) {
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
	core, restored, wiped, edge := newPeer(t, "core"), newPeer(t, "restored"), newPeer(t, "wiped"), newPeer(t, "till")
	core.mornings("till", 200)
	core.checkpoint()
	restored.takeAll(core)
	core.mornings("till", 40)
	core.checkpoint()
	edge.takeAll(core)
	held := edge.heads()
	for least, other := range map[int]*peer{200: restored, 0: wiped} {
		in, _ := edge.attachTo(other)
		read := in.Attach.Spaces[0].Feeds
		if len(read) < least || slices.ContainsFunc(read, func(h protocol.OriginHead) bool { return h.Seq > headIn(held, h.Origin).Seq }) {
			t.Errorf("%s reads %d heads, want at least %d, and none beyond the edge's", other.id.Node, len(read), least)
		}
		if states, ok := edge.expand(in); !ok || !slices.Equal(states, in.Held[0].Feeds) {
			t.Errorf("the edge reads %d states of %s, %v; want %d", len(states), other.id.Node, ok, len(in.Held[0].Feeds))
		}
	}
}

// A core store that has to take a base does not take the chains of that for the node's: a wrong one would end the
// deliveries of its feed.
func TestBaseWithOtherChains(t *testing.T) {
	t.Parallel()
	core, author := newPeer(t, "core"), newPeer(t, "till-2")
	author.talk("s", 3)
	core.takeAll(author)
	base := session.Checkpoint{Held: vclock.Of(author.dot(2)), Chains: [][32]byte{{1}}}
	core.must(session.CheckpointSession, base)
	known := []session.CheckpointID{{9}, base.ID()}
	core.view(func(r session.Reader) error {
		in, _, err := AttachAsked(r, protocol.Attach{Node: "till", Spaces: []protocol.SpaceHeads{{Space: space, Checkpoint: known[0], Known: known}}}, true)
		if read := in.Attach.Spaces[0].Feeds; len(read) > 0 || in.Short[space].Checkpoint != base.ID() {
			t.Errorf("the node is taken to hold %v, by checkpoint %x", read, in.Short[space].Checkpoint)
		}
		return err
	})
}

// The answer to a new edge fits however many origins have ended. It has those of the edge's own name, and the feed with
// the checkpoints, which comes last.
func TestAnswerToANewEdge(t *testing.T) {
	t.Parallel()
	core := newPeer(t, "core")
	core.mornings("till", 10)
	core.mornings("other", 2*protocol.MaxFeedsPerAttach)
	core.checkpoint()
	in, _ := newPeer(t, "till").attachTo(core)
	nodes := map[string]int{}
	for _, f := range in.Short[space].Feeds {
		nodes[f.Origin.Node()]++
	}
	if nodes["till"] != 10 || nodes["core"] != 1 || nodes["other"] != protocol.MaxFeedsPerAttach-11 || in.Partial != 1 {
		t.Errorf("the answer lists %v, partial in %d spaces", nodes, in.Partial)
	}
}

// ask has a till take all that a neighbour has, and tells how many feeds its last question listed and how many frames came.
func (p *till) ask(from *till) (listed, came int) {
	p.t.Helper()
	for {
		var ask protocol.Attach
		p.view(func(r session.Reader) (err error) {
			ask, _, err = p.near.AskOf(r, from.id.Node, p.rep.Origin(), 5)
			return err
		})
		heard, err := from.near.Heard(encode(p.t, ask))
		if err != nil {
			p.t.Fatal(err)
		}
		var frames []*protocol.Frame
		from.view(func(r session.Reader) (err error) {
			frames, _, err = from.near.Lacks(r, heard, nil)
			return err
		})
		if len(frames) == 0 {
			return len(ask.Spaces[len(ask.Spaces)-1].Feeds), came
		}
		came += len(frames)
		if done, _ := p.ingest(frames...); done[0].Added == 0 {
			p.t.Fatalf("%s gives %s what it has: %v", from.id.Node, p.id.Node, frames[0].Feed)
		}
	}
}

// Neighbours with more origins than a question has room for find a checkpoint that both have, also when each has one
// that the other lacks.
func TestNeighboursFindACheckpoint(t *testing.T) {
	t.Parallel()
	t.Run("they have a base in common", func(t *testing.T) { findACheckpoint(t, protocol.MaxFeedsPerAttach+100) })
	t.Run("each has taken in all bases", func(t *testing.T) { findACheckpoint(t, 2240, 1120, 560, 280, 140, 70, 35) })
}

// The answer has all feeds of a space that the node has left: it would send up those that are missing there.
func TestAnswerAboutALeftSpace(t *testing.T) {
	t.Parallel()
	core := newPeer(t, "core")
	core.mornings("other", protocol.MaxFeedsPerAttach+10)
	core.checkpoint()
	core.view(func(r session.Reader) error {
		in, _, err := AttachAsked(r, protocol.Attach{Node: "till", Spaces: []protocol.SpaceHeads{{Space: space, Left: true}}}, true)
		if len(in.Short) > 0 {
			t.Errorf("%d of %d feeds are told", len(in.Short[space].Feeds), len(in.Held[0].Feeds))
		}
		return err
	})
}

// A checkpoint may name what cannot be a feed. An attach that names it is one that the core half takes.
func TestCheckpointOfImpossibleFeeds(t *testing.T) {
	t.Parallel()
	core := newPeer(t, "core")
	x := session.Checkpoint{Held: vclock.Of(vclock.Dot{Origin: "no name", Seq: 1}, vclock.Dot{Origin: "till~1", Seq: protocol.MaxSeq + 1})}
	core.must(session.CheckpointSession, x)
	core.view(func(r session.Reader) error {
		in, _, err := AttachAsked(r, protocol.Attach{Request: 1, Node: "till", Instance: "i", Cluster: "main",
			Spaces: []protocol.SpaceHeads{{Space: space, Checkpoint: x.ID()}}}, true)
		encode(t, in.Attach)
		return err
	})
}

// checkpoint writes the checkpoints of the space until none is due, as a core node does.
func (p *peer) checkpoint() {
	p.t.Helper()
	for {
		var due []session.Command
		p.view(func(r session.Reader) (err error) {
			due, err = Checkpoints(r, p.id.Node, Changed{Space: space}, session.WideVersion, p.wall)
			return err
		})
		if len(due) == 0 {
			return
		}
		p.writeAll(due)
	}
}

// findACheckpoint has two neighbours sync. They share checkpoints that have added so many origins, and each has one more.
func findACheckpoint(t *testing.T, common ...int) {
	const more = 40
	first, second := newPeer(t, "core-1"), newPeer(t, "core-2")
	for _, count := range common {
		first.mornings("till-3", count)
		first.writeCheckpoints()
	}
	second.takeAll(first)
	a, b := newTill(t, "till-1"), newTill(t, "till-2")
	for core, edge := range map[*peer]*till{first: a, second: b} {
		core.mornings(edge.id.Node, more)
		core.writeCheckpoints()
		edge.takeAll(core)
		edge.talk(edge.id.Node, 1)
	}
	if _, came := a.ask(b); came != 0 {
		t.Errorf("%d frames came of a neighbour that cannot read the question", came)
	}
	b.ask(a)
	a.ask(b)
	if !slices.Equal(a.heads(), b.heads()) {
		t.Fatalf("the neighbours hold %d and %d feeds", len(a.heads()), len(b.heads()))
	}
	b.must(b.id.Node, say("more"))
	if listed, came := a.ask(b); listed > more+10 || came != 1 {
		t.Errorf("the question lists %d feeds and %d frames come, want at most %d and 1", listed, came, more+10)
	}
}

// writeCheckpoints writes the checkpoints of the space until none is due, as a core node does.
func (p *peer) writeCheckpoints() {
	p.t.Helper()
	for {
		var due []session.Command
		p.view(func(r session.Reader) (err error) {
			due, err = Checkpoints(r, p.id.Node, Changed{Space: space}, session.WideVersion, p.wall)
			return err
		})
		if len(due) == 0 {
			return
		}
		p.writeAll(due)
	}
}
