package neighbours

import (
	"errors"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// till is a peer with neighbours.
type till struct {
	*syncfixture.Peer
	near Messages
}

func newTill(t *testing.T, name string) *till {
	return &till{syncfixture.NewPeer(t, name), Messages{Node: name, Instance: "i", Cluster: "main", Everything: true, Spaces: []string{"default"}}}
}

// pull has a till take what a neighbour has, one answer, and tells what of it is
// to go up.
func (p *till) pull(from *till, own bool) (told []protocol.EdgeInput, wrong error) {
	p.T.Helper()
	var ask protocol.Attach
	p.MustView(func(r session.Reader) (err error) {
		ask, _, err = p.near.Ask(r, p.Rep.Origin(), 5)
		return err
	})
	heard, err := from.near.Heard(syncfixture.Encode(p.T, ask))
	if err != nil {
		p.T.Fatalf("Heard: %v", err)
	}
	var frames []*protocol.Frame
	var wrote []string
	if own {
		wrote = from.near.WroteIn([]protocol.FeedHead{{Feed: from.Feed()}, {Space: "other", Origin: "x~y"}})
	}
	from.MustView(func(r session.Reader) (err error) {
		frames, _, err = from.near.Lacks(r, heard, wrote)
		return err
	})
	if len(frames) == 0 {
		return nil, nil
	}
	answer, err := AnswerNear(heard, frames)
	if err != nil {
		p.T.Fatalf("Answer: %v", err)
	}
	took, err := p.near.Told(ask, answer)
	if err != nil {
		p.T.Fatalf("Told: %v", err)
	}
	for _, c := range ingest.NewDeliveries([]protocol.Ingest{{Frames: took}}).Chunks() {
		done, refused := p.MustIngest(c.Frames...)
		ins, _, bad := p.near.Took(c.Frames, done, refused)
		told, wrong = append(told, ins...), errors.Join(wrong, bad)
	}
	return told, wrong
}

// Ops pass from till to till, also over one that neither wrote nor needs them, and
// nothing comes twice or back.
func TestNeighboursPassOn(t *testing.T) {
	t.Parallel()
	a, b, c := newTill(t, "till-1"), newTill(t, "till-2"), newTill(t, "till-3")
	a.Talk("s", 3)
	if told, err := b.pull(a, true); err != nil || !slices.Equal(told, []protocol.EdgeInput{protocol.Brought{Feed: a.Feed(), From: 1}}) {
		t.Errorf("first pull = %v, %v, want the feed from 1 on", told, err)
	}
	b.Must("s", syncfixture.Say("answer"))
	if told, _ := c.pull(b, true); len(told) != 1 {
		t.Errorf("pull of what till-2 wrote = %v, want one feed", told)
	}
	if totals := c.totals(); totals.Waiting != 1 {
		t.Errorf("%d ops wait, want the answer", totals.Waiting)
	}
	if told, _ := c.pull(b, false); len(told) != 1 {
		t.Errorf("pull of the rest = %v, want one feed", told)
	}
	a.Must("s", syncfixture.Say("more"))
	if told, _ := b.pull(a, false); !slices.Equal(told, []protocol.EdgeInput{protocol.Brought{Feed: a.Feed(), From: 5}}) {
		t.Errorf("next pull = %v, want the feed from 5 on", told)
	}
	for _, p := range []*till{a, c} {
		if _, err := p.pull(b, false); err != nil {
			t.Errorf("pull: %v", err)
		}
	}
	for _, p := range []*till{a, b, c} {
		for _, q := range []*till{a, b, c} {
			if p == q {
				continue
			}
			if told, err := p.pull(q, false); told != nil || err != nil {
				t.Errorf("%s took %v, %v of %s once more", p.ID.Node, told, err, q.ID.Node)
			}
		}
		if p.Digest().Sum != a.Digest().Sum || p.totals().Waiting > 0 {
			t.Errorf("%s shows something else than till-1", p.ID.Node)
		}
	}
}

func (p *till) totals() (found replica.Totals) {
	p.T.Helper()
	p.MustView(func(r session.Reader) (err error) {
		found, err = replica.Count(r, syncfixture.Space)
		return err
	})
	return found
}

// A feed of which a neighbour has other content is left alone by both.
func TestNeighboursDoNotMendForks(t *testing.T) {
	t.Parallel()
	a, b, c := newTill(t, "till-1"), newTill(t, "till-2"), newTill(t, "till-3")
	other := syncfixture.NewPeer(t, "office")
	other.Talk("s", 4)
	f := other.Feed()
	a.MustIngest(other.Frame(f, 1, 5))
	twin := syncfixture.NewPeer(t, "office") // of the same origin, with other content
	twin.WallTime += 50
	twin.Talk("s", 1)
	if twin.Feed() != f {
		t.Fatalf("feed %v, want %v", twin.Feed(), f)
	}
	b.MustIngest(twin.Frame(f, 1, 2))
	if told, err := b.pull(a, false); told != nil || err != nil || b.Head(f).Seq != 2 {
		t.Errorf("pull over a fork = %v, %v, head %d, want nothing, 2", told, err, b.Head(f).Seq)
	}
	c.MustIngest(other.Frame(f, 1, 2))
	c.near.Leave(f)
	if told, err := c.pull(a, false); told != nil || err != nil || c.Head(f).Seq != 2 {
		t.Errorf("pull of a feed that is left = %v, %v, head %d, want nothing, 2", told, err, c.Head(f).Seq)
	}
	// A frame that does not fit is refused, and the feed left from then on.
	frames := []*protocol.Frame{a.Frame(f, 3, 2)}
	done, refused := b.MustIngest(frames...)
	if _, ops, wrong := b.near.Took(frames, done, refused); ops != 0 || !errors.Is(wrong, replica.ErrFork) || !b.near.left[f] {
		t.Errorf("Took = %d ops, %v, left %v, want a fork, left", ops, wrong, b.near.left)
	}
}

// Questions of strangers are refused, and answers that were not asked for.
func TestNeighboursRefuse(t *testing.T) {
	t.Parallel()
	a := newTill(t, "till-1")
	a.Talk("s", 1)
	ask := protocol.Attach{Request: 7, Node: "till-2", Instance: "i", Cluster: "main"}
	for name, change := range map[string]func(*protocol.Attach){
		"another cluster": func(m *protocol.Attach) { m.Cluster = "other" },
		"ourselves":       func(m *protocol.Attach) { m.Node = "till-1" },
	} {
		m := ask
		change(&m)
		if _, err := a.near.Heard(syncfixture.Encode(t, m)); !errors.Is(err, ErrStranger) {
			t.Errorf("Heard of %s = %v, want ErrStranger", name, err)
		}
	}
	if _, err := a.near.Heard(syncfixture.Encode(t, protocol.Detach{Attachment: 1})); !errors.Is(err, protocol.ErrUnexpected) {
		t.Errorf("Heard of a Detach = %v, want ErrUnexpected", err)
	}
	if _, err := a.near.Heard([]byte("no message")); err == nil {
		t.Error("Heard of noise = nil, want an error")
	}
	answer, err := AnswerNear(ask, []*protocol.Frame{a.Frame(a.Feed(), 1, 2)})
	if err != nil {
		t.Fatal(err)
	}
	b := newTill(t, "till-2")
	other := ask
	other.Request++
	if _, err := b.near.Told(other, answer); !errors.Is(err, protocol.ErrUnexpected) {
		t.Errorf("Told of another question's answer = %v, want ErrUnexpected", err)
	}
	ours := ask
	ours.Origin = a.Rep.Origin()
	if got, err := a.near.Told(ours, answer); err != nil || len(got) > 0 {
		t.Errorf("Told of our own feed = %d frames, %v, want none", len(got), err)
	}
	b.near.Everything = false
	if got, err := b.near.Told(ask, answer); err != nil || len(got) > 0 {
		t.Errorf("Told of a space that is not carried = %d frames, %v, want none", len(got), err)
	}
}

// A till that lost its storage gets everything back from a neighbour, also what it
// wrote itself, and goes on under another origin.
func TestNeighbourGivesBack(t *testing.T) {
	t.Parallel()
	a, b := newTill(t, "till-1"), newTill(t, "till-2")
	a.Talk("s", 3)
	if _, err := b.pull(a, true); err != nil {
		t.Fatal(err)
	}
	b.Must("s", syncfixture.Say("answer"))
	again := newTill(t, "till-1")
	again.MustUpdate(func(tx session.Tx) error {
		again.ID.Epoch = func() (string, error) { return "later", nil }
		_, err := origins.Renew(tx, again.Rep, again.ID)
		return err
	})
	if told, err := again.pull(b, false); len(told) != 2 || err != nil {
		t.Errorf("pull into an empty store = %v, %v, want two feeds", told, err)
	}
	if again.Digest().Sum != b.Digest().Sum || again.totals().Waiting > 0 {
		t.Error("till-1 shows something else than till-2")
	}
	again.Must("s", syncfixture.Say("back"))
	if _, err := b.pull(again, true); err != nil || again.Digest().Sum != b.Digest().Sum {
		t.Errorf("pull of what it writes now: %v, digests differ: %v", err, again.Digest().Sum != b.Digest().Sum)
	}
}

func TestCrowded(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "till-1")
	p.Talk("s", 1)
	other := syncfixture.NewPeer(t, "till-2")
	other.Talk("r", 1)
	p.MustIngest(other.Frame(other.Feed(), 1, 2))
	p.MustView(func(r session.Reader) error {
		for most, want := range map[int]string{1: "neighbours_off", 2: ""} {
			if got, err := Crowded(r, most); err != nil || got.Name != want {
				t.Errorf("Crowded beyond %d = %+v, %v, want %q", most, got, err, want)
			}
		}
		return nil
	})
}

