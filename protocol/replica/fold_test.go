package replica_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// forget has a session forgotten and purged.
func (p *peer) forget(id string) {
	p.t.Helper()
	p.must(id, session.EraseSession{Forget: true}, "")
	p.purge()
}

// purge does what is left to do about erased sessions.
func (p *peer) purge() {
	p.t.Helper()
	err := p.update(func(tx session.Tx) error {
		gone, err := replica.Unpurged(tx, 100, nil)
		for _, g := range gone {
			if err == nil {
				_, err = replica.Purge(tx, g, 1000)
			}
		}
		return err
	})
	if err != nil {
		p.t.Fatalf("purge: %v", err)
	}
}

// late lists what came too late to a session, as its author said it.
func (p *peer) late(id string) (texts []string) {
	p.t.Helper()
	p.view(func(r session.Reader) error {
		list, _, err := session.Late(r, space, id, vclock.Dot{}, session.Bounds{})
		for _, c := range list {
			if c.Message != nil {
				texts = append(texts, string(c.Message.Content))
			}
		}
		return err
	})
	return texts
}

// TestForgottenOpsAreFolded: of the ops of a session that was forgotten one short frame is
// left. Whoever lacks them, all or some, takes that, and knows in the end what all know.
func TestForgottenOpsAreFolded(t *testing.T) {
	t.Parallel()
	core, a, away := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "away~1")
	a.must("s", session.OpenSession{}, "")
	a.must("s", say("one"), "")
	away.pull(a, 100)
	for i := range 300 {
		a.must("s", say(fmt.Sprint(i)), "")
	}
	core.pull(a, 1000)
	away.must("s", say("too late"), "")
	core.forget("s")
	f := core.frame(feed("a~1"), 1, 1000)
	if f.Folded != 302 || f.Last != a.head(feed("a~1")).Chain {
		t.Errorf("frame is %+v, want 302 ops folded, with the chain behind them", f)
	}
	want, _ := core.digest()
	fresh := newPeer(t, "fresh~1")
	fresh.pull(core, 1)
	if got, totals := fresh.digest(); got != want || totals.Waiting != 0 || totals.Ops != 303 {
		t.Errorf("who was never there: %+v, digest %x, want %x", totals, got[:4], want[:4])
	}
	away.pull(core, 100)
	core.pull(away, 100)
	for _, p := range []*peer{core, away} {
		p.purge()
		if got := p.late("s"); len(got) != 1 || got[0] != `"too late"` {
			t.Errorf("%s keeps %v, want what came too late", p.r.Origin(), got)
		}
	}
	lost := newPeer(t, "core~2") // all core nodes were, and an edge brings it all back
	lost.pull(away, 100)
	lost.purge()
	if got := lost.late("s"); len(got) != 1 {
		t.Errorf("who got all from %s keeps %v, want what came too late", away.r.Origin(), got)
	}
	want, _ = core.digest()
	for _, p := range []*peer{away, lost} {
		if got, totals := p.digest(); got != want || totals.Waiting != 0 {
			t.Errorf("%s: %+v, digest %x, want %x", p.r.Origin(), totals, got[:4], want[:4])
		}
	}
}

// TestFoldsConverge: sessions are written, forgotten and purged by anybody at any time, and
// pieces of feeds go between all, in any order. In the end all know the same.
func TestFoldsConverge(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		peers := []*peer{newPeer(t, "a~1"), newPeer(t, "b~1"), newPeer(t, "c~1")}
		for range rapid.IntRange(1, 80).Draw(t, "steps") {
			p := rapid.SampledFrom(peers).Draw(t, "peer")
			id := rapid.SampledFrom([]string{"s1", "s2", "s3"}).Draw(t, "session")
			switch rapid.IntRange(0, 9).Draw(t, "what") {
			case 0:
				_, err := p.do(id, session.EraseSession{Forget: true}, "")
				if err != nil && !errors.Is(err, session.ErrNoSession) && !errors.Is(err, session.ErrSessionErased) {
					t.Fatalf("forget: %v", err)
				}
			case 1:
				p.purge()
			case 2, 3, 4:
				if _, err := p.do(id, say(fmt.Sprint(p.wall)), ""); errors.Is(err, session.ErrNoSession) {
					p.must(id, session.OpenSession{}, "")
				}
			default:
				p.take(t, peers)
			}
		}
		agree(t, peers)
	})
}

