package loop

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// runFor starts the node's sweep, and runs it once a minute.
func (p *peer) runFor(d time.Duration, level bool) {
	p.t.Helper()
	h := &sweeper{stub: &stub{disk: p.disk}, level: level, held: true}
	s := Sweep{Host: h, Node: p.id.Node}
	for ; h.ran <= d; h.ran += time.Minute {
		s.Do()
	}
	if h.later > 0 {
		p.t.Fatalf("%d steps of the sweep failed", h.later)
	}
}

func (p *peer) release(id string) {
	p.t.Helper()
	p.update(func(tx session.Tx) error {
		_, err := replica.Release(tx, space, id)
		return err
	})
}

// wantShown checks the messages of the session "s", its missing ops, and how many ops of the space wait.
func (p *peer) wantShown(messages string, missing int, waiting uint64) {
	p.t.Helper()
	var doc session.Document
	var totals replica.Totals
	p.view(func(r session.Reader) (err error) {
		if doc, err = session.View(r, space, "s"); err == nil {
			totals, err = replica.Count(r, space)
		}
		return err
	})
	got := strings.ReplaceAll(strings.Join(p.messages("s"), " "), `"`, "")
	if got != messages || len(doc.MissingOps) != missing || totals.Waiting != waiting {
		p.t.Fatalf("%s shows %q without %v, and %d ops wait; want %q, %d and %d", p.id.Node, got, doc.MissingOps, totals.Waiting, messages, missing, waiting)
	}
}

func TestWaitingEnds(t *testing.T) {
	t.Parallel()
	asker, reader := answeredElsewhere(t)
	reader.runFor(3*LostCauseWait, false)
	reader.runFor(LostCauseWait/2, true)
	reader.wantShown("", 0, 1)
	reader.runFor(LostCauseWait/2, true) // after a restart
	reader.wantShown("answer", 1, 0)
	reader.update(func(tx session.Tx) error { return RebuildSession(tx, space, "s") })
	reader.wantShown("answer", 1, 0)

	reader.ingest(asker.frame(asker.feed(), 2, 1))
	reader.runFor(0, false)
	reader.wantShown("question answer", 0, 0)
	if asker.takeAll(reader); asker.digest().Sum != reader.digest().Sum {
		t.Error("the node that did without the question differs from the one that did not")
	}
}

func TestWriteAfterAReleaseIsShownEverywhere(t *testing.T) {
	t.Parallel()
	_, reader := answeredElsewhere(t)
	reader.release("s")
	reader.must("s", say("thanks"))
	core := newPeer(t, "core")
	core.takeAll(reader)
	core.runFor(0, true)
	core.wantShown("answer thanks", 1, 0)
}

func TestSessionWithALostOpening(t *testing.T) {
	t.Parallel()
	one, two, core := newPeer(t, "one"), newPeer(t, "two"), newPeer(t, "core")
	one.must("s", session.OpenSession{Labels: map[string]string{"user": "ann"}})
	two.takeAll(one)
	two.must("s", say("answer"))
	core.ingest(two.all(two.feed())...)
	core.release("s")
	core.wantShown("answer", 1, 0)
	core.takeAll(one)
	core.runFor(0, false)
	if core.wantShown("answer", 0, 0); core.digest().Sum != two.digest().Sum {
		t.Error("the nodes differ after the opening has come")
	}
}

func TestErasureDoesNotWait(t *testing.T) {
	t.Parallel()
	asker, reader := answeredElsewhere(t)
	eraser := newPeer(t, "eraser")
	eraser.takeAll(asker)
	eraser.must("s", session.EraseSession{})
	reader.ingest(eraser.all(eraser.feed())...)
	reader.view(func(r session.Reader) error {
		waiting, err := CountWaiting(r)
		if _, refusal := session.View(r, space, "s"); !errors.Is(refusal, session.ErrSessionErased) || len(waiting) > 0 {
			t.Errorf("the session gives %v, and %v wait", refusal, waiting)
		}
		return err
	})
	reader.runFor(0, false)
	reader.takeAll(asker)
	reader.runFor(0, false)
	for _, said := range []string{"question", "answer"} {
		if keys, _ := reader.recordsWith(said); len(keys) > 0 {
			t.Errorf("%q is still in %q", said, keys)
		}
	}
	if asker.takeAll(reader); asker.digest().Sum != reader.digest().Sum {
		t.Error("the nodes differ")
	}
}

func TestRetriedErasure(t *testing.T) {
	t.Parallel()
	p, other := newPeer(t, "edge"), newPeer(t, "other")
	p.must("s", session.OpenSession{})
	erase := session.Command{Session: "s", Key: "k", Do: session.EraseSession{Earlier: true}}
	first, err := p.write(erase)
	if err != nil {
		t.Fatal(err)
	}
	p.runFor(0, true)
	other.takeAll(p)
	next := other.must("s", session.OpenSession{Renew: true}).Session
	for at, id := range map[*peer]string{p: "s", other: next} {
		erase.Session = id
		if again, err := at.write(erase); err != nil || !again.Replayed || again.Version.String() != first.Version.String() {
			t.Errorf("retry at %s = %+v, %v; want the first answer", at.id.Node, again, err)
		}
	}
	other.must(next, say("the new session of the name is not erased"))
	erase.Session, erase.Key = "s", "another"
	if _, err := p.write(erase); !errors.Is(err, session.ErrSessionErased) {
		t.Errorf("an erasure under another key gives %v", err)
	}
}

