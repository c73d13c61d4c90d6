package changelog_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/vclock"
)

func TestSpaceFollowerGetsTheQuestionFirst(t *testing.T) {
	t.Parallel()
	asker, reader := syncfixture.AnsweredElsewhere(t)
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
	a, z := syncfixture.NewPeer(t, "a"), syncfixture.NewPeer(t, "z")
	for _, p := range []*syncfixture.Peer{a, z} {
		for _, cmd := range []session.Command{
			{Session: "s", Key: "1", Do: session.OpenSession{}},
			{Session: "s", Key: "2", Do: syncfixture.Say("pay")},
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
