package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// filesBelow calls visit for each file and directory below dir.
func filesBelow(t *testing.T, dir string, visit func(path string, e fs.DirEntry) error) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return visit(path, e)
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestRestoreOfIncrements: an edge without a link is lost, and comes back from a full backup and two increments. It shows what it
// showed, removes what was erased in between, and sends the core what only the increments had.
func TestRestoreOfIncrements(t *testing.T) {
	t.Parallel()
	const private = "passport-of-ann"
	c, safe := e2etest.NewCluster(t, 1), t.TempDir()
	s, full, first, second := c.Sites[0], filepath.Join(safe, "full"), filepath.Join(safe, "b.inc.gz"), filepath.Join(safe, "a.inc")
	ageFiles := func() { // only its op can tell that such a file is new
		filesBelow(t, filepath.Join(s.Dir, "files"), func(path string, _ fs.DirEntry) error {
			return os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour))
		})
	}
	old := e2etest.Attach(t, s.URL, "stays", "an old photo")
	e2etest.Attach(t, s.URL, "ann", private)
	e2etest.Say(t, s.URL, "ann", "user", private)
	c.Converge("default", c.URLs()...)
	if storetest.FilesWith(t, s.Dir, private) == nil {
		t.Fatal("the search does not find the text before the erasure")
	}
	ok(t, "backup", "--node", s.URL, full)

	s.Cut(false)
	s.Run.End(t)
	c.StartSite(s) // a feed that the full backup does not know
	e2etest.Say(t, s.URL, "ann", "user", private)
	recent := e2etest.Attach(t, s.URL, "stays", "a new photo")
	ageFiles()
	if out := ok(t, "backup", "--partial", "--node", s.URL, "--since", full, first); !strings.Contains(out, "1 file\n") || !strings.Contains(out, "an increment since") {
		t.Errorf("backup says %q", out)
	}
	if status, code := e2etest.Do(t, "DELETE", s.URL+e2etest.Sessions+"/ann", nil, nil); status >= 300 {
		t.Fatal(status, code)
	}
	ok(t, "backup", "--partial", "--node", s.URL, "--since", first, second)
	want := e2etest.Converge(t, "default", s.URL)

	for says, args := range map[string][]string{
		"which is missing":     {"restore", full, "--increment", second},
		"this is an increment": {"restore", first, filepath.Join(safe, "data")},
		"no such file":         {"restore", full, "--increment", filepath.Join(safe, "*.none")},
		"would replace":        {"backup", "--node", s.URL, "--since", full, full},
		"replace " + full:      {"backup", "--node", s.URL, "--since", second, full},
		"replace " + first:     {"backup", "--node", s.URL, "--since", second, first},
		"full_backup_needed":   {"backup", "--node", c.CoreURL, "--since", full, filepath.Join(safe, "none")},
	} {
		if code, _, errs := cli(t, "", args...); code == 0 || !strings.Contains(errs, says) {
			t.Errorf("%v: exit %d, %s; want %q", args, code, errs, says)
		}
	}

	s.Run.End(t)
	e2etest.Remove(t, s.Dir)
	if out := ok(t, "restore", full, s.Dir, "--increment", filepath.Join(safe, "*.inc*")); !strings.Contains(out, "2 increments") {
		t.Errorf("restore says %q", out)
	}
	left := filepath.Join(s.Dir, "restoring-1") // by a restore that was killed
	if err := errors.Join(os.Mkdir(left, 0o700), os.WriteFile(filepath.Join(left, "file"), []byte(private), 0o600)); err != nil {
		t.Fatal(err)
	}
	s.Cut(true)
	c.StartSite(s)
	if got := c.Converge("default", c.URLs()...); got.Digest != want.Digest {
		t.Errorf("restored %+v, want %+v", got, want)
	}
	if got := e2etest.FilesAt(t, s.URL, "stays"); !slices.Contains(got, old) || !slices.Contains(got, recent) {
		t.Errorf("restored the files %v", got)
	}
	ok(t, "store", "compact", "--node", s.URL)
	s.Run.End(t)
	if found := storetest.FilesWith(t, s.Dir, private); found != nil {
		t.Errorf("%q have erased text", found)
	}
}
