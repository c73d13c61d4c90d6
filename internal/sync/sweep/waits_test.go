package sweep

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// runFor starts the node's sweep, and runs it once a minute.
func runFor(p *syncfixture.Peer, d time.Duration, level bool) {
	p.T.Helper()
	h := &sweeper{Host: &syncfixture.Host{Disk: p.Disk}, level: level, held: true}
	s := Sweep{Host: h, Node: p.ID.Node}
	for ; h.ran <= d; h.ran += time.Minute {
		s.Do()
	}
	if h.later > 0 {
		p.T.Fatalf("%d steps of the sweep failed", h.later)
	}
}

func release(p *syncfixture.Peer, id string) {
	p.T.Helper()
	p.MustUpdate(func(tx session.Tx) error {
		_, err := replica.Release(tx, syncfixture.Space, id)
		return err
	})
}

// wantShown checks the messages of the session "s", its missing ops, and how many ops of the space wait.
func wantShown(p *syncfixture.Peer, messages string, missing int, waiting uint64) {
	p.T.Helper()
	var doc session.Document
	var totals replica.Totals
	p.MustView(func(r session.Reader) (err error) {
		if doc, err = views.View(r, syncfixture.Space, "s"); err == nil {
			totals, err = replica.Count(r, syncfixture.Space)
		}
		return err
	})
	got := strings.ReplaceAll(strings.Join(p.Messages("s"), " "), `"`, "")
	if got != messages || len(doc.MissingOps) != missing || totals.Waiting != waiting {
		p.T.Fatalf("%s shows %q without %v, and %d ops wait; want %q, %d and %d", p.ID.Node, got, doc.MissingOps, totals.Waiting, messages, missing, waiting)
	}
}

func TestWaitingEnds(t *testing.T) {
	t.Parallel()
	asker, reader := syncfixture.AnsweredElsewhere(t)
	runFor(reader, 3*LostCauseWait, false)
	runFor(reader, LostCauseWait/2, true)
	wantShown(reader, "", 0, 1)
	runFor(reader, LostCauseWait/2, true) // after a restart
	wantShown(reader, "answer", 1, 0)
	reader.MustUpdate(func(tx session.Tx) error { return repair.RebuildSession(tx, syncfixture.Space, "s") })
	wantShown(reader, "answer", 1, 0)

	reader.MustIngest(asker.Frame(asker.Feed(), 2, 1))
	runFor(reader, 0, false)
	wantShown(reader, "question answer", 0, 0)
	if asker.TakeAll(reader); asker.Digest().Sum != reader.Digest().Sum {
		t.Error("the node that did without the question differs from the one that did not")
	}
}

func TestWriteAfterAReleaseIsShownEverywhere(t *testing.T) {
	t.Parallel()
	_, reader := syncfixture.AnsweredElsewhere(t)
	release(reader, "s")
	reader.Must("s", syncfixture.Say("thanks"))
	core := syncfixture.NewPeer(t, "core")
	core.TakeAll(reader)
	runFor(core, 0, true)
	wantShown(core, "answer thanks", 1, 0)
}

func TestLateRetryOfAClearedMessageLeavesTheDiskOfASessionWithAGap(t *testing.T) {
	t.Parallel()
	core, asker, late := syncfixture.NewPeer(t, "core"), syncfixture.NewPeer(t, "asker"), syncfixture.NewPeer(t, "late")
	core.Must("s", session.OpenSession{})
	asker.TakeAll(core)
	asker.Must("s", syncfixture.Say("question")) // never reaches the core
	late.TakeAll(asker)
	secret := session.Command{Session: "s", Key: "k", Do: syncfixture.Say("secret")}
	late.WallTime += 1000 // so that the core applies the retry after the clearing
	for _, p := range []*syncfixture.Peer{core, late} {
		if _, err := p.Write(secret); err != nil {
			t.Fatal(err)
		}
	}
	core.Must("s", session.ClearSession{})
	core.MustIngest(late.All(late.Feed())...)
	release(core, "s")
	runFor(core, 0, true)
	wantShown(core, "", 1, 0)
	if keys, _ := core.RecordsWith("secret"); len(keys) > 0 {
		t.Errorf("the cleared message is still in %q", keys)
	}
}