// What others may get is not emptied before the core knows why. Nor is what a
// node wrote to a session that was forgotten meanwhile before the core has it: it may have
// come too late.
func TestEmptiedWhenTheCoreKnows(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		forget, alone bool
		acked         vclock.Seq
		want          bool
	}{
		{false, false, 2, false},
		{false, false, 3, true},
		{false, true, 0, true},
		{true, false, 2, false},
		{true, false, 3, true},
	} {
		p := syncfixture.NewPeer(t, "till-1")
		p.Talk("s", 1)
		p.Must("s", session.EraseSession{Forget: c.forget})
		var acks backlog.Acks
		acks.Note(p.Feed(), c.acked)
		holds := func(space string, d vclock.Dot) bool { return acks.Holds("till-1", space, d) }
		if c.alone {
			holds = nil
		}
		p.MustView(func(r session.Reader) error {
			gone, err := sweep.Purgeable(r, holds)
			if got := len(gone) == 1; got != c.want {
				t.Errorf("%+v: may be purged: %v", c, got)
			}
			return err
		})
	}
}

func TestReadOnlyNeighbourOffersNothing(t *testing.T) {
	t.Parallel()
	a, display, c := newTill(t, "till-1"), newTill(t, "display"), newTill(t, "till-3")
	display.near.readOnly = func(space string) bool { return space == a.Feed().Space }
	a.Talk("s", 3)
	if told, err := display.pull(a, false); err != nil || len(told) != 1 {
		t.Errorf("the read-only edge took %v, %v; want one feed", told, err)
	}
	if told, err := c.pull(display, false); err != nil || len(told) != 0 {
		t.Errorf("the read-only edge gave %v, %v; want nothing", told, err)
	}
}

