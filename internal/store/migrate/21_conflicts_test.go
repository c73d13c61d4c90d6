package migrate

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
)

func TestEarlierConflictsAreMarked(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(`"m"`)}}})
	b.PullAll(a)
	for by, r := range map[string]*enginetest.Replica{"a": a, "b": b} {
		value := []byte(`"` + by + `"`)
		r.Do("s", session.EditMessage{ID: "m", Content: value})
		r.Do("s", session.Append{Messages: []session.Draft{{ID: "twice", Role: "user", Content: value}}})
		r.Do("s", session.ClaimTool{Tool: "f", By: by})
		r.Do("s", enginetest.Patch(`{"shelf":"`+by+`"}`))
	}
	a.PullAll(b)
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Call(`[{"id":"c","name":"f"}]`)}})
	a.Do("s", session.RecordApproval{Step: session.StepAsk, Call: "c", Details: []byte(`{}`)})
	want := maps.Clone(a.Tx.Values)
	unmark := func() {
		m, err := session.HeadAt(a.Tx, enginetest.Space, "s")
		if err != nil {
			t.Fatal(err)
		}
		m.HasContested, m.InConflictIndex = false, false
		_, err = session.ClearPrefix(a.Tx, session.NamedKey(enginetest.Space, "s", session.RecContested, ""), -1)
		_, uncleared := session.ClearPrefix(a.Tx, session.NamedKey(enginetest.Space, "s", session.RecAsking, ""), -1)
		err = errors.Join(err, uncleared, a.Tx.Delete(session.LabelKey(enginetest.Space, session.ConflictsHash(), "s")), session.PutHead(a.Tx, enginetest.Space, "s", m))
		if err != nil {
			t.Fatal(err)
		}
	}
	migrate := func() {
		if _, err := merge.FindConflicts(a.Tx, enginetest.Space, "s"); err != nil {
			t.Fatal(err)
		}
	}
	unmark()
	for range 2 {
		migrate()
		if got := a.View("s").Conflicts; len(got) != 4 || !maps.EqualFunc(a.Tx.Values, want, slices.Equal) {
			t.Fatalf("after the migration the conflicts are %v, and the records %q", got, session.SortedKeys(a.Tx.Values))
		}
	}

	// A damaged ledger must not hide the open approvals behind it.
	unmark()
	firstLedger := session.NamedKey(enginetest.Space, "s", session.RecTool, "!")
	if err := a.Tx.Put(firstLedger, []byte("damaged")); err != nil {
		t.Fatal(err)
	}
	a.Tx.Broken[string(firstLedger)] = true
	migrate()
	for key := range want {
		if _, stored := a.Tx.Values[key]; !stored {
			t.Errorf("beside a damaged ledger, the migration leaves out the record %q", key)
		}
	}
	if err := a.Tx.Delete(firstLedger); err != nil {
		t.Fatal(err)
	}
	delete(a.Tx.Broken, string(firstLedger))

	// A damaged record must still lead to a repair.
	unmark()
	a.Tx.Broken[string(session.NamedKey(enginetest.Space, "s", session.RecEdits, "m"))] = true
	migrate()
	if _, err := views.View(a.Tx, enginetest.Space, "s"); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("the view of damaged edits gives %v, want the damage", err)
	}
}
