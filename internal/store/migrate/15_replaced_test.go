package migrate

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

func TestSessionsWithValuesGetNotices(t *testing.T) {
	t.Parallel()
	for mark, want := range map[string]int{"": 1, "shop\x00a": 1, allNoted: 0} {
		p := syncfixture.NewPeer(t, "core-1")
		p.Must("context", session.OpenSession{Context: []byte(`{"a":0}`)})
		p.Talk("messages", 2)
		p.MustUpdate(func(tx session.Tx) error { return tx.Put(replacedKey, []byte(mark)) })
		wantNotices := func(when string, want int) {
			t.Helper()
			p.MustView(func(r session.Reader) error {
				notices, err := session.Replacements(r, 0, 0, 10)
				if len(notices) != want {
					t.Errorf("mark %q, %s: the notices are %v, want %d", mark, when, notices, want)
				}
				return err
			})
		}
		if err := migrateUntil(p.Disk, neverKilled); err != nil {
			t.Fatal(err)
		}
		wantNotices("after the migration", want)
		p.Must("context", session.EraseSession{})
		wantNotices("after the erasure", 0)
	}
}

// A store that ran with a retention which kept replaced values still keeps them after all migrations.
func TestMigrationsDoNotBeginToFree(t *testing.T) {
	t.Parallel()
	p := incompleteStore(t, 2)
	p.MustUpdate(func(tx session.Tx) error { return new(sweep.Forgetting).Notice(tx, nil, time.Second) })
	if err := migrateUntil(p.Disk, neverKilled); err != nil {
		t.Fatal(err)
	}
	p.MustView(func(r session.Reader) error {
		frees, err := sweep.FreesReplaced(r, syncconfig.Keys{})
		if frees {
			t.Error("replaced values are freed")
		}
		return err
	})
}
