package replica_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// rot damages the records of ops of feed a~1.
func (p *peer) rot(seqs ...vclock.Seq) {
	p.t.Helper()
	for _, seq := range seqs {
		if !p.disk.Rot(session.OpKey(space, "a~1", seq), rand.New(rand.NewPCG(1, uint64(seq)))) {
			p.t.Fatalf("no record of op %d", seq)
		}
	}
}

func (p *peer) restoreFrom(f *protocol.Frame, own bool) error {
	return p.update(func(tx session.Tx) error { return replica.Restore(tx, f, own) })
}

// forged is a frame that is sound in itself and whose first op says something else.
func forged(t *testing.T, f *protocol.Frame) *protocol.Frame {
	t.Helper()
	op, err := session.DecodeOp(f.Entries[0].Bytes)
	if err != nil {
		t.Fatal(err)
	}
	put := op.Body.(session.Put)
	put.Content = []byte(`"nobody wrote this"`)
	op.Body = put
	b, err := op.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	g := *f
	g.Entries = slices.Clone(f.Entries)
	g.Entries[0] = protocol.Entry{Bytes: b, Hash: protocol.HashOp(b)}
	g.Last = g.Prev
	for _, e := range g.Entries {
		g.Last = g.Last.Next(e.Hash)
	}
	return &g
}

// mustName fails unless err names the damaged record of an op of feed a~1.
func mustName(t *testing.T, what string, err error, seq vclock.Seq) {
	t.Helper()
	bad, ok := errors.AsType[*session.CorruptError](err)
	if !ok || !bytes.Equal(bad.Key, session.OpKey(space, "a~1", seq)) {
		t.Errorf("%s: %v, want op %d named", what, err, seq)
	}
}

// TestRestoreBeforeAFold: what stands before forgotten ops is proved by the fold, in which
// the chain before it is kept. One of a store that did not keep it is told it first.
func TestRestoreBeforeAFold(t *testing.T) {
	t.Parallel()
	for _, old := range []bool{false, true} {
		core, a := newPeer(t, "core~1"), newPeer(t, "a~1")
		a.must("live", session.OpenSession{}, "")
		a.must("live", say("acknowledged"), "")
		a.must("s", session.OpenSession{}, "")
		a.must("s", say("one"), "")
		a.must("live", say("two"), "")
		core.pull(a, 100)
		b := newPeer(t, "b~1")
		b.pull(core, 100)
		core.forget("s")
		b.pull(core, 100)
		b.purge()
		want, _ := b.digest()
		if old {
			key := append(session.FoldsPrefix(space), "a~1\x00\x00\x00\x00\x00\x00\x00\x00\x03"...)
			if err := b.update(func(tx session.Tx) error {
				kept, err := tx.Get(key)
				return errors.Join(err, tx.Put(key, bytes.Clone(kept[:len(kept)-len(protocol.Chain{})])))
			}); err != nil {
				t.Fatal(err)
			}
		}
		b.rot(2)
		sound := core.frame(feed("a~1"), 2, 1)
		if old {
			mustName(t, "a forged op before a fold that tells nothing", b.restoreFrom(forged(t, sound), false), 3)
			mustName(t, "the op before a fold that tells nothing", b.restoreFrom(sound, false), 3)
			ask := protocol.OpAsk{Feed: feed("a~1"), Seq: 3}
			b.view(func(r session.Reader) error {
				outdated, err := repair.NeedsNoFetch(r, ask)
				if outdated {
					t.Error("nobody is asked for the chain before the fold")
				}
				return err
			})
			if err := b.update(func(tx session.Tx) error { return b.restore(tx, ask, core) }); err != nil {
				t.Errorf("chain before the fold: %v", err)
			}
		}
		if err := b.restoreFrom(forged(t, sound), false); !errors.Is(err, replica.ErrFork) {
			t.Errorf("old %v: a forged op before a fold: %v, want ErrFork", old, err)
		}
		if err := b.restoreFrom(sound, false); err != nil {
			t.Errorf("old %v: the op before a fold: %v", old, err)
		}
		if got, _ := b.digest(); got != want || b.damage() != nil {
			t.Errorf("old %v: digest %x, want %x; damage %v", old, got[:4], want[:4], b.damage())
		}
	}
}

