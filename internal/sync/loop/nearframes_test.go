package loop

import (
	"errors"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// till is a peer with neighbours.
type till struct {
	*peer
	near Near
}

func newTill(t *testing.T, name string) *till {
	return &till{newPeer(t, name), Near{Node: name, Instance: "i", Cluster: "main", Everything: true, Spaces: []string{"default"}}}
}

// pull has a till take what a neighbour has, one answer, and tells what of it is
// to go up.
func (p *till) pull(from *till, own bool) (told []protocol.EdgeInput, wrong error) {
	p.t.Helper()
	var ask protocol.Attach
	p.view(func(r session.Reader) (err error) {
		ask, _, err = p.near.Ask(r, p.rep.Origin(), 5)
		return err
	})
	heard, err := from.near.Heard(encode(p.t, ask))
	if err != nil {
		p.t.Fatalf("Heard: %v", err)
	}
	var frames []*protocol.Frame
	var wrote []string
	if own {
		wrote = from.near.WroteIn([]protocol.FeedHead{{Feed: from.feed()}, {Feed: protocol.Feed{Space: "other", Origin: "x~y"}}})
	}
	from.view(func(r session.Reader) (err error) {
		frames, _, err = from.near.Lacks(r, heard, wrote)
		return err
	})
	if len(frames) == 0 {
		return nil, nil
	}
	answer, err := AnswerNear(heard, frames)
	if err != nil {
		p.t.Fatalf("Answer: %v", err)
	}
	took, err := p.near.Told(ask, answer)
	if err != nil {
		p.t.Fatalf("Told: %v", err)
	}
	for _, c := range TakeTogether([]protocol.Ingest{{Frames: took}}).Chunks() {
		done, refused := p.ingest(c.Frames...)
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
	a.talk("s", 3)
	if told, err := b.pull(a, true); err != nil || !slices.Equal(told, []protocol.EdgeInput{protocol.Brought{Feed: a.feed(), From: 1}}) {
		t.Errorf("first pull = %v, %v, want the feed from 1 on", told, err)
	}
	b.must("s", say("answer"))
	if told, _ := c.pull(b, true); len(told) != 1 {
		t.Errorf("pull of what till-2 wrote = %v, want one feed", told)
	}
	if totals := c.totals(); totals.Waiting != 1 {
		t.Errorf("%d ops wait, want the answer", totals.Waiting)
	}
	if told, _ := c.pull(b, false); len(told) != 1 {
		t.Errorf("pull of the rest = %v, want one feed", told)
	}
	a.must("s", say("more"))
	if told, _ := b.pull(a, false); !slices.Equal(told, []protocol.EdgeInput{protocol.Brought{Feed: a.feed(), From: 5}}) {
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
				t.Errorf("%s took %v, %v of %s once more", p.id.Node, told, err, q.id.Node)
			}
		}
		if p.digest().Sum != a.digest().Sum || p.totals().Waiting > 0 {
			t.Errorf("%s shows something else than till-1", p.id.Node)
		}
	}
}

func (p *till) totals() (found replica.Totals) {
	p.t.Helper()
	p.view(func(r session.Reader) (err error) {
		found, err = replica.Count(r, space)
		return err
	})
	return found
}

// A feed of which a neighbour has other content is left alone by both.
func TestNeighboursDoNotMendForks(t *testing.T) {
	t.Parallel()
	a, b, c := newTill(t, "till-1"), newTill(t, "till-2"), newTill(t, "till-3")
	other := newPeer(t, "office")
	other.talk("s", 4)
	f := other.feed()
	a.ingest(other.frame(f, 1, 5))
	twin := newPeer(t, "office") // of the same origin, with other content
	twin.wall += 50
	twin.talk("s", 1)
	if twin.feed() != f {
		t.Fatalf("feed %v, want %v", twin.feed(), f)
	}
	b.ingest(twin.frame(f, 1, 2))
	if told, err := b.pull(a, false); told != nil || err != nil || b.head(f).Seq != 2 {
		t.Errorf("pull over a fork = %v, %v, head %d, want nothing, 2", told, err, b.head(f).Seq)
	}
	c.ingest(other.frame(f, 1, 2))
	c.near.Leave(f)
	if told, err := c.pull(a, false); told != nil || err != nil || c.head(f).Seq != 2 {
		t.Errorf("pull of a feed that is left = %v, %v, head %d, want nothing, 2", told, err, c.head(f).Seq)
	}
	// A frame that does not fit is refused, and the feed left from then on.
	frames := []*protocol.Frame{a.frame(f, 3, 2)}
	done, refused := b.ingest(frames...)
	if _, ops, wrong := b.near.Took(frames, done, refused); ops != 0 || !errors.Is(wrong, replica.ErrFork) || !b.near.left[f] {
		t.Errorf("Took = %d ops, %v, left %v, want a fork, left", ops, wrong, b.near.left)
	}
}

