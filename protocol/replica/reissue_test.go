package replica_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// nowhere is what is known of ops that never left their node.
func nowhere(protocol.Feed) vclock.Seq { return 0 }

// A node that was set back and wrote on collides with what the core holds of
// its feed. Its own ops are made again under a new origin; together with the
// core's everything is there (F36).
func TestReissueAfterFork(t *testing.T) {
	t.Parallel()
	core, e := newPeer(t, "core~1"), newPeer(t, "e~1")
	e.must("s", session.OpenSession{}, "")
	first := e.must("s", say("before"), "").Ops[0]
	core.pull(e, 100)
	old := e.disk.Clone()
	e.must("s", say("lost here, held by the core"), "")
	core.pull(e, 100)

	set := &peer{t: t, disk: old, wall: e.wall + 100}
	set.reopen("e~1")
	w := set.must("s", say("after the restore"), "")
	set.must("s", say("a reply to it"), "")
	set.must("s", session.EditMessage{ID: session.MessageID(&w.Ops[0]), Content: []byte(`"edited"`)}, "")
	if err := set.update(func(tx session.Tx) error {
		set.r.Renew("e~2")
		_, err := set.r.Reissue(tx, set.now(), feed("e~1"), first.Dot.Seq, nowhere)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	set.pull(core, 100)
	core.pull(set, 100)
	want, _ := core.digest()
	if got, totals := set.digest(); got != want || totals.Waiting != 0 {
		t.Fatalf("digests differ after the reissue (%d waiting)", totals.Waiting)
	}
	core.view(func(r session.Reader) error {
		msgs, _, err := views.Messages(r, space, "s", session.Query{Limit: 10})
		var texts []string
		for _, m := range msgs {
			texts = append(texts, string(m.Content))
		}
		if len(texts) != 4 || texts[2] == texts[1] || fmt.Sprint(texts) != `["before" "lost here, held by the core" "edited" "a reply to it"]` {
			t.Errorf("messages are %v, want all four", texts)
		}
		return err
	})
}

var errUndo = errors.New("undo")

// TestWriteBetweenRenewalAndReissue writes under a new origin before a fork of
// the former is found: what depends on what is taken out moves with it, message
// ids too, and what another node holds already stays.
func TestWriteBetweenRenewalAndReissue(t *testing.T) {
	t.Parallel()
	core, e := newPeer(t, "core~1"), newPeer(t, "e~1")
	e.must("s", session.OpenSession{}, "")
	e.must("other", session.OpenSession{}, "")
	core.pull(e, 100)
	old := e.disk.Clone()
	e.must("s", say("held by the core"), "")
	core.pull(e, 100)

	set := &peer{t: t, disk: old, wall: e.wall + 100}
	set.reopen("e~1")
	set.must("s", say("after the restore"), "")
	set.r.Renew("e~2")
	set.must("other", say("depends on nothing that moves"), "")
	between := set.must("s", say("in between"), "").Ops[0]
	set.r.Renew("e~3")
	set.must("s", session.EditMessage{ID: session.MessageID(&between), Content: []byte(`"edited"`)}, "")
	if err := set.update(func(tx session.Tx) error {
		if _, err := set.r.Reissue(tx, set.now(), feed("e~1"), 2, nowhere); err == nil {
			t.Error("reissue under an origin that has written: no error")
		}
		return errUndo
	}); !errors.Is(err, errUndo) {
		t.Fatal(err)
	}
	set.r.Renew("e~4")
	var cut []string
	if err := set.update(func(tx session.Tx) error {
		heads, err := set.r.Reissue(tx, set.now(), feed("e~1"), 2, nowhere)
		for _, h := range heads {
			cut = append(cut, fmt.Sprint(h.Origin, " ", h.Seq))
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if want := []string{"e~1 2", "e~2 1", "e~3 0"}; !slices.Equal(cut, want) {
		t.Errorf("cut are %v, want %v", cut, want)
	}
	if _, totals := set.digest(); totals.Waiting != 0 {
		t.Errorf("%d ops wait for what the core holds, want none", totals.Waiting)
	}
	set.pull(core, 100)
	core.pull(set, 100)
	want, there := core.digest()
	if got, here := set.digest(); got != want || here.Waiting+there.Waiting != 0 {
		t.Errorf("digests differ, or %d and %d ops wait", here.Waiting, there.Waiting)
	}
	core.view(func(r session.Reader) error {
		msgs, _, err := views.Messages(r, space, "s", session.Query{Limit: 10})
		var texts []string
		for _, m := range msgs {
			texts = append(texts, string(m.Content))
		}
		if got := fmt.Sprint(texts); got != `["held by the core" "after the restore" "edited"]` {
			t.Errorf("messages are %v, want all three, the last one edited", got)
		}
		return err
	})
}

// TestReissueInOrderOfStamps makes ops of several origins again whose names are in
// another order than their times: stamps rise along the feed that comes of it.
func TestReissueInOrderOfStamps(t *testing.T) {
	t.Parallel()
	e := newPeer(t, "e~1")
	e.must("a", session.OpenSession{}, "")
	e.must("b", session.OpenSession{}, "")
	e.r.Renew("e~9")
	e.must("a", say("first"), "")
	e.r.Renew("e~2")
	e.must("b", say("second"), "")
	e.r.Renew("e~3")
	var stamps []clocksync.Stamp
	if err := e.update(func(tx session.Tx) error {
		_, err := e.r.Reissue(tx, e.now(), feed("e~1"), 0, nowhere)
		for seq := vclock.Seq(1); err == nil && seq <= 4; seq++ {
			rec, ok, readErr := session.RecordAt(tx, space, vclock.Dot{Origin: "e~3", Seq: seq})
			op, decodeErr := session.DecodeOp(rec.Bytes)
			if err = errors.Join(readErr, decodeErr); !ok {
				t.Errorf("op %d is not there", seq)
			}
			stamps = append(stamps, op.Stamp)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if !slices.IsSortedFunc(stamps, clocksync.Stamp.Compare) {
		t.Errorf("stamps are %v, want them to rise", stamps)
	}
}

// TestReissueLeavesWhatOthersHold: what core stores hold stays under its number,
// also where it depends on what is taken out. The outbox cursor tells, or who
// spoke with a core.
func TestReissueLeavesWhatOthersHold(t *testing.T) {
	t.Parallel()
	p := newPeer(t, "e~1")
	p.must("s", session.OpenSession{}, "")
	p.must("s", say("forked"), "")
	p.r.Renew("e~2")
	p.must("s", say("released"), "")
	p.must("s", say("at a core"), "")
	p.must("s", say("nowhere else"), "")
	p.r.Renew("e~3")
	if err := p.update(func(tx session.Tx) error {
		if err := replica.KeepReleased(tx, feed("e~2"), 1); err != nil {
			return err
		}
		_, err := p.r.Reissue(tx, p.now(), feed("e~1"), 1, nowhere)
		if h, _ := replica.HeadOf(tx, feed("e~2")); err != nil || h.Seq != 1 {
			t.Errorf("e~2, of which one op is released, is cut to %d (%v), want 1", h.Seq, err)
		}
		return errUndo
	}); !errors.Is(err, errUndo) {
		t.Fatal(err)
	}
	if err := p.update(func(tx session.Tx) error {
		heads, err := p.r.Reissue(tx, p.now(), feed("e~1"), 1, func(f protocol.Feed) vclock.Seq {
			if f == feed("e~2") {
				return 2
			}
			return 0
		})
		if len(heads) != 2 || heads[0].Seq != 1 || heads[1].Seq != 2 {
			t.Errorf("cut are %+v, want e~1 to 1 and e~2 to 2", heads)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
}

// A message with short dependencies is made again if its base depends on what is taken out, as one with all of them is.
func TestReissueSeesThroughShortDependencies(t *testing.T) {
	t.Parallel()
	p := newPeer(t, "other~1")
	p.must("s", session.OpenSession{}, "")
	p.must(session.CheckpointSession, session.Checkpoint{Of: session.CheckpointOf("s"), Held: vclock.Of(vclock.Dot{Origin: "other~1", Seq: 1})}, "")
	p.r.Renew("e~1")
	p.must("s", say("forked"), "")
	p.r.Renew("e~2")
	p.must("s", say("released"), "")
	p.must("s", say("short"), "")
	p.r.Renew("e~3")
	if op, err := session.DecodeOp(p.frame(feed("e~2"), 2, 1).Entries[0].Bytes); err != nil || op.Deps.At("e~1") > 0 {
		t.Fatalf("the last message follows %v, %v; want short dependencies", op.Deps, err)
	}
	if err := p.update(func(tx session.Tx) error {
		if err := replica.KeepReleased(tx, feed("e~2"), 1); err != nil {
			return err
		}
		heads, err := p.r.Reissue(tx, p.now(), feed("e~1"), 0, nowhere)
		if len(heads) != 2 || heads[1].Seq != 1 {
			t.Errorf("cut are %+v, want e~2 to 1 too", heads)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
}

// A feed that a neighbour may hold is not cut. Its ops that depend on the fork are made again, so that they
// show although the core's feed is shorter. The others stay single.
func TestReissueLeavesWhatNeighboursHold(t *testing.T) {
	t.Parallel()
	e, near := newPeer(t, "e~1"), newPeer(t, "near~1")
	e.must("a", session.OpenSession{}, "")
	e.must("b", session.OpenSession{}, "")
	e.must("a", say("forked"), "")
	e.r.Renew("e~2")
	e.must("a", say("follows"), "")
	e.must("b", say("apart"), "")
	e.must("a", say("follows too"), "")
	e.r.Renew("e~3")
	given := e.frame(feed("e~2"), 1, 3)
	for seq, cuts := range []int{2, 1} {
		e.r.Given = map[protocol.Feed]vclock.Seq{feed("e~1"): 3, feed("e~2"): vclock.Seq(seq)}
		if err := e.update(func(tx session.Tx) error {
			heads, err := e.r.Reissue(tx, e.now(), feed("e~1"), 2, nowhere)
			if err != nil || len(heads) != cuts || heads[0].Seq != 2 {
				t.Fatalf("with %d ops given, cut are %+v (%v), want %d feeds", seq, heads, err, cuts)
			}
			if seq == 0 {
				return errUndo
			}
			return nil
		}); err != nil && !errors.Is(err, errUndo) {
			t.Fatal(err)
		}
	}
	if stays, again := e.head(feed("e~2")), e.head(feed("e~3")); stays != given.Head() || again.Seq != 3 {
		t.Errorf("e~2 ends at %d and %d ops are made again, want it whole and 3", stays.Seq, again.Seq)
	}
	if _, err := near.ingest(given); err != nil {
		t.Fatal(err)
	}
	near.pull(e, 100)
	for _, p := range []*peer{e, near} {
		for id, want := range map[string]string{"a": `"forked""follows""follows too"`, "b": `"apart"`} {
			p.view(func(r session.Reader) error {
				msgs, _, err := views.Messages(r, space, id, session.Query{})
				var got []byte
				for _, m := range msgs {
					got = append(got, m.Content...)
				}
				if string(got) != want {
					t.Errorf("%s shows %s in %s, want %s", p.r.Origin(), got, id, want)
				}
				return err
			})
		}
	}
}