// TestRestoreOfOwnOps: where damaged ops of our own are followed by damaged ones that never
// left, the chain at the outbox cursor proves them. Without it and without the kept hashes they stay as they are.
func TestRestoreOfOwnOps(t *testing.T) {
	t.Parallel()
	core, a := newPeer(t, "core~1"), newPeer(t, "a~1")
	a.must("s", session.OpenSession{}, "")
	a.must("s", say("one"), "")
	a.must("s", say("two"), "")
	core.pull(a, 100)
	want := a.frame(feed("a~1"), 1, 3)
	keep := func() {
		if err := a.update(func(tx session.Tx) error { return replica.KeepReleased(tx, feed("a~1"), 3) }); err != nil {
			t.Fatal(err)
		}
	}
	a.must("s", say("three"), "")
	a.must("s", say("four"), "")
	unknown := a.disk.Clone()
	keep()
	a.rot(2, 3, 4)
	keep() // again, now that the chain cannot be read
	sound := core.frame(feed("a~1"), 2, 9)
	if err := a.restoreFrom(forged(t, sound), true); !errors.Is(err, replica.ErrFork) {
		t.Errorf("forged ops of our own: %v, want ErrFork", err)
	}
	mustName(t, "less than up to the cursor", a.restoreFrom(core.frame(feed("a~1"), 2, 1), true), 3)
	if err := a.restoreFrom(sound, true); err != nil {
		t.Errorf("ops of our own: %v", err)
	}
	if got := a.frame(feed("a~1"), 1, 9); got.Last != want.Last || got.To() != 3 {
		t.Errorf("the feed reads up to %d with chain %x, want 3 and %x", got.To(), got.Last[:4], want.Last[:4])
	}
	b := &peer{t: t, disk: unknown, wall: a.wall}
	b.reopen("a~1")
	b.rot(2, 3, 4)
	hashes := append([]byte("c/"+space+"\x00a~1\x00"), make([]byte, 8)...)
	if !b.disk.Rot(hashes, rand.New(rand.NewPCG(1, 1))) {
		t.Fatal("no record of hashes")
	}
	mustName(t, "ops that nothing proves", b.restoreFrom(sound, true), 4)
	mustName(t, "what was not put back", b.disk.View(func(r session.Reader) error {
		_, err := replica.FrameAt(r, feed("a~1"), 2, replica.Budget{Ops: 1, Bytes: 1 << 20})
		return err
	}), 2)
}

// TestRestoreOfEmptiedOps: a damaged op that others have emptied is taken so before the erasure
// comes, which cannot be applied as long as the op is damaged.
func TestRestoreOfEmptiedOps(t *testing.T) {
	t.Parallel()
	core, a, b := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	for i := range 3 {
		a.must("s", say(fmt.Sprint(i)), "")
	}
	core.pull(a, 100)
	b.pull(a, 100)
	core.must("s", session.EraseSession{}, "")
	core.purge()
	b.rot(2)
	emptied := core.frame(feed("a~1"), 2, 1)
	if !emptied.Entries[0].Hollow {
		t.Fatal("the op was not emptied")
	}
	if err := b.restoreFrom(emptied, false); err != nil {
		t.Errorf("before the erasure: %v", err)
	}
	b.pull(core, 100)
	b.purge()
	want, _ := core.digest()
	if got, _ := b.digest(); got != want || b.damage() != nil {
		t.Errorf("digest %x, want %x; damage %v", got[:4], want[:4], b.damage())
	}
}

// TestRestoreOfForgottenOps: others have forgotten a session, whose ops are damaged here. Until
// that is known here nothing of it is shown, rather than messages without content.
func TestRestoreOfForgottenOps(t *testing.T) {
	t.Parallel()
	for _, forget := range []bool{false, true} {
		core, a, b := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "b~1")
		a.must("s", session.OpenSession{}, "")
		a.must("s", say("one"), "")
		a.must("s", say("two"), "")
		core.pull(a, 100)
		b.pull(a, 100)
		if forget {
			core.forget("s")
		} else {
			core.must("s", session.EraseSession{}, "")
			core.purge()
		}
		b.rot(2)
		ask := protocol.OpAsk{Feed: feed("a~1"), Seq: 2}
		if err := b.update(func(tx session.Tx) error { return b.restore(tx, ask, core) }); err != nil {
			t.Fatal(err)
		}
		b.view(func(r session.Reader) error {
			if doc, err := views.View(r, space, "s"); !errors.Is(err, session.ErrSessionErased) {
				t.Errorf("forgotten %v: the session is shown: %+v, %v", forget, doc, err)
			}
			return nil
		})
		b.pull(core, 100)
		b.purge()
		want, _ := core.digest()
		if got, _ := b.digest(); got != want || b.damage() != nil {
			t.Errorf("forgotten %v: digest %x, want %x; damage %v", forget, got[:4], want[:4], b.damage())
		}
	}
}

