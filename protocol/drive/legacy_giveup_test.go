package drive

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/fixture"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// giveUp carries out the steps; it returns how many commits they took.
func giveUp(p *fixture.Peer, f protocol.Feed, seq vclock.Seq) (g GivingUp, commits int, err error) {
	p.T.Helper()
	err = p.Disk.Update(func(tx session.Tx) (err error) {
		g, err = GiveUp(tx, p.Rep, p.ID, protocol.OpAsk{Feed: f, Seq: seq})
		return err
	})
	for commits = 1; err == nil && !g.Done; commits++ {
		err = p.Disk.Update(func(tx session.Tx) (err error) {
			next, err := g.Go(tx)
			if err == nil {
				g = next
			}
			return err
		})
	}
	return g, commits, err
}

// TestGiveUp: the feed goes on without the op, under its numbers and names, and
// another replica takes it and shows the same.
func TestGiveUp(t *testing.T) {
	t.Parallel()
	p, other := fixture.NewPeer(t, "edge-1"), fixture.NewPeer(t, "core-1")
	p.Talk("s", 3)
	p.Talk("t", 2)
	p.Must("s", fixture.Say("last"))
	f := p.Feed()
	p.Rot(f, 3)
	g, _, err := giveUp(p, f, 3)
	if err != nil || g.Session != "s" || g.Kept || g.Origin == f.Origin || p.Rep.Origin() != g.Origin {
		t.Fatalf("GiveUp = %+v, %v; want session s and a new origin", g, err)
	}
	if head := p.Head(f); head != g.Head || head.Seq != 8 || g.Cut.Seq != 2 {
		t.Errorf("head %v, want %v at 8, cut %v at 2", head, g.Head, g.Cut)
	}
	want := []protocol.EdgeInput{protocol.NewOrigin{Origin: g.Origin}, protocol.Replaced{Feed: f, Head: g.Cut},
		protocol.Replaced{Feed: f, Head: g.Head}}
	if got := g.Inputs(f.Origin); !reflect.DeepEqual(got, want) {
		t.Errorf("Inputs = %+v, want %+v", got, want)
	}
	for _, part := range []string{"op 3 of " + string(f.Origin), "session s", "space " + fixture.Space} {
		if problem := g.Problem(); problem.Name != "op_lost" || !strings.Contains(problem.Detail, part) {
			t.Errorf("Problem = %+v, want op_lost with %q", problem, part)
		}
	}
	p.Must("s", fixture.Say("after"))
	if _, refused := other.MustIngest(append(p.All(f), p.All(p.Feed())...)...); errors.Join(refused...) != nil {
		t.Fatalf("the other replica refuses: %v", refused)
	}
	for _, who := range []*fixture.Peer{p, other} {
		if got, want := fmt.Sprint(who.Messages("s"), who.Messages("t")), `["0" "2" "last" "after"] ["0" "1"]`; got != want {
			t.Errorf("%s shows %s, want %s", who.ID.Node, got, want)
		}
	}
	if a, b := p.Digest(), other.Digest(); a.Sum != b.Sum {
		t.Errorf("digests %x and %x", a.Sum, b.Sum)
	}
}

// TestStandInForAnOpening: what opened a session is made again, so that what was
// written in it is shown; a retry under its key finds it.
func TestStandInForAnOpening(t *testing.T) {
	t.Parallel()
	p, other := fixture.NewPeer(t, "edge-1"), fixture.NewPeer(t, "core-1")
	open := session.Command{Session: "s", Key: "k", Do: session.OpenSession{Order: session.Chat, TTL: time.Hour,
		Labels: map[string]string{"a": "b"}}}
	if _, err := p.Write(open); err != nil {
		t.Fatal(err)
	}
	p.Must("s", fixture.Say("one"))
	before := p.Digest()
	f := p.Feed()
	p.Rot(f, 1)
	g, _, err := giveUp(p, f, 1)
	if err != nil || !g.Kept {
		t.Fatalf("GiveUp = %+v, %v, want the opening kept", g, err)
	}
	if after := p.Digest(); after.Sum != before.Sum {
		t.Errorf("digest %x, was %x", after.Sum, before.Sum)
	}
	if again, err := p.Write(open); err != nil || !again.Replayed {
		t.Errorf("the retry = %+v, %v, want it replayed", again, err)
	}
	other.MustIngest(p.All(f)...)
	if after := other.Digest(); after.Sum != before.Sum {
		t.Errorf("digest elsewhere %x, was %x", after.Sum, before.Sum)
	}
}

// TestStandInForAnErasure: an erased session stays erased everywhere.
func TestStandInForAnErasure(t *testing.T) {
	t.Parallel()
	p, other := fixture.NewPeer(t, "edge-1"), fixture.NewPeer(t, "core-1")
	p.Talk("s", 2)
	f := p.Feed()
	other.MustIngest(p.All(f)...)
	p.Must("s", session.EraseSession{})
	p.Rot(f, 4)
	if g, _, err := giveUp(p, f, 4); err != nil || !g.Kept || g.Session != "s" {
		t.Fatalf("GiveUp = %+v, %v, want the erasure kept", g, err)
	}
	other.MustIngest(p.Frame(f, 4, 1))
	other.MustView(func(r session.Reader) error {
		if _, err := views.View(r, fixture.Space, "s"); !errors.Is(err, session.ErrSessionErased) {
			t.Errorf("elsewhere the session shows %v, want it erased", err)
		}
		return nil
	})
}

