package badgerdb

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// lockedText is a log that several goroutines write.
type lockedText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedText) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

// openWatched opens a database whose patrol does nothing. failed gets the causes for which it fails the store.
func openWatched(t *testing.T, dir string, log *lockedText) (db *DB, failed chan error) {
	t.Helper()
	failed = make(chan error, 16)
	db, err := Open(Config{
		Dir: dir, Log: slog.New(slog.NewTextHandler(log, nil)), Fail: func(cause error) { failed <- cause },
		Pause: func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return db, failed
}

func closeWatched(t *testing.T, db *DB) {
	t.Helper()
	if err := db.Close(); err != nil {
		t.Error(err)
	}
	if err := db.Release(); err != nil {
		t.Error(err)
	}
}

// putRandom writes a thousand records with random keys, whose values lie in the tables.
func putRandom(t *testing.T, db *DB, random *rand.Rand) {
	t.Helper()
	if err := db.MakeRoom(0); err != nil {
		t.Fatal(err)
	}
	err := db.Update(func(txn *badger.Txn) (err error) {
		for i := 0; i < 1000 && err == nil; i++ {
			err = txn.Set(fmt.Appendf(nil, "%016x", random.Uint64()), bytes.Repeat([]byte("v"), 240))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// The check has to know which tables Badger merges, on every level. It logs an error for each table that it has missed.
//
//test:norace fills several levels
func TestEachMergedTableIsVerified(t *testing.T) {
	t.Parallel()
	need.Full(t)
	var log lockedText
	db, _ := openWatched(t, t.TempDir(), &log)
	random := rand.New(rand.NewPCG(1, 1))
	last := func() badger.LevelInfo { return db.Levels()[db.Opts().MaxLevels-1] }
	for last().Size < 3*db.Opts().BaseLevelSize { // by then the level above it is the base, and has been merged down
		putRandom(t, db, random)
	}
	if last().IsBaseLevel {
		t.Error("all merges came from level 0")
	}
	closeWatched(t, db)
	if text := log.text.String(); strings.Contains(text, "level=ERROR") {
		t.Error(text)
	}
}

// A table is damaged after it was verified for a merge. The merge never replaces it, so the next start has all records.
func TestDamageDuringMergeLosesNothing(t *testing.T) {
	t.Parallel()
	dir, random := t.TempDir(), rand.New(rand.NewPCG(1, 1))
	db, _ := openWatched(t, dir, &lockedText{})
	putRandom(t, db, random)
	closeWatched(t, db)
	db, failed := openWatched(t, dir, &lockedText{})
	putRandom(t, db, random)
	db.stopCompactor()
	db.check.endPatrol()
	if err := db.check.prepareMerge(mergeState{forced: true}); err != nil {
		t.Fatal(err)
	}
	if err := overwrite((*db.check.runs.Load())[0][0].path, 10_000, []byte("damage")); err != nil {
		t.Fatal(err)
	}
	closed := make(chan error, 1)
	go func() { closed <- closeBadger(db.DB) }() // it merges, and stays in that merge for ever
	select {
	case <-failed:
	case err := <-closed:
		t.Fatalf("the merge has ended: %v", err)
	case <-time.After(time.Minute):
		t.Fatal("the store has not failed")
	}

	restarted := t.TempDir()
	for _, pattern := range []string{"*.sst", "*.parity", badger.ManifestFilename} {
		copyFiles(t, filepath.Join(dir, usualName, pattern), filepath.Join(restarted, usualName))
	}
	db, _ = openWatched(t, restarted, &lockedText{})
	defer closeWatched(t, db)
	count := 0
	db.versions(badger.IteratorOptions{}, nil, func(*badger.Item) bool {
		count++
		return true
	})
	if count != 2000 {
		t.Errorf("%d records after the restart, want 2000", count)
	}
}

func copyFiles(t *testing.T, pattern, to string) {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err == nil {
		err = os.MkdirAll(to, 0o700)
	}
	for i := 0; i < len(paths) && err == nil; i++ {
		var content []byte
		content, err = os.ReadFile(paths[i])
		if err == nil {
			err = os.WriteFile(filepath.Join(to, filepath.Base(paths[i])), content, 0o600)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
}