// TestFoldBesideDamage: that a damaged op was forgotten is believed when the chain behind it
// fits what is here, and not while that is damaged too.
func TestFoldBesideDamage(t *testing.T) {
	t.Parallel()
	core, a, b := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	a.must("s", say("one"), "")
	a.must("live", session.OpenSession{}, "")
	a.must("live", say("two"), "")
	core.pull(a, 100)
	b.pull(a, 100)
	core.forget("s")
	b.rot(2, 3)
	fold := *core.frame(feed("a~1"), 1, 9)
	fold.From, fold.Folded, fold.Prev = 2, 1, protocol.Chain{}
	other := fold
	other.Last[0] ^= 1
	for _, f := range []*protocol.Frame{&fold, &other} {
		mustName(t, "a fold before a damaged op", b.restoreFrom(f, false), 3)
	}
	if err := b.restoreFrom(core.frame(feed("a~1"), 3, 1), false); err != nil {
		t.Fatal(err)
	}
	if err := b.restoreFrom(&other, false); !errors.Is(err, replica.ErrFork) {
		t.Errorf("a fold of another history: %v, want ErrFork", err)
	}
	if err := b.restoreFrom(&fold, false); err != nil || b.damage() != nil {
		t.Errorf("the fold: %v, damage %v", err, b.damage())
	}
}

// TestRestoreBehindForgedOps: what was once put back without proof, and does not fit what is
// behind it, is fetched again.
func TestRestoreBehindForgedOps(t *testing.T) {
	t.Parallel()
	core, a := newPeer(t, "core~1"), newPeer(t, "a~1")
	a.must("s", session.OpenSession{}, "")
	for i := range 4 {
		a.must("s", say(fmt.Sprint(i)), "")
	}
	core.pull(a, 100)
	want, _ := core.digest()
	wrong := forged(t, core.frame(feed("a~1"), 3, 1))
	if err := a.update(func(tx session.Tx) error {
		dot := vclock.Dot{Origin: "a~1", Seq: 3}
		rec, _, err := session.RecordAt(tx, space, dot)
		rec.Bytes, rec.Chain = wrong.Entries[0].Bytes, wrong.Last
		return errors.Join(err, session.PutRecord(tx, space, dot, rec))
	}); err != nil {
		t.Fatal(err)
	}
	a.rot(4)
	a.mend(core, protocol.Head{})
	if got, _ := a.digest(); got != want || a.damage() != nil {
		t.Errorf("digest %x, want %x; damage %v", got[:4], want[:4], a.damage())
	}
	if got := a.frame(feed("a~1"), 1, 9); got.Verify() != nil || got.Last != core.head(feed("a~1")).Chain {
		t.Errorf("the feed does not add up: %v", got.Verify())
	}
}