// Questions of strangers are refused, and answers that were not asked for.
func TestNeighboursRefuse(t *testing.T) {
	t.Parallel()
	a := newTill(t, "till-1")
	a.talk("s", 1)
	ask := protocol.Attach{Request: 7, Node: "till-2", Instance: "i", Cluster: "main"}
	for name, change := range map[string]func(*protocol.Attach){
		"another cluster": func(m *protocol.Attach) { m.Cluster = "other" },
		"ourselves":       func(m *protocol.Attach) { m.Node = "till-1" },
	} {
		m := ask
		change(&m)
		if _, err := a.near.Heard(encode(t, m)); !errors.Is(err, ErrStranger) {
			t.Errorf("Heard of %s = %v, want ErrStranger", name, err)
		}
	}
	if _, err := a.near.Heard(encode(t, protocol.Detach{Attachment: 1})); !errors.Is(err, protocol.ErrUnexpected) {
		t.Errorf("Heard of a Detach = %v, want ErrUnexpected", err)
	}
	if _, err := a.near.Heard([]byte("no message")); err == nil {
		t.Error("Heard of noise = nil, want an error")
	}
	answer, err := AnswerNear(ask, []*protocol.Frame{a.frame(a.feed(), 1, 2)})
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
	ours.Origin = a.rep.Origin()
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
	a.talk("s", 3)
	if _, err := b.pull(a, true); err != nil {
		t.Fatal(err)
	}
	b.must("s", say("answer"))
	again := newTill(t, "till-1")
	again.update(func(tx session.Tx) error {
		again.id.Epoch = func() (string, error) { return "later", nil }
		_, err := Renew(tx, again.rep, again.id)
		return err
	})
	if told, err := again.pull(b, false); len(told) != 2 || err != nil {
		t.Errorf("pull into an empty store = %v, %v, want two feeds", told, err)
	}
	if again.digest().Sum != b.digest().Sum || again.totals().Waiting > 0 {
		t.Error("till-1 shows something else than till-2")
	}
	again.must("s", say("back"))
	if _, err := b.pull(again, true); err != nil || again.digest().Sum != b.digest().Sum {
		t.Errorf("pull of what it writes now: %v, digests differ: %v", err, again.digest().Sum != b.digest().Sum)
	}
}

func TestCrowded(t *testing.T) {
	t.Parallel()
	p := newPeer(t, "till-1")
	p.talk("s", 1)
	other := newPeer(t, "till-2")
	other.talk("r", 1)
	p.ingest(other.frame(other.feed(), 1, 2))
	p.view(func(r session.Reader) error {
		for most, want := range map[int]string{1: "neighbours_off", 2: ""} {
			if got, err := Crowded(r, most); err != nil || got.Name != want {
				t.Errorf("Crowded beyond %d = %+v, %v, want %q", most, got, err, want)
			}
		}
		return nil
	})
}

// The run after one with neighbours takes a new origin too, whatever it syncs with: they
// may know more of the last one than the store, if that was put back.
func TestSharesIsRemembered(t *testing.T) {
	t.Parallel()
	p := newPeer(t, "till-1")
	for i, c := range []struct{ near, want bool }{{false, false}, {true, true}, {true, true}, {false, true}, {false, false}} {
		p.update(func(tx session.Tx) error {
			got, err := Shares(tx, c.near)
			if got != c.want {
				t.Errorf("start %d, neighbours %v: new origin due %v, want %v", i, c.near, got, c.want)
			}
			return err
		})
	}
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
		p := newPeer(t, "till-1")
		p.talk("s", 1)
		p.must("s", session.EraseSession{Forget: c.forget})
		var acks Acks
		acks.Note(p.feed(), c.acked)
		holds := func(space string, d vclock.Dot) bool { return acks.Holds("till-1", space, d) }
		if c.alone {
			holds = nil
		}
		p.view(func(r session.Reader) error {
			gone, err := Purgeable(r, holds)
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
	display.near.readOnly = func(space string) bool { return space == a.feed().Space }
	a.talk("s", 3)
	if told, err := display.pull(a, false); err != nil || len(told) != 1 {
		t.Errorf("the read-only edge took %v, %v; want one feed", told, err)
	}
	if told, err := c.pull(display, false); err != nil || len(told) != 0 {
		t.Errorf("the read-only edge gave %v, %v; want nothing", told, err)
	}
}
