package releases

import (
	"compress/gzip"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// The migrations leave the sessions of each release as a restore of its backup does, and as a repair does.
func TestStoredSessionsAreMigratedAsRepaired(t *testing.T) {
	t.Parallel()
	Each(t, All, func(t *testing.T, r Release) {
		dir := r.Unpack(t, "dev")
		for _, node := range []string{"core-1/store", "edge-1"} {
			old := openStore(t, filepath.Join(dir, node))
			restored := restoreCopy(t, old)
			migrated := migrateAndRepair(t, old)
			compareSessions(t, "a restore of "+node, migrateAndRepair(t, restored), migrated)
		}
	})
}

// The same holds for a backup that the release itself wrote, with its increment.
func TestStoredBackupIsMigratedAsRepaired(t *testing.T) {
	t.Parallel()
	Each(t, Since(answeredSince), func(t *testing.T, r Release) {
		dir, target := r.Unpack(t, "answered"), t.TempDir()
		restorer := backup.NewRestorer(nil, target, false)
		for _, name := range []string{fullBackup, increment} {
			file, err := os.Open(filepath.Join(dir, name))
			must(t, err)
			plain, err := gzip.NewReader(file)
			must(t, err)
			_, _, err = restorer.Add(plain)
			must(t, errors.Join(err, file.Close()))
		}
		must(t, errors.Join(restorer.Finish(), restorer.Close()))
		migrated := migrateAndRepair(t, openStore(t, filepath.Join(dir, "edge-1")))
		compareSessions(t, "a restore", migrateAndRepair(t, openStore(t, target)), migrated)
	})
}

func openStore(t *testing.T, dir string) *store.Store {
	t.Helper()
	s, err := store.Open(store.DefaultOptions(dir))
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s
}

// restoreCopy returns a new store with those records of s that a restore of a full backup writes.
func restoreCopy(t *testing.T, s *store.Store) *store.Store {
	t.Helper()
	restored := openStore(t, t.TempDir())
	must(t, restored.Prepare(func(tx session.Tx) error {
		return s.View(func(r session.Reader) error {
			for e, err := range r.Scan(nil, nil, false) {
				if kind, _ := inventory.OfKey(string(e.Key)); err == nil && kind.Fate == inventory.Restored {
					err = tx.Put(e.Key, e.Value)
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
	}))
	return restored
}

// migratedSession is what migrations 14, 15 and 21 store about a session.
type migratedSession struct {
	rank      string
	systems   string // the slots of the system messages
	notice    bool   // of replaced values
	conflicts string // the marks, and whether the index has the session
}

// migrateAndRepair runs all migrations, and returns the sessions. It checks that a rebuild of each finds nothing more.
func migrateAndRepair(t *testing.T, s *store.Store) map[string]migratedSession {
	t.Helper()
	nothing := func() error { return nil }
	must(t, migrate.AtStart(s.Prepare, s.Foreign()))
	must(t, migrate.InBackground(migrate.Host{View: s.View, Update: s.Prepare, RenewTombstones: nothing, RecordUploads: nothing}))

	migrated := map[string]migratedSession{}
	must(t, s.Prepare(func(tx session.Tx) error {
		spaces, err := replica.Spaces(tx)
		must(t, err)
		for _, space := range spaces {
			ids, err := session.SessionNames(tx, space, "", 0)
			must(t, err)
			for _, id := range ids {
				before := readMigrated(t, tx, space, id)
				must(t, repair.RebuildSession(tx, space, id))
				after := readMigrated(t, tx, space, id)
				if after.rank != before.rank || after.systems != before.systems || after.conflicts != before.conflicts || after.notice && !before.notice {
					t.Errorf("session %s is %+v after the migrations, and %+v after a repair", id, before, after)
				}
				migrated[space+"/"+id] = before
			}
		}
		return nil
	}))
	if len(migrated) == 0 {
		t.Error("the store has no sessions")
	}
	return migrated
}

func readMigrated(t *testing.T, r session.Reader, space, id string) migratedSession {
	t.Helper()
	m, err := session.HeadAt(r, space, id)
	must(t, err)
	if m.Incomplete {
		t.Errorf("the head of session %s is incomplete", id)
	}
	var systems strings.Builder
	for e, err := range r.Scan(session.NamedKey(space, id, session.RecSystem, ""), nil, false) {
		must(t, err)
		fmt.Fprintf(&systems, "%x ", e.Key[len(e.Key)-8:])
	}
	// The sweep of the release may have dated a notice before the node stopped. That changes the notice's key.
	notices, err := session.ReplacementsFrom(r, session.Replacement{}, math.MaxUint64, math.MaxInt)
	must(t, err)
	notice := slices.ContainsFunc(notices, func(n session.Replacement) bool {
		return n.Space == space && n.Session == id && n.At != session.PrunedAt
	})
	listed, err := r.Get(session.LabelKey(space, session.ConflictsHash(), id))
	must(t, err)
	conflicts := []any{listed != nil}
	for e, err := range r.Scan(session.NamedKey(space, id, session.RecContested, ""), nil, false) {
		must(t, err)
		conflicts = append(conflicts, string(e.Key))
	}
	return migratedSession{rank: fmt.Sprint(m.Top), systems: systems.String(), notice: notice, conflicts: fmt.Sprint(conflicts)}
}

func compareSessions(t *testing.T, what string, got, migrated map[string]migratedSession) {
	t.Helper()
	if !maps.Equal(got, migrated) {
		t.Errorf("after %s the sessions are\n%+v\nand in the migrated store\n%+v", what, got, migrated)
	}
}
