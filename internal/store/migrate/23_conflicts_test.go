package migrate

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
)

func TestEarlierIndexOfConflictsIsMended(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	for _, id := range []string{"differs", "equal"} {
		a.Do(id, session.OpenSession{})
	}
	b.PullAll(a)
	for desk, r := range map[string]*enginetest.Replica{"returns": a, "billing": b} {
		r.Do("differs", session.PatchLabels{Set: map[string]string{"desk": desk}})
		r.Do("equal", session.PatchLabels{Set: map[string]string{"desk": "front"}})
	}
	a.PullAll(b)
	a.Do("equal", session.ClaimTool{Tool: "f", By: "a"})
	want := maps.Clone(a.Tx.Values)

	m, err := session.HeadAt(a.Tx, enginetest.Space, "differs")
	if err != nil || !m.InConflictIndex {
		t.Fatalf("the head is %+v, %v; want one in the index of conflicts", m, err)
	}
	m.InConflictIndex = false
	entry := session.LabelKey(enginetest.Space, session.ConflictsHash(), "differs")
	if err := errors.Join(a.Tx.Delete(entry), session.PutHead(a.Tx, enginetest.Space, "differs", m)); err != nil {
		t.Fatal(err)
	}
	m, err = session.HeadAt(a.Tx, enginetest.Space, "equal")
	ledgers, unread := session.ScanNamed(a.Tx, enginetest.Space, "equal", session.RecTool, session.LedgerDecoder)
	if err := errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	m.HasContested, m.InConflictIndex = true, true
	mark := session.ContestedKey(enginetest.Space, "equal", session.RecTool, session.SortedKeys(ledgers)[0])
	entry = session.LabelKey(enginetest.Space, session.ConflictsHash(), "equal")
	if err := errors.Join(a.Tx.Put(mark, nil), a.Tx.Put(entry, nil), session.PutHead(a.Tx, enginetest.Space, "equal", m)); err != nil {
		t.Fatal(err)
	}

	for _, id := range []string{"differs", "equal", "differs"} {
		if _, err := merge.RecheckConflicts(a.Tx, enginetest.Space, id); err != nil {
			t.Fatal(err)
		}
	}
	if !maps.EqualFunc(a.Tx.Values, want, slices.Equal) {
		t.Errorf("after the migration the records are %q, want %q", session.SortedKeys(a.Tx.Values), session.SortedKeys(want))
	}
}
