package enginetest

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
)

func copyOfStore(tx *Store) *Store {
	other := NewStore()
	other.Values = maps.Clone(tx.Values)
	return other
}

// scannedConflicts is the slow twin of a view: it looks at each edited message, each repeated put and each ledger.
func scannedConflicts(t testing.TB, r *Replica, id string, m session.Head) []session.Conflict {
	tx := copyOfStore(r.Tx)
	for kind, mark := range map[byte]byte{session.RecEdits: session.RecEdits, session.RecPuts: session.RecEdits, session.RecTool: session.RecTool} {
		prefix := string(session.NamedKey(Space, id, kind, ""))
		for _, key := range r.KeysBelow(prefix) {
			if name := key[len(prefix):]; kind != session.RecTool || !session.IsApprovalKey(name) {
				tx.Values[string(session.ContestedKey(Space, id, mark, name))] = []byte{}
			}
		}
	}
	m.HasContested = true
	doc, err := views.ViewOf(tx, Space, id, &m)
	if err != nil {
		t.Fatal(err)
	}
	return doc.Conflicts
}

// ConflictsEqualAScan compares the marks and the index of a replica with what a scan of its records gives.
func ConflictsEqualAScan(t testing.TB, r *Replica) {
	names, err := session.SessionNames(r.Tx, Space, "", 0)
	if err != nil {
		t.Fatal(err)
	}
	byName := AllListed(t, r.Tx, listing.ListQuery{Contested: true, ByName: true, Limit: 1})
	byActivity := AllListed(t, r.Tx, listing.ListQuery{Contested: true, Limit: 1})
	slices.Sort(byActivity)
	if !slices.Equal(byName, byActivity) {
		t.Fatalf("%s lists %v by name, and %v by activity", r.Origin, byName, byActivity)
	}
	anew := copyOfStore(r.Tx)
	_, err = session.ClearPrefix(anew, session.LabelPrefix(Space, session.ConflictsHash()), -1)
	for _, id := range names {
		m, unread := session.HeadAt(r.Tx, Space, id)
		if err := errors.Join(err, unread); err != nil {
			t.Fatal(err)
		}
		if m.Visible() {
			want := scannedConflicts(t, r, id, *m)
			if got, want := Marshal(r.TB, r.View(id).Conflicts), Marshal(r.TB, want); got != want {
				t.Fatalf("%s shows the conflicts %s in %s, a scan finds %s", r.Origin, got, id, want)
			}
			redactionOnItsWay := m.PutAgain && m.HasContested && len(want) == 0 // an emptied put cannot be compared
			if listed := slices.Contains(byName, id); listed != (len(want) > 0) && !redactionOnItsWay {
				t.Fatalf("%s lists %s: %v, and it has the conflicts %s", r.Origin, id, listed, Marshal(r.TB, want))
			}
		}
		if !m.Erased {
			m.HasContested, m.InConflictIndex = false, false
			_, err = session.ClearPrefix(anew, session.NamedKey(Space, id, session.RecContested, ""), -1)
			_, unread = session.ClearPrefix(anew, session.NamedKey(Space, id, session.RecAsking, ""), -1)
			err = errors.Join(err, unread, session.PutHead(anew, Space, id, m))
			_, unread = merge.FindConflicts(anew, Space, id)
		}
		if err := errors.Join(err, unread); err != nil {
			t.Fatal(err)
		}
	}
	if !maps.EqualFunc(anew.Values, r.Tx.Values, slices.Equal) {
		t.Fatalf("%s has the records %q, a scan makes %q", r.Origin, session.SortedKeys(r.Tx.Values), session.SortedKeys(anew.Values))
	}
}
