package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestRestoreOfABackup: an edge is restored from a backup that was made while it ran, after the
// core got more of it. It writes on at once, without the core, under another origin; then all
// nodes have everything that was acknowledged, and nothing else.
func TestRestoreOfABackup(t *testing.T) { e2etest.Virtual(t, testRestoreOfABackup) }

func testRestoreOfABackup(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	b := e2etest.NewBook(t)
	s := c.Sites[0]
	b.Write(s.URL, "a", 20)
	copied := e2etest.Backup(t, e2etest.Admin(t, s.URL, s.Dir).Backup)
	b.Write(s.URL, "a", 20)
	c.Converge("default", c.URLs()...)
	origin := e2etest.StatusOf(t, s.URL).Origin
	s.Run.End(t)
	names, err := os.ReadDir(s.Dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range names {
		if e.Name() != "trust" { // who the node is
			e2etest.Remove(t, filepath.Join(s.Dir, e.Name()))
		}
	}
	file, err := os.Open(copied)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }() // it is only read
	if _, _, err := backup.Restore(file, s.Dir, false); err != nil {
		t.Fatal(err)
	}
	s.Cut(false)
	c.StartSite(s)
	if now := e2etest.StatusOf(t, s.URL).Origin; now == origin || !strings.HasPrefix(now, "edge-1~") {
		t.Errorf("the restored edge writes as %s, it was %s", now, origin)
	}
	b.Write(s.URL, "a2", 5) // before the core could tell
	s.Cut(true)
	c.Converge("default", c.URLs()...)
	b.Check(c.URLs()...)
}
