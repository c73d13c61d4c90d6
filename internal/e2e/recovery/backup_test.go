package recovery

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/credentials"
	"github.com/causeway-sync/causeway/internal/e2e/e2etest"
)

// TestRestoreOfABackup: an edge is restored from a backup that was made while it ran, after the
// core got more of it. It writes on at once, without the core, under another origin; then all
// nodes have everything that was acknowledged, and nothing else.
func TestRestoreOfABackup(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 2)
	b := e2etest.NewBook(t)
	s := c.Sites[0]
	b.Write(s.URL, "a", 20)
	copied := backupOf(t, s)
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

// backupOf copies a running edge into a file.
func backupOf(t *testing.T, s *e2etest.Site) string {
	t.Helper()
	api, err := client.New(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	if credentials.Exist(s.Dir) {
		own, err := credentials.Load(s.Dir)
		if err != nil {
			t.Fatal(err)
		}
		api.Token = func(context.Context) (string, error) { return own.Administer("test", time.Now()) }
	}
	stream, err := api.Backup(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = stream.Close() }() // everything wanted is read by then
	file, err := os.Create(filepath.Join(t.TempDir(), "backup"))
	if err == nil {
		_, err = file.ReadFrom(stream)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := file.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Name()
}