// A damaged op record is put back from another replica; other content is not
// accepted in its place (F4, I17, I20).
func TestRestoreDamagedRecord(t *testing.T) {
	t.Parallel()
	a, b := newPeer(t, "a~1"), newPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	for i := range 5 {
		a.must("s", say(fmt.Sprint(i)), "")
	}
	b.pull(a, 100)
	want, _ := b.digest()
	for seq := vclock.Seq(1); seq <= 6; seq++ {
		key := session.OpKey(space, "a~1", seq)
		if err := b.update(func(tx session.Tx) error { return tx.Delete(key) }); err != nil {
			t.Fatal(err)
		}
		var corrupt *session.CorruptError
		err := b.disk.View(func(r session.Reader) error {
			_, _, err := replica.ChainAt(r, feed("a~1"), seq)
			if err == nil {
				_, err = replica.FrameAt(r, feed("a~1"), seq, replica.Budget{Ops: 1, Bytes: 1 << 20})
			}
			return err
		})
		if !errors.As(err, &corrupt) || !bytes.Equal(corrupt.Key, key) {
			t.Errorf("op %d is gone: got %v, want a CorruptError of its key", seq, err)
		}
		forged := *a.frame(feed("a~1"), seq, 1)
		forged.Entries = []protocol.Entry{{Bytes: []byte("x"), Hash: protocol.HashOp([]byte("x"))}}
		forged.Last = forged.Prev.Next(forged.Entries[0].Hash)
		if err := b.update(func(tx session.Tx) error { return replica.Restore(tx, &forged, false) }); !errors.Is(err, replica.ErrFork) {
			t.Errorf("forged op %d: Restore returned %v, want ErrFork", seq, err)
		}
		sound := a.frame(feed("a~1"), seq, 1)
		if err := b.update(func(tx session.Tx) error { return replica.Restore(tx, sound, false) }); err != nil {
			t.Errorf("Restore of op %d: %v", seq, err)
		}
		if got, _ := b.digest(); got != want {
			t.Errorf("digest after restoring op %d differs", seq)
		}
	}
}