// In a session with a gap, an edit goes with its message if a clearing took that. The edit of a missing message must stay.
func TestClearingOfASessionWithAGapTakesOnlyTheEditsOfItsMessages(t *testing.T) {
	t.Parallel()
	for _, editsComeFirst := range []bool{false, true} {
		core, asker := syncfixture.NewPeer(t, "core"), syncfixture.NewPeer(t, "asker")
		editor, clearer := syncfixture.NewPeer(t, "editor"), syncfixture.NewPeer(t, "clearer")
		say := func(p *syncfixture.Peer, id string) {
			do := syncfixture.Say(id)
			do.Messages[0].ID = id
			p.Must("s", do)
		}
		core.Must("s", session.OpenSession{})
		say(core, "cleared")
		claim := core.Must("s", session.ClaimTool{Call: "call", Tool: "look", By: "worker", Fallback: true})
		clearer.TakeAll(core)
		asker.TakeAll(core)
		say(asker, "missing")
		editor.TakeAll(asker)
		editor.Must("s", session.EditMessage{ID: "cleared", Content: []byte(`"secret edit"`)})
		editor.Must("s", session.EditMessage{ID: "missing", Content: []byte(`"correction"`)})
		editor.Must("s", session.CompleteTool{Claim: claim.Ops[0].Dot, Result: []byte(`"secret result"`)})
		clearer.Must("s", session.ClearSession{})
		if !editsComeFirst {
			core.TakeAll(clearer)
		}
		core.MustIngest(editor.All(editor.Feed())...)
		if keys, _ := core.RecordsWith("secret"); len(keys) != 2 {
			t.Fatalf("the edit and the result are in %q, want two records", keys)
		}
		release(core, "s")
		core.TakeAll(clearer)
		runFor(core, 0, true)
		wantShown(core, "", 1, 0)
		if keys, _ := core.RecordsWith("secret"); len(keys) > 0 {
			t.Errorf("edits come first: %v: cleared content is still in %q", editsComeFirst, keys)
		}
		core.TakeAll(asker)
		runFor(core, 0, true)
		wantShown(core, "correction", 0, 0)
	}
}

func TestSessionWithALostOpening(t *testing.T) {
	t.Parallel()
	one, two, core := syncfixture.NewPeer(t, "one"), syncfixture.NewPeer(t, "two"), syncfixture.NewPeer(t, "core")
	one.Must("s", session.OpenSession{Labels: map[string]string{"user": "ann"}})
	two.TakeAll(one)
	two.Must("s", syncfixture.Say("answer"))
	core.MustIngest(two.All(two.Feed())...)
	release(core, "s")
	wantShown(core, "answer", 1, 0)
	core.TakeAll(one)
	runFor(core, 0, false)
	if wantShown(core, "answer", 0, 0); core.Digest().Sum != two.Digest().Sum {
		t.Error("the nodes differ after the opening has come")
	}
}

func TestErasureDoesNotWait(t *testing.T) {
	t.Parallel()
	asker, reader := syncfixture.AnsweredElsewhere(t)
	eraser := syncfixture.NewPeer(t, "eraser")
	eraser.TakeAll(asker)
	eraser.Must("s", session.EraseSession{})
	reader.MustIngest(eraser.All(eraser.Feed())...)
	reader.MustView(func(r session.Reader) error {
		waiting, err := CountWaiting(r)
		if _, refusal := views.View(r, syncfixture.Space, "s"); !errors.Is(refusal, session.ErrSessionErased) || len(waiting) > 0 {
			t.Errorf("the session gives %v, and %v wait", refusal, waiting)
		}
		return err
	})
	runFor(reader, 0, false)
	reader.TakeAll(asker)
	runFor(reader, 0, false)
	for _, said := range []string{"question", "answer"} {
		if keys, _ := reader.RecordsWith(said); len(keys) > 0 {
			t.Errorf("%q is still in %q", said, keys)
		}
	}
	if asker.TakeAll(reader); asker.Digest().Sum != reader.Digest().Sum {
		t.Error("the nodes differ")
	}
}