// TestGiveUpLongFeed: what stands behind the op is chained anew in parts; until
// the last one nothing is shown, and a crash in between does no harm.
func TestGiveUpLongFeed(t *testing.T) {
	t.Parallel()
	p, other := fixture.NewPeer(t, "edge-1"), fixture.NewPeer(t, "core-1")
	p.Talk("s", 700)
	f := p.Feed()
	p.Rot(f, 2)
	p.MustUpdate(func(tx session.Tx) error { // as far as a crash lets it come
		g, err := GiveUp(tx, p.Rep, p.ID, protocol.OpAsk{Feed: f, Seq: 2})
		if err == nil {
			_, err = g.Go(tx)
		}
		return err
	})
	if err := p.Disk.View(func(r session.Reader) error {
		_, err := replica.PublishFrame(r, protocol.Publish{Feed: f, From: 2, MaxOps: 9, MaxBytes: 1 << 20})
		return err
	}); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("in between the frame reads as %v, want ErrCorrupt", err)
	}
	_, commits, err := giveUp(p, f, 2)
	if err != nil || commits < 4 {
		t.Errorf("GiveUp in %d commits: %v, want at least 4", commits, err)
	}
	if _, refused := other.MustIngest(p.All(f)...); errors.Join(refused...) != nil {
		t.Errorf("the other replica refuses: %v", errors.Join(refused...))
	}
	if a, b := p.Digest(), other.Digest(); a.Sum != b.Sum || len(other.Messages("s")) != 699 {
		t.Errorf("digests %x and %x, %d messages, want 699", a.Sum, b.Sum, len(other.Messages("s")))
	}
}

// TestGiveUpComesTooLate: an op that came back is left alone; damage around it
// is seen to first.
func TestGiveUpComesTooLate(t *testing.T) {
	t.Parallel()
	p, other := fixture.NewPeer(t, "edge-1"), fixture.NewPeer(t, "core-1")
	p.Talk("s", 4)
	f, before := p.Feed(), p.Digest()
	other.MustIngest(p.All(f)...)
	p.Rot(f, 2)
	p.Rot(f, 3)
	if _, _, err := giveUp(p, f, 3); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("GiveUp behind a damaged op: %v, want ErrCorrupt", err)
	}
	for _, seq := range []vclock.Seq{3, 2} { // each is proved by the one behind it
		p.MustUpdate(func(tx session.Tx) error {
			return repair.RestoreOp(tx, "edge-1", protocol.OpAsk{Feed: f, Seq: seq}, fixture.Encode(t, protocol.Upload{Frame: *other.Frame(f, seq, 1)}))
		})
		ask := protocol.OpAsk{Feed: f, Seq: seq}
		p.MustView(func(r session.Reader) error {
			if outdated, err := repair.Outdated(r, ask); !outdated || err != nil {
				t.Errorf("Outdated = %v, %v for an op that is back", outdated, err)
			}
			return nil
		})
	}
	if g, _, err := giveUp(p, f, 3); err != nil || g.Head.Seq != 0 {
		t.Errorf("GiveUp of a sound op = %+v, %v, want nothing done", g, err)
	}
	if after := p.Digest(); after.Sum != before.Sum {
		t.Errorf("digest %x, was %x", after.Sum, before.Sum)
	}
}

// TestReissueOverAStandIn: a fork whose colliding ops hold a lost one is made good
// without it.
func TestReissueOverAStandIn(t *testing.T) {
	t.Parallel()
	p := fixture.NewPeer(t, "edge-1")
	p.Talk("s", 3)
	f := p.Feed()
	p.Rot(f, 4)
	reissue := func() (done origins.Reissued, err error) {
		err = p.Disk.Update(func(tx session.Tx) (err error) {
			done, err = origins.Reissue(tx, p.Rep, p.Moment(), p.ID, f, 2, fixture.Nowhere)
			return err
		})
		return done, err
	}
	if _, err := reissue(); !errors.Is(err, session.ErrCorrupt) {
		t.Fatalf("Reissue over damage = %v, want ErrCorrupt", err)
	}
	if _, _, err := giveUp(p, f, 4); err != nil {
		t.Fatal(err)
	}
	done, err := reissue()
	if err != nil || done.Grown.Seq != 2 {
		t.Fatalf("Reissue = %+v, %v, want two ops made again", done, err)
	}
	if got, want := fmt.Sprint(p.Messages("s")), `["0" "1"]`; got != want {
		t.Errorf("after the reissue %s, want %s", got, want)
	}
	other := fixture.NewPeer(t, "core-1")
	frames := append(p.All(f), p.All(done.Grown.Feed)...)
	if _, refused := other.MustIngest(frames...); errors.Join(refused...) != nil {
		t.Errorf("the other replica refuses what was made again: %v", refused)
	}
}