// Records in a row that are damaged are put back together: what is behind them proves
// them all. Alone the first of them could be anything.
func TestRestoreDamagedRow(t *testing.T) {
	t.Parallel()
	a, b := newPeer(t, "a~1"), newPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	for i := range 8 {
		a.must("s", say(fmt.Sprint(i)), "")
	}
	b.pull(a, 100)
	want, _ := b.digest()
	for _, row := range []struct{ from, to vclock.Seq }{{3, 5}, {1, 9}, {8, 9}, {4, 4}} {
		if err := b.update(func(tx session.Tx) (err error) {
			for seq := row.from; seq <= row.to; seq++ {
				err = errors.Join(err, tx.Delete(session.OpKey(space, "a~1", seq)))
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
		var last vclock.Seq
		b.view(func(r session.Reader) (err error) {
			last, err = replica.DamagedThrough(r, feed("a~1"), row.from, 32)
			return err
		})
		if last != row.to {
			t.Errorf("ops from %d on are damaged through %d, want %d", row.from, last, row.to)
		}
		forged := *a.frame(feed("a~1"), row.from, 9) // more than is damaged, as far as there is more
		forged.Entries = slices.Clone(forged.Entries)
		forged.Entries[0] = protocol.Entry{Bytes: []byte("x"), Hash: protocol.HashOp([]byte("x"))}
		forged.Last = forged.Prev
		for _, e := range forged.Entries {
			forged.Last = forged.Last.Next(e.Hash)
		}
		if err := b.update(func(tx session.Tx) error { return replica.Restore(tx, &forged, false) }); !errors.Is(err, replica.ErrFork) {
			t.Errorf("forged op %d of %d: Restore returned %v, want ErrFork", row.from, row.to, err)
		}
		if row.from < row.to { // nothing here proves it yet
			var next *session.CorruptError
			err := b.update(func(tx session.Tx) error { return replica.Restore(tx, a.frame(feed("a~1"), row.from, 1), false) })
			if !errors.As(err, &next) || !bytes.Equal(next.Key, session.OpKey(space, "a~1", row.from+1)) {
				t.Errorf("Restore of op %d alone, of %d: %v, want the next one named", row.from, row.to, err)
			}
		}
		sound := a.frame(feed("a~1"), row.from, 9)
		if err := b.update(func(tx session.Tx) error { return replica.Restore(tx, sound, false) }); err != nil {
			t.Errorf("Restore of ops %d to %d: %v", row.from, row.to, err)
		}
		if got, _ := b.digest(); got != want {
			t.Errorf("digest after restoring ops %d to %d differs", row.from, row.to)
		}
	}
}

// TestRestoreInAnErasedSession: who gives a damaged op back may not know yet that
// its session is erased. What it said does not come back.
func TestRestoreInAnErasedSession(t *testing.T) {
	t.Parallel()
	a, b := newPeer(t, "a~1"), newPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	a.must("s", say("secret"), "")
	b.pull(a, 100)
	b.must("s", session.EraseSession{}, "")
	if err := b.update(func(tx session.Tx) error {
		if _, err := replica.Purge(tx, replica.Gone{Space: space, Session: "s"}, 1000); err != nil {
			return err
		}
		if err := tx.Put(session.OpKey(space, "a~1", 2), []byte("damaged")); err != nil {
			return err
		}
		return replica.Restore(tx, a.frame(feed("a~1"), 2, 1), false)
	}); err != nil {
		t.Fatal(err)
	}
	b.view(func(r session.Reader) error {
		rec, ok, err := session.RecordAt(r, space, vclock.Dot{Origin: "a~1", Seq: 2})
		if !ok || !rec.Hollow || bytes.Contains(rec.Bytes, []byte("secret")) {
			t.Errorf("the record is %+v, want it without what the op said", rec)
		}
		return err
	})
	if got, want := b.frame(feed("a~1"), 1, 9).Last, a.head(feed("a~1")).Chain; got != want {
		t.Errorf("the chain is %x, want %x", got, want)
	}
}

// TestRebuildOfAnErasedSession damages the head of a session of which nothing
// else is left: it must be erased afterwards and not unknown.
func TestRebuildOfAnErasedSession(t *testing.T) {
	t.Parallel()
	p := newPeer(t, "e~1")
	p.must("s", session.OpenSession{}, "")
	p.must("s", say("secret"), "")
	p.must("s", session.EraseSession{}, "")
	if err := p.update(func(tx session.Tx) error {
		_, err := replica.Purge(tx, replica.Gone{Space: space, Session: "s"}, 1000)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	want, _ := p.digest()
	if err := p.update(func(tx session.Tx) error {
		if err := tx.Put(append(session.Prefix(space, "s"), 'm'), []byte("damaged")); err != nil {
			return err
		}
		if err := merge.Rebuild(tx, space, "s"); !errors.Is(err, session.ErrCorrupt) {
			t.Errorf("rebuild from an empty log: %v, want %v", err, session.ErrCorrupt)
		}
		return replica.Rebuild(tx, space, "s")
	}); err != nil {
		t.Fatal(err)
	}
	if got, _ := p.digest(); got != want {
		t.Error("digests differ after the rebuild")
	}
	p.view(func(r session.Reader) error {
		if gone, err := replica.Unpurged(r, 10, nil); err != nil || len(gone) != 1 {
			t.Errorf("to purge: %v, %v, want the session", gone, err)
		}
		return nil
	})
}

// TestRestoreBeforeAnUnsentOp damages two ops of a node's own feed in a row. The core has the first, and the second
// never left the node. The second can be given up only after the first is repaired, so the repair must not need it.
func TestRestoreBeforeAnUnsentOp(t *testing.T) {
	t.Parallel()
	for _, forgotten := range []bool{false, true} {
		for released := range vclock.Seq(3) {
			t.Run(fmt.Sprintf("forgotten %v, released %d", forgotten, released), func(t *testing.T) {
				t.Parallel()
				core, a := newPeer(t, "core~1"), newPeer(t, "a~1")
				a.must("s", session.OpenSession{}, "")
				a.must("s", say("sent"), "")
				core.pull(a, 100)
				a.must("live", session.OpenSession{}, "")
				a.must("live", say("waits behind the damage"), "")
				if err := a.update(func(tx session.Tx) error { return replica.KeepReleased(tx, feed("a~1"), released) }); err != nil {
					t.Fatal(err)
				}
				a.rot(2, 3)
				sound := core.frame(feed("a~1"), 2, 9)
				other := forged(t, sound)
				if forgotten {
					core.forget("s")
					sound = core.frame(feed("a~1"), 1, 9)
					sound.From, sound.Folded, sound.Prev = 2, 1, protocol.Chain{}
					*other = *sound
					other.Last[0] ^= 1
				}
				if err := a.restoreFrom(other, true); !errors.Is(err, replica.ErrFork) {
					t.Errorf("another history: %v, want ErrFork", err)
				}
				if err := a.restoreFrom(sound, true); err != nil {
					t.Fatal(err)
				}
				a.view(func(r session.Reader) error {
					chain, _, err := replica.ChainAt(r, feed("a~1"), 2)
					if chain != sound.Last {
						t.Errorf("the chain before the unsent op is %x, want %x", chain[:4], sound.Last[:4])
					}
					return err
				})
			})
		}
	}
}
