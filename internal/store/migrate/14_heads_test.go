package migrate

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

var instruction = session.Append{Messages: []session.Draft{{ID: "m", Role: "system", Content: []byte(`"Be brief."`)}}}

// makeIncomplete leaves a session as the first release stored it.
func makeIncomplete(tx session.Tx, space, id string) error {
	m, err := session.HeadAt(tx, space, id)
	if err != nil {
		return err
	}
	m.Incomplete = true
	m.Top = clocksync.Stamp{}
	_, err = session.ClearPrefix(tx, session.NamedKey(space, id, session.RecSystem, ""), -1)
	return errors.Join(err, session.PutHead(tx, space, id, m))
}

// After the migration, a write with an untrusted clock outranks what it has seen, and the system message is listed. That
// also holds if a record was damaged during the migration.
func TestCompletedHeadHasRankAndSystemMessages(t *testing.T) {
	t.Parallel()
	const space = enginetest.Space
	for _, last := range []session.Action{
		session.PatchContext{Patch: []byte(`{"x":1}`)},
		session.EditMessage{ID: "m", Content: []byte(`1`)},
		session.RedactMessage{ID: "m"},
	} {
		for _, damaged := range []bool{false, true} {
			r := enginetest.NewReplica(t, "a")
			r.Do("s", session.OpenSession{Context: []byte(`{"y":1}`)})
			system := r.Do("s", instruction).Ops[0]
			seen := r.Do("s", last).Ops[0]
			want := maps.Clone(r.Tx.Values)
			for _, op := range []session.Op{system, seen} {
				r.Tx.Broken[string(session.OpKey(space, op.Dot.Origin, op.Dot.Seq))] = damaged
			}
			if err := makeIncomplete(r.Tx, space, "s"); err != nil {
				t.Fatal(err)
			}
			if _, err := CompleteHead(r.Tx, space, "s"); err != nil {
				t.Fatal(err)
			}
			clear(r.Tx.Broken)
			if !damaged && !maps.EqualFunc(r.Tx.Values, want, slices.Equal) {
				t.Errorf("after %T the records differ from those that this release writes", last)
			}
			if _, listed := r.Tx.Values[string(session.SystemKey(space, "s", 2))]; !listed {
				t.Errorf("after %T, damaged %t: the system message is not listed", last, damaged)
			}
			r.Trust = clocksync.Unsynced
			op := r.Do("s", session.PatchContext{Patch: []byte(`{"y":2}`)}).Ops[0]
			if !conflict.Beats(conflict.Value{Stamp: op.Stamp}, conflict.Value{Stamp: seen.Stamp}) || op.Made().Wall != r.Wall {
				t.Errorf("after %T of rank %v, damaged %t: rank %v, made at %v", last, seen.Stamp, damaged, op.Stamp, op.Made())
			}
		}
	}
}

// incompleteStore returns a store with sessions of the first release in two spaces.
func incompleteStore(t *testing.T, sessions int) *syncfixture.Peer {
	p := syncfixture.NewPeer(t, "edge-1")
	p.MustUpdate(func(tx session.Tx) error {
		for i := range sessions {
			space, id := []string{syncfixture.Space, "mall"}[i%2], fmt.Sprint("s", i)
			open := session.OpenSession{Context: []byte(`{"y":1}`), Labels: map[string]string{"user": id}}
			for _, do := range []session.Action{open, instruction} {
				if _, err := p.Rep.Write(tx, p.Moment(), session.Command{Space: space, Session: id, Do: do}); err != nil {
					return err
				}
			}
			if err := makeIncomplete(tx, space, id); err != nil {
				return err
			}
		}
		return nil
	})
	return p
}

var errKilled = errors.New("the process is killed")

// migrateUntil runs all migrations, and fails each transaction once the store has that many commits.
func migrateUntil(disk *memstore.Mem, commits uint64) error {
	update := func(do func(session.Tx) error) error {
		if disk.Commits() >= commits {
			return errKilled
		}
		return disk.Update(do)
	}
	if err := AtStart(update, false); err != nil {
		return err
	}
	nothing := func() error { return nil }
	return InBackground(Host{View: disk.View, Update: update, RenewTombstones: nothing, RecordUploads: nothing})
}

const neverKilled = 1 << 62

// A node that is killed after any commit of its migrations ends with the same records after its next start.
func TestMigrationsSurviveAKill(t *testing.T) {
	t.Parallel()
	p := incompleteStore(t, indexBatch+2)
	old := p.Disk.Clone()
	if err := migrateUntil(p.Disk, neverKilled); err != nil {
		t.Fatal(err)
	}
	want, last := p.Records(), p.Disk.Commits()
	for commits := old.Commits() + 1; commits < last; commits++ {
		p.Disk = old.Clone()
		if err := migrateUntil(p.Disk, commits); !errors.Is(err, errKilled) {
			t.Fatalf("killed at commit %d of %d: %v", commits, last, err)
		}
		if err := migrateUntil(p.Disk, neverKilled); err != nil {
			t.Fatal(err)
		}
		if !maps.EqualFunc(p.Records(), want, slices.Equal) {
			t.Errorf("killed at commit %d of %d: the records differ", commits, last)
		}
	}
}

// Only a session whose head is damaged is left to its repair.
func TestDamageLeavesNoIncompleteHead(t *testing.T) {
	t.Parallel()
	p := incompleteStore(t, 6)
	random := rand.New(rand.NewPCG(1, 2))
	if !p.Disk.Rot(session.HeadKey(syncfixture.Space, "s0"), random) || !p.Disk.Rot(session.LogKey(syncfixture.Space, "s2", 1), random) {
		t.Fatal("nothing was damaged")
	}
	if err := AtStart(p.Disk.Update, false); err != nil {
		t.Fatal(err)
	}
	p.MustView(func(r session.Reader) error {
		for _, s := range []sessionID{{"mall", "s1"}, {syncfixture.Space, "s2"}, {syncfixture.Space, "s4"}} {
			if m, err := session.HeadAt(r, s.space, s.id); err != nil || m.Incomplete {
				t.Errorf("%v has the head %+v, %v", s, m, err)
			}
		}
		return nil
	})
}