// TestDamageBesideFolds: who asks for a damaged op may hear that it was forgotten; and
// where a fold was damaged, the chain behind it is fetched.
func TestDamageBesideFolds(t *testing.T) {
	t.Parallel()
	const middle, last = 3, 4 // of the ops of the session that is forgotten, 2 to 4 of 7
	fold := append(session.FoldsPrefix(space), "a~1\x00\x00\x00\x00\x00\x00\x00\x00\x02"...)
	pack := append(session.PacksPrefix(space), "a~1\x00\x00\x00\x00\x00\x00\x00\x00\x00"...)
	head := []byte("f/" + space + "\x00a~1")
	for _, c := range []struct {
		name    string
		damaged [][]byte
		purged  bool // at the node with the damage
	}{
		{"an op, before the erasure is known", [][]byte{session.OpKey(space, "a~1", middle)}, false},
		{"the last op, before the erasure is known", [][]byte{session.OpKey(space, "a~1", last)}, false},
		{"an op and the head, before the erasure is known", [][]byte{session.OpKey(space, "a~1", middle), head}, false},
		{"the fold", [][]byte{fold}, true},
		{"the fold and the op before it", [][]byte{fold, session.OpKey(space, "a~1", 1)}, true},
		{"the fold and the head", [][]byte{fold, head}, true},
		{"the fold and the emptied ops behind it", [][]byte{fold, pack}, true},
		{"the emptied ops behind the fold", [][]byte{pack}, true},
		{"the fold, the emptied ops behind it and the head", [][]byte{head, pack, fold}, true},
	} {
		damageBesideFolds(t, c.name, c.damaged, c.purged, false)
		damageBesideFolds(t, c.name+", restarted", c.damaged, c.purged, true)
	}
}

func damageBesideFolds(t *testing.T, name string, damaged [][]byte, purged, restarted bool) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		core, a, b := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "b~1")
		a.must("live", session.OpenSession{}, "")
		a.must("s", session.OpenSession{}, "")
		a.must("s", say("one"), "")
		a.must("s", say("two"), "")
		a.must("erased", session.OpenSession{}, "")
		a.must("erased", say("three"), "")
		a.must("live", say("four"), "")
		core.pull(a, 100)
		b.pull(a, 100)
		core.must("erased", session.EraseSession{}, "")
		core.forget("s")
		if purged {
			b.pull(core, 100)
			b.purge()
		}
		known := b.head(feed("a~1"))
		for _, key := range damaged {
			if !b.disk.Rot(key, rand.New(rand.NewPCG(1, 1))) {
				t.Fatalf("no record at %q", key)
			}
		}
		if restarted {
			known = protocol.Head{}
			b.mendStart()
		}
		b.mend(core, known)
		b.pull(core, 100)
		b.purge()
		want, _ := core.digest()
		if got, totals := b.digest(); got != want || totals.Waiting != 0 {
			t.Errorf("%+v, digest %x, want %x", totals, got[:4], want[:4])
		}
		if bad := b.damage(); bad != nil {
			t.Errorf("damage is left: %v", bad)
		}
		other := newPeer(t, "other~1")
		other.pull(b, 100)
		if got, _ := other.digest(); got != want {
			t.Errorf("who got all from there has digest %x, want %x", got[:4], want[:4])
		}
	})
}

// mendStart does what a node does about damage when it starts.
func (p *peer) mendStart() {
	p.t.Helper()
	for key := []byte{1}; key != nil; {
		err := p.update(func(tx session.Tx) (err error) {
			key, err = repair.RepairBeforeStart(tx)
			return err
		})
		if err != nil {
			p.t.Fatalf("mend at the start: %v", err)
		}
	}
}

