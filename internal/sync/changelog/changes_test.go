package changelog_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/migrate/legacy"
	"github.com/causeway-sync/causeway/internal/sync/fixture"
	"github.com/causeway-sync/causeway/vclock"
)

func TestSpaceFollowerGetsTheQuestionFirst(t *testing.T) {
	t.Parallel()
	asker, reader := fixture.AnsweredElsewhere(t)
	reader.Must("local", session.OpenSession{})
	var cursor vclock.Vector
	if told := reader.Follow(&cursor); told != "open open" {
		t.Errorf("without the question: told %q", told)
	}
	reader.MustIngest(asker.Frame(asker.Feed(), 2, 1))
	if told := reader.Follow(&cursor); told != "question answer open" {
		t.Errorf("with the question: told %q", told)
	}
}

func TestSpaceFollowerGetsARetryOnce(t *testing.T) {
	t.Parallel()
	a, z := fixture.NewPeer(t, "a"), fixture.NewPeer(t, "z")
	for _, p := range []*fixture.Peer{a, z} {
		for _, cmd := range []session.Command{
			{Session: "s", Key: "1", Do: session.OpenSession{}},
			{Session: "s", Key: "2", Do: fixture.Say("pay")},
			{Session: "gone", Do: session.OpenSession{}},
			{Session: "gone", Key: "3", Do: session.EraseSession{}},
		} {
			if _, err := p.Write(cmd); err != nil {
				t.Fatal(err)
			}
		}
	}
	a.MustIngest(z.Frame(z.Feed(), 1, 4))
	if told := a.Follow(new(vclock.Vector)); told != "open pay erased erase repeat repeat erased repeat" {
		t.Errorf("told %q", told)
	}
}

// An upgrade finds the retries that an earlier version merged as writes of their own. So does
// the next upgrade after the node has gone back to that version.
func TestUpgradeFindsRepeats(t *testing.T) {
	t.Parallel()
	a, z := fixture.NewPeer(t, "a"), fixture.NewPeer(t, "z")
	for _, p := range []*fixture.Peer{a, z} {
		for id, do := range map[string]session.Action{"messages": fixture.Say("hi"), "context": session.PatchContext{Patch: []byte(`{"a":1}`)}} {
			p.Must(id, session.OpenSession{Context: []byte(`{"a":0}`)})
			if _, err := p.Write(session.Command{Session: id, Key: "k", Do: do}); err != nil {
				t.Fatal(err)
			}
		}
	}
	a.MustIngest(z.Frame(z.Feed(), 1, 4))
	for _, earlierRan := range []bool{true, false, true} {
		a.MustUpdate(func(tx session.Tx) error {
			if earlierRan {
				if err := tx.Put([]byte("n/kinds"), []byte{byte(session.LastKind)}); err != nil {
					return err
				}
			}
			if _, looked, err := legacy.Unapplied(tx); err != nil || looked == earlierRan {
				t.Errorf("an earlier version ran: %v; Unapplied has looked: %v, %v", earlierRan, looked, err)
			}
			if due, err := legacy.Retried(tx); err != nil || len(due) != 1 || due[0].Feed != z.Feed() {
				t.Errorf("Retried = %+v, %v; want the second patch", due, err)
			}
			return legacy.Applied(tx)
		})
	}
}