func TestRetriedErasure(t *testing.T) {
	t.Parallel()
	p, other := syncfixture.NewPeer(t, "edge"), syncfixture.NewPeer(t, "other")
	p.Must("s", session.OpenSession{})
	erase := session.Command{Session: "s", Key: "k", Do: session.EraseSession{Earlier: true}}
	first, err := p.Write(erase)
	if err != nil {
		t.Fatal(err)
	}
	runFor(p, 0, true)
	other.TakeAll(p)
	next := other.Must("s", session.OpenSession{Renew: true}).Session
	for at, id := range map[*syncfixture.Peer]string{p: "s", other: next} {
		erase.Session = id
		if again, err := at.Write(erase); err != nil || !again.Replayed || again.Version.String() != first.Version.String() {
			t.Errorf("retry at %s = %+v, %v; want the first answer", at.ID.Node, again, err)
		}
	}
	other.Must(next, syncfixture.Say("the new session of the name is not erased"))
	erase.Session, erase.Key = "s", "another"
	if _, err := p.Write(erase); !errors.Is(err, session.ErrSessionErased) {
		t.Errorf("an erasure under another key gives %v", err)
	}
}

func TestOpIsAtTheCoreWithItsCauses(t *testing.T) {
	t.Parallel()
	one, two := syncfixture.NewPeer(t, "one"), syncfixture.NewPeer(t, "two")
	two.Must("s", session.OpenSession{})
	one.TakeAll(two)
	one.Must("s", syncfixture.Say("question"))
	two.TakeAll(one)
	version := two.Must("s", syncfixture.Say("answer")).Version
	acks := backlog.Acks{Near: true}
	check := func(want ...bool) {
		t.Helper()
		two.MustView(func(r session.Reader) error {
			for i, d := range []vclock.Dot{two.Dot(1), one.Dot(1), two.Dot(2)} {
				if got, err := acks.Session(r, "two", syncfixture.Space, version).Has(d); got != want[i] || err != nil {
					t.Errorf("Has(%v) = %t, %v; want %t", d, got, err, want[i])
				}
			}
			return nil
		})
	}
	acks.Note(two.Feed(), 2)
	check(true, false, false)
	acks.Note(one.Feed(), 1)
	check(true, true, true)
	acks.Lower(two.Feed(), 0)
	check(false, false, false)
}

// Clients keep a history, and ask for the changes since the version of its last message.
func TestReaderOfAReleasedMessageGetsItsLateCause(t *testing.T) {
	t.Parallel()
	asker, reader := syncfixture.AnsweredElsewhere(t)
	release(reader, "s")
	var since vclock.Vector
	reader.MustView(func(r session.Reader) error {
		messages, _, err := views.Messages(r, syncfixture.Space, "s", session.Query{})
		if err == nil {
			since, err = vclock.ParseRecord(messages[0].Version)
		}
		return err
	})
	reader.TakeAll(asker)
	runFor(reader, 0, false)
	reader.MustView(func(r session.Reader) error {
		changes, _, _, err := changelog.List(r, syncfixture.Space, "s", since, session.Bounds{})
		if len(changes) != 1 || changes[0].Dot != asker.Dot(2).String() {
			t.Errorf("changes = %+v, want the question", changes)
		}
		return err
	})
}

// A cause that does not come holds up its feed for a limited time, whatever the wall clock does.
func TestSpaceFollowerGoesOnWithoutALostCause(t *testing.T) {
	t.Parallel()
	_, reader := syncfixture.AnsweredElsewhere(t)
	reader.WallTime += uint64(1000 * time.Hour.Milliseconds())
	runFor(reader, CauseWait-time.Second, false)
	if told := reader.Follow(new(vclock.Vector)); told != "open" {
		t.Errorf("before the wait is over: told %q", told)
	}
	runFor(reader, CauseWait, false)
	if told := reader.Follow(new(vclock.Vector)); told != "open answer! open" {
		t.Errorf("after the wait: told %q", told)
	}
}