// mend does what a node does about the damage that it finds in feed a~1, with the help of
// another one. Some may have to wait for the erasure.
func (p *peer) mend(from *peer, known protocol.Head) {
	p.t.Helper()
	for range 9 {
		bad := p.damage()
		if bad == nil {
			return
		}
		how, err := repair.PlanFor(bad.Key)
		if err == nil {
			err = p.update(func(tx session.Tx) error { return p.repair(tx, bad.Key, how, from, known) })
		}
		if errors.Is(err, repair.ErrBadAnswer) {
			return // nobody knows yet
		}
		if err != nil {
			p.t.Fatalf("mend %q: %v", bad.Key, err)
		}
	}
}

func (p *peer) repair(tx session.Tx, key []byte, how repair.Plan, from *peer, known protocol.Head) error {
	var err error
	if how.Remake {
		_, err = repair.Remake(tx, p.r, origins.Identity{}, key, func(protocol.Feed) protocol.Head { return known })
	} else {
		err = p.restore(tx, *how.Op, from)
	}
	if bad, ok := errors.AsType[*session.CorruptError](err); ok { // that one first
		if how, err = repair.PlanFor(bad.Key); err == nil {
			return p.repair(tx, bad.Key, how, from, known)
		}
	}
	return err
}

func (p *peer) restore(tx session.Tx, ask protocol.OpAsk, from *peer) error {
	ask, err := repair.OpQuestion(tx, ask, nil)
	if err != nil {
		return err
	}
	var answer []byte
	from.view(func(r session.Reader) error {
		answer, err = repair.AnswerOp(r, ask)
		return err
	})
	return repair.RestoreOp(tx, "b", ask, answer, false)
}

// damage is what stands in the way of reading feed a~1, nil if nothing does.
func (p *peer) damage() (bad *session.CorruptError) {
	err := p.disk.View(func(r session.Reader) error {
		for next := vclock.Seq(1); ; {
			f, err := replica.FrameAt(r, feed("a~1"), next, replica.Budget{Ops: 100, Bytes: 1 << 20})
			if f == nil || err != nil {
				return err
			}
			next = f.To() + 1
		}
	})
	errors.As(err, &bad)
	if err != nil && bad == nil {
		p.t.Fatalf("read: %v", err)
	}
	return bad
}

