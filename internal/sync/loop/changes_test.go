package loop

import (
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// follow reads all changes of the space behind a cursor, one op at a time. It returns their types, or the contents of
// messages, with a ! for an early one.
func (p *peer) follow(cursor *vclock.Vector) string {
	p.t.Helper()
	var words []string
	for more := true; more; {
		var page Page
		p.view(func(r session.Reader) (err error) {
			page, err = SpacePage(r, space, *cursor, session.Bounds{Count: 1, Bytes: 1 << 20}, session.ChangesIn(r), true)
			return err
		})
		for _, c := range page.Changes {
			word := c.Type
			if c.Message != nil {
				word = strings.Trim(string(c.Message.Content), `"`)
			}
			if c.Early {
				word += "!"
			}
			words = append(words, word)
		}
		*cursor, more = page.Next, page.More
	}
	return strings.Join(words, " ")
}

// answeredElsewhere returns a node that has an answer and a later session of its author, but not the question.
func answeredElsewhere(t *testing.T) (asker, reader *peer) {
	t.Helper()
	asker, agent, reader := newPeer(t, "asker"), newPeer(t, "agent"), newPeer(t, "reader")
	asker.must("s", session.OpenSession{})
	reader.ingest(asker.frame(asker.feed(), 1, 1))
	asker.must("s", say("question"))
	agent.ingest(asker.frame(asker.feed(), 1, 2))
	agent.must("s", say("answer"))
	agent.must("other", session.OpenSession{})
	reader.ingest(agent.frame(agent.feed(), 1, 2))
	return asker, reader
}

func TestSpaceFollowerGetsTheQuestionFirst(t *testing.T) {
	t.Parallel()
	asker, reader := answeredElsewhere(t)
	reader.must("local", session.OpenSession{})
	var cursor vclock.Vector
	if told := reader.follow(&cursor); told != "open open" {
		t.Errorf("without the question: told %q", told)
	}
	reader.ingest(asker.frame(asker.feed(), 2, 1))
	if told := reader.follow(&cursor); told != "question answer open" {
		t.Errorf("with the question: told %q", told)
	}
}

// A cause that does not come holds up its feed for a limited time, whatever the wall clock does.
func TestSpaceFollowerGoesOnWithoutALostCause(t *testing.T) {
	t.Parallel()
	_, reader := answeredElsewhere(t)
	reader.wall += uint64(1000 * time.Hour.Milliseconds())
	reader.runFor(CauseWait-time.Second, false)
	if told := reader.follow(new(vclock.Vector)); told != "open" {
		t.Errorf("before the wait is over: told %q", told)
	}
	reader.runFor(CauseWait, false)
	if told := reader.follow(new(vclock.Vector)); told != "open answer! open" {
		t.Errorf("after the wait: told %q", told)
	}
}

func TestSpaceFollowerGetsARetryOnce(t *testing.T) {
	t.Parallel()
	a, z := newPeer(t, "a"), newPeer(t, "z")
	for _, p := range []*peer{a, z} {
		for _, cmd := range []session.Command{
			{Session: "s", Key: "1", Do: session.OpenSession{}},
			{Session: "s", Key: "2", Do: say("pay")},
			{Session: "gone", Do: session.OpenSession{}},
			{Session: "gone", Key: "3", Do: session.EraseSession{}},
		} {
			if _, err := p.write(cmd); err != nil {
				t.Fatal(err)
			}
		}
	}
	a.ingest(z.frame(z.feed(), 1, 4))
	if told := a.follow(new(vclock.Vector)); told != "open pay erased erase repeat repeat erased repeat" {
		t.Errorf("told %q", told)
	}
}

// An upgrade finds the retries that an earlier version merged as writes of their own. So does
// the next upgrade after the node has gone back to that version.
func TestUpgradeFindsRepeats(t *testing.T) {
	t.Parallel()
	a, z := newPeer(t, "a"), newPeer(t, "z")
	for _, p := range []*peer{a, z} {
		for id, do := range map[string]session.Action{"messages": say("hi"), "context": session.PatchContext{Patch: []byte(`{"a":1}`)}} {
			p.must(id, session.OpenSession{Context: []byte(`{"a":0}`)})
			if _, err := p.write(session.Command{Session: id, Key: "k", Do: do}); err != nil {
				t.Fatal(err)
			}
		}
	}
	a.ingest(z.frame(z.feed(), 1, 4))
	for _, earlierRan := range []bool{true, false, true} {
		a.update(func(tx session.Tx) error {
			if earlierRan {
				if err := tx.Put([]byte("n/kinds"), []byte{byte(session.LastKind)}); err != nil {
					return err
				}
			}
			if _, looked, err := Unapplied(tx); err != nil || looked == earlierRan {
				t.Errorf("an earlier version ran: %v; Unapplied has looked: %v, %v", earlierRan, looked, err)
			}
			if due, err := Retried(tx); err != nil || len(due) != 1 || due[0].Feed != z.feed() {
				t.Errorf("Retried = %+v, %v; want the second patch", due, err)
			}
			return Applied(tx)
		})
	}
}