// ask has a till take all that a neighbour has, and tells how many feeds its last question listed and how many frames came.
func (p *till) ask(from *till) (listed, came int) {
	p.T.Helper()
	for {
		var ask protocol.Attach
		p.MustView(func(r session.Reader) (err error) {
			ask, _, err = p.near.AskOf(r, from.ID.Node, p.Rep.Origin(), 5)
			return err
		})
		heard, err := from.near.Heard(syncfixture.Encode(p.T, ask))
		if err != nil {
			p.T.Fatal(err)
		}
		var frames []*protocol.Frame
		from.MustView(func(r session.Reader) (err error) {
			frames, _, err = from.near.Lacks(r, heard, nil)
			return err
		})
		if len(frames) == 0 {
			return len(ask.Spaces[len(ask.Spaces)-1].Feeds), came
		}
		came += len(frames)
		if done, _ := p.MustIngest(frames...); done[0].Added == 0 {
			p.T.Fatalf("%s gives %s what it has: %v", from.ID.Node, p.ID.Node, frames[0].Feed)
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

// findACheckpoint has two neighbours sync. They share checkpoints that have added so many origins, and each has one more.
func findACheckpoint(t *testing.T, common ...int) {
	const more = 40
	first, second := syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "core-2")
	for _, count := range common {
		first.Restarts("till-3", count)
		writeCheckpoints(first)
	}
	second.TakeAll(first)
	a, b := newTill(t, "till-1"), newTill(t, "till-2")
	for core, edge := range map[*syncfixture.Peer]*till{first: a, second: b} {
		core.Restarts(edge.ID.Node, more)
		writeCheckpoints(core)
		edge.TakeAll(core)
		edge.Talk(edge.ID.Node, 1)
	}
	if _, came := a.ask(b); came != 0 {
		t.Errorf("%d frames came of a neighbour that cannot read the question", came)
	}
	b.ask(a)
	a.ask(b)
	if !slices.Equal(a.Heads(), b.Heads()) {
		t.Fatalf("the neighbours hold %d and %d feeds", len(a.Heads()), len(b.Heads()))
	}
	b.Must(b.ID.Node, syncfixture.Say("more"))
	if listed, came := a.ask(b); listed > more+10 || came != 1 {
		t.Errorf("the question lists %d feeds and %d frames come, want at most %d and 1", listed, came, more+10)
	}
}

// writeCheckpoints writes the checkpoints of the space until none is due, as a core node does.
func writeCheckpoints(p *syncfixture.Peer) {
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