// TestCutIntoAFold: what forked in the middle of a fold goes with the whole of it, and the
// core's is taken instead.
func TestCutIntoAFold(t *testing.T) {
	t.Parallel()
	core, a := newPeer(t, "core~1"), newPeer(t, "a~1")
	a.must("live", session.OpenSession{}, "")
	a.must("s", session.OpenSession{}, "")
	for i := range 5 {
		a.must("s", say(fmt.Sprint(i)), "")
	}
	a.must("live", say("kept"), "")
	core.pull(a, 100)
	core.forget("s")
	b := newPeer(t, "b~1")
	b.pull(core, 100)
	var cut protocol.FeedHead
	if err := b.update(func(tx session.Tx) (err error) {
		cut, err = replica.GiveWay(tx, feed("a~1"), 4)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if cut.Seq != 1 || b.head(feed("a~1")) != cut.Head {
		t.Errorf("the feed ends at %d, want 1, before the fold", cut.Seq)
	}
	b.pull(core, 100)
	b.purge()
	want, _ := core.digest()
	if got, totals := b.digest(); got != want || totals.Waiting != 0 {
		t.Errorf("%+v, digest %x, want %x", totals, got[:4], want[:4])
	}
}

// TestOpsThatWaitedForForgottenOpsAreFolded: an op waits for its causes, and these arrive as a fold, with the erasure that
// had seen them all. Nothing of the op that waited is kept.
func TestOpsThatWaitedForForgottenOpsAreFolded(t *testing.T) {
	t.Parallel()
	core, a, b := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "b~1")
	core.must("s", session.OpenSession{}, "")
	a.pull(core, 100)
	a.must("s", say("one"), "")
	if _, err := b.ingest(a.frame(feed("a~1"), 1, 100)); err != nil {
		t.Fatal(err)
	}
	core.pull(a, 100)
	core.forget("s")
	b.pull(core, 100)
	b.purge()
	if f := b.frame(feed("a~1"), 1, 100); f.Folded != 1 {
		t.Errorf("frame is %+v, want the op folded", f)
	}
	want, _ := core.digest()
	if got, totals := b.digest(); got != want || totals.Waiting != 0 {
		t.Errorf("%+v, digest %x, want %x", totals, got[:4], want[:4])
	}
}

// partlyForgotten gives a node that wrote five ops, and a core node that has folded the second
// and the third of them.
func partlyForgotten(t *testing.T) (core, a *peer) {
	core, a = newPeer(t, "core~1"), newPeer(t, "a~1")
	a.must("live", session.OpenSession{}, "")
	a.must("s", session.OpenSession{}, "")
	a.must("s", say("one"), "")
	a.must("live", say("two"), "")
	a.must("live", say("three"), "")
	core.pull(a, 100)
	core.forget("s")
	return core, a
}

// TestChangesBehindForgottenOps: a client that was away while older ops of the same feed were
// forgotten goes on from where it was.
func TestChangesBehindForgottenOps(t *testing.T) {
	t.Parallel()
	core, _ := partlyForgotten(t)
	for since, want := range []int{3, 2, 2, 2, 1, 0} {
		core.view(func(r session.Reader) error {
			from := vclock.Vector{}.With(vclock.Dot{Origin: "a~1", Seq: vclock.Seq(since)})
			if since == 0 {
				from = vclock.Vector{}
			}
			list, _, err := views.Changes(r, space, "live", from, 0)
			if len(list) != want {
				t.Errorf("behind op %d there are %d changes, want %d", since, len(list), want)
			}
			return err
		})
	}
}

// TestLateWritesFillFrames: what came late to forgotten sessions counts with all that it says
// when it is sent to others.
func TestLateWritesFillFrames(t *testing.T) {
	t.Parallel()
	const writes = 8
	core, a, away := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "away~1")
	a.must("s", session.OpenSession{}, "")
	away.pull(a, 100)
	core.pull(a, 100)
	for i := range writes {
		away.must("s", say(strings.Repeat(fmt.Sprint(i), 100<<10)), "")
	}
	core.forget("s")
	core.pull(away, 100)
	core.purge()
	for next := vclock.Seq(1); next <= writes; {
		f := core.frame(feed("away~1"), next, 100)
		size := 0
		for _, e := range f.Entries {
			size += len(e.Bytes)
		}
		if size < 100<<10 || size > protocol.FrameBytesBudget {
			t.Errorf("frame %d to %d has %d bytes of ops, want some and at most %d", f.From, f.To(), size, protocol.FrameBytesBudget)
		}
		next = f.To() + 1
	}
	fresh := newPeer(t, "fresh~1")
	fresh.pull(core, 100)
	fresh.purge()
	if got := fresh.late("s"); len(got) != writes {
		t.Errorf("who got all from there keeps %d late writes, want %d", len(got), writes)
	}
}

// TestFoldsAreProved: a damaged op is folded only if what is behind the fold is the same here,
// and an answer that helps nobody is no repair.
func TestFoldsAreProved(t *testing.T) {
	t.Parallel()
	core, a, b := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	for i := range 5 {
		a.must("s", say(fmt.Sprint(i)), "")
	}
	a.must("live", session.OpenSession{}, "")
	core.pull(a, 100)
	b.pull(a, 100)
	core.forget("s")
	damaged := session.OpKey(space, "a~1", 3)
	b.disk.Rot(damaged, rand.New(rand.NewPCG(1, 1)))
	restore := func(f *protocol.Frame) error {
		return b.update(func(tx session.Tx) error { return replica.Restore(tx, f, false) })
	}
	rest := *core.frame(feed("a~1"), 1, 100)
	rest.From, rest.Folded, rest.Prev = 3, rest.Folded-2, protocol.Chain{}
	other := rest
	other.Last[0] ^= 1
	if err := restore(&other); !errors.Is(err, replica.ErrFork) {
		t.Errorf("a fold of another history: %v, want ErrFork", err)
	}
	if err := restore(&rest); err != nil {
		t.Fatal(err)
	}
	if err := restore(&rest); !errors.Is(err, replica.ErrFork) {
		t.Errorf("what tells nothing new: %v, want ErrFork, so that others are asked", err)
	}
	if err := restore(a.frame(feed("a~1"), 3, 1)); err != nil || b.damage() != nil {
		t.Errorf("from who has the op: %v, damage %v", err, b.damage())
	}
}