// Nodes write, get parts of single feeds, and give up on causes, in any order. Whenever two nodes show the same ops,
// they show the same session.
func TestNodesWithHolesAgree(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		nodes := []*peer{newPeer(t, "a"), newPeer(t, "b"), newPeer(t, "c"), newPeer(t, "d")}
		nodes[0].must("s", session.OpenSession{})
		agree := func(p, q *peer) {
			if p.release("s"); p.digest().Sum != q.digest().Sum {
				rt.Fatalf("%s and %s differ", p.id.Node, q.id.Node)
			}
		}
		for step := range 60 {
			p := nodes[rapid.IntRange(0, 3).Draw(rt, "node")]
			switch kind := rapid.IntRange(0, 4).Draw(rt, "kind"); kind {
			case 0, 1:
				from := nodes[rapid.IntRange(0, 3).Draw(rt, "from")]
				if next := p.head(from.feed()).Seq + 1; next <= from.head(from.feed()).Seq {
					p.ingest(from.frame(from.feed(), next, rapid.IntRange(1, 5).Draw(rt, "ops")))
				}
			case 2:
				p.release("s")
			default:
				_, err := p.write(session.Command{Session: "s", Do: drawWrite(rt, p, step)})
				if err != nil && !slices.ContainsFunc([]error{session.ErrNoSession, session.ErrSessionExists, session.ErrSessionErased},
					func(refusal error) bool { return errors.Is(err, refusal) }) {
					rt.Fatal(err)
				}
			}
		}
		patient := newPeer(t, "patient")
		for _, p := range nodes {
			p.release("s")
			copied := newPeer(t, "copy")
			copied.takeAll(p)
			agree(copied, p)
			patient.ingest(p.all(p.feed())...)
		}
		for _, p := range nodes {
			p.takeAll(patient)
			agree(p, patient)
		}
	})
}

func drawWrite(rt *rapid.T, p *peer, step int) session.Action {
	word := fmt.Sprint("w", step, " ")
	var shown session.Text
	var messages []session.Message
	p.view(func(r session.Reader) error { // both are empty if there is no session or text yet
		shown, _ = session.ReadText(r, new(session.Texts), space, "s", "note")
		messages, _, _ = session.Messages(r, space, "s", session.Query{})
		return nil
	})
	choices := []session.Action{
		say(word), say(word), session.OpenSession{},
		session.PatchContext{Patch: fmt.Appendf(nil, `{"k%d":%d}`, step%2, step)},
		session.PatchLabels{Set: map[string]string{"k": word}},
		session.EditText{Name: "note", Edits: []text.Edit{{Pos: len(shown.Text), Ins: word}}},
		session.EditText{Name: "note", Edits: []text.Edit{{Del: len(shown.Text) / 2, Ins: word}}},
	}
	if len(messages) > 0 {
		choices = append(choices, session.EditMessage{ID: messages[len(messages)-1].ID, Content: fmt.Appendf(nil, "%q", word)})
	}
	if step > 55 {
		choices = append(choices, session.EraseSession{})
	}
	return choices[rapid.IntRange(0, len(choices)-1).Draw(rt, "write")]
}

func TestOpIsAtTheCoreWithItsCauses(t *testing.T) {
	t.Parallel()
	one, two := newPeer(t, "one"), newPeer(t, "two")
	two.must("s", session.OpenSession{})
	one.takeAll(two)
	one.must("s", say("question"))
	two.takeAll(one)
	version := two.must("s", say("answer")).Version
	acks := Acks{Near: true}
	check := func(want ...bool) {
		t.Helper()
		two.view(func(r session.Reader) error {
			for i, d := range []vclock.Dot{two.dot(1), one.dot(1), two.dot(2)} {
				if got, err := acks.Session(r, "two", space, version).Has(d); got != want[i] || err != nil {
					t.Errorf("Has(%v) = %t, %v; want %t", d, got, err, want[i])
				}
			}
			return nil
		})
	}
	acks.Note(two.feed(), 2)
	check(true, false, false)
	acks.Note(one.feed(), 1)
	check(true, true, true)
	acks.Lower(two.feed(), 0)
	check(false, false, false)
}

// Clients keep a history, and ask for the changes since the version of its last message.
func TestReaderOfAReleasedMessageGetsItsLateCause(t *testing.T) {
	t.Parallel()
	asker, reader := answeredElsewhere(t)
	reader.release("s")
	var since vclock.Vector
	reader.view(func(r session.Reader) error {
		messages, _, err := session.Messages(r, space, "s", session.Query{})
		if err == nil {
			since, err = vclock.ParseRecord(messages[0].Version)
		}
		return err
	})
	reader.takeAll(asker)
	reader.runFor(0, false)
	reader.view(func(r session.Reader) error {
		changes, _, _, err := Changes(r, space, "s", since, session.Bounds{})
		if len(changes) != 1 || changes[0].Dot != asker.dot(2).String() {
			t.Errorf("changes = %+v, want the question", changes)
		}
		return err
	})
}