// TestAttachBesideDamagedFolds: whose feed ends in a fold of ours that is damaged hears that it
// does, and is given no chain that nobody knows.
func TestAttachBesideDamagedFolds(t *testing.T) {
	t.Parallel()
	core, a := partlyForgotten(t)
	key := append(session.FoldsPrefix(space), "a~1\x00\x00\x00\x00\x00\x00\x00\x00\x02"...)
	state := func(holds vclock.Seq) (state protocol.FeedState, damage error) {
		core.view(func(r session.Reader) error {
			in, bad, err := new(delivery.Reads).AttachAsked(r, protocol.Attach{Part: protocol.Part{N: 1}, Spaces: []protocol.SpaceHeads{{Space: space, Feeds: []protocol.OriginHead{
				{Origin: "a~1", Seq: holds}}}}}, true)
			for _, f := range in.Held[0].Feeds {
				if f.Origin == "a~1" {
					state = f
				}
			}
			damage = bad
			return err
		})
		return state, damage
	}
	if got, bad := state(2); bad != nil || !got.Folded || got.Common != (protocol.Head{Seq: 1, Chain: a.frame(feed("a~1"), 1, 1).Last}) {
		t.Errorf("who ends in a fold: %+v, %v", got, bad)
	}
	if got, bad := state(3); bad != nil || got.Folded || got.Common.Seq != 3 || got.Common.Chain != a.frame(feed("a~1"), 3, 1).Last {
		t.Errorf("who ends where a fold does: %+v, %v", got, bad)
	}
	core.disk.Rot(key, rand.New(rand.NewPCG(1, 1)))
	for _, remade := range []bool{false, true} {
		if remade {
			if err := core.update(func(tx session.Tx) error { _, err := replica.RemakeFold(tx, key); return err }); err != nil {
				t.Fatal(err)
			}
		}
		for _, holds := range []vclock.Seq{2, 3} {
			if got, bad := state(holds); bad == nil || !got.Folded || got.Common.Seq != 1 {
				t.Errorf("made anew %v, who holds %d: %+v, damage %v, want it and what is before the fold", remade, holds, got, bad)
			}
		}
		if got, bad := state(4); bad != nil || got.Folded || got.Common.Seq != 4 {
			t.Errorf("made anew %v, who holds all: %+v, %v", remade, got, bad)
		}
	}
}

// TestStartWithoutAnEnd: what is left of a feed's last ops is damaged, and so is its head. The
// node starts, with the ops that it can read, and gets the others.
func TestStartWithoutAnEnd(t *testing.T) {
	t.Parallel()
	core, a, b := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "b~1")
	a.must("live", session.OpenSession{}, "")
	a.must("erased", session.OpenSession{}, "")
	for i := range 14 {
		a.must("erased", say(fmt.Sprint(i)), "")
	}
	a.must("s", session.OpenSession{}, "") // number 17 begins another pack
	a.must("s", say("one"), "")
	core.pull(a, 100)
	core.must("erased", session.EraseSession{}, "")
	core.forget("s")
	b.pull(core, 100)
	b.purge()
	for _, key := range []string{
		"f/" + space + "\x00a~1",
		string(session.PacksPrefix(space)) + "a~1\x00\x00\x00\x00\x00\x00\x00\x00\x00",
		string(session.FoldsPrefix(space)) + "a~1\x00\x00\x00\x00\x00\x00\x00\x00\x11",
	} {
		if !b.disk.Rot([]byte(key), rand.New(rand.NewPCG(1, 1))) {
			t.Fatalf("no record at %q", key)
		}
	}
	b.mendStart()
	if h := b.head(feed("a~1")); h.Seq != 1 {
		t.Errorf("the feed ends at %d, want 1, which can be read", h.Seq)
	}
	b.pull(core, 100)
	b.purge()
	want, _ := core.digest()
	if got, totals := b.digest(); got != want || totals.Waiting != 0 || b.damage() != nil {
		t.Errorf("%+v, digest %x, want %x; damage %v", totals, got[:4], want[:4], b.damage())
	}
}
