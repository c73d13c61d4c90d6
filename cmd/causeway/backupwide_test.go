package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// writeWide writes a wide backup of the store of a stopped edge, as if it had millions of feeds.
func writeWide(t *testing.T, dir string, like backup.Head) []byte {
	t.Helper()
	db, err := store.Open(store.DefaultOptions(dir))
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	head := backup.Head{Node: like.Node, Role: like.Role, Cluster: like.Cluster, Root: like.Root, At: like.At, MaxBytes: 1}
	err = backup.Write(t.Context(), &b, head, nil, func(_ context.Context, to inventory.Backup) error { return db.View(to.Store) })
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func summaryOf(t *testing.T, args ...string) (look backupSummary) {
	t.Helper()
	if err := json.Unmarshal([]byte(ok(t, append(args, "--json")...)), &look); err != nil {
		t.Fatal(err)
	}
	return look
}

// TestWideBackup: the commands treat a backup with a record for each space like any other.
func TestWideBackup(t *testing.T) {
	t.Parallel()
	c, safe := e2etest.NewCluster(t, 1), t.TempDir()
	s, wide, cut, increment := c.Sites[0], filepath.Join(safe, "wide"), filepath.Join(safe, "cut"), filepath.Join(safe, "inc")
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "ann"}, 201, nil)
	c.Converge("default", c.URLs()...)
	narrow := summaryOf(t, "backup", "--partial", "--node", s.URL, filepath.Join(safe, "narrow"))
	s.Run.End(t)
	file := writeWide(t, s.Dir, narrow.Head)
	err := errors.Join(os.WriteFile(wide, file, 0o600), os.WriteFile(cut, file[:bytes.Index(file, []byte(`"version"`))], 0o600))
	if err != nil {
		t.Fatal(err)
	}
	c.StartSite(s)
	e2etest.Say(t, s.URL, "ann", "user", "after the backup")
	want := c.Converge("default", c.URLs()...)

	for _, args := range [][]string{{"restore", wide}, {"restore", wide, filepath.Join(safe, "data")}} {
		if got := summaryOf(t, args...); len(got.Spaces) == 0 || !maps.Equal(got.Spaces, narrow.Spaces) || got.Wide() {
			t.Errorf("%v shows %+v, want the spaces %v", args, got.Head, narrow.Spaces)
		}
	}
	if out := ok(t, "restore", wide, "--with", c.CoreURL); !strings.Contains(out, "1 space,") || !strings.Contains(out, "1 op beyond") {
		t.Errorf("restore --with says %q", out)
	}
	for says, args := range map[string][]string{
		"full_backup_needed":        {"--node", c.CoreURL, "--since", wide},
		cut + ": backup is damaged": {"--node", s.URL, "--since", cut},
	} {
		if code, _, errs := cli(t, "", append([]string{"backup", increment}, args...)...); code != 1 || !strings.Contains(errs, says) {
			t.Errorf("%v: exit %d, %s; want %q", args, code, errs, says)
		}
	}
	if code, _, errs := cli(t, string(file), "backup", increment, "--partial", "--node", s.URL, "--since", "-"); code != 0 {
		t.Errorf("--since -: exit %d, %s", code, errs)
	}
	ok(t, "backup", increment, "--partial", "--node", s.URL, "--since", wide)

	s.Cut(false)
	s.Run.End(t)
	e2etest.Remove(t, s.Dir)
	ok(t, "restore", wide, s.Dir, "--increment", increment)
	c.StartSite(s)
	if got := e2etest.Converge(t, "default", s.URL); got.Digest != want.Digest {
		t.Errorf("restored %+v, want %+v", got, want)
	}

	ok(t, "backup", wide, "--node", c.CoreURL, "--keep", "0")
	if left := earlierNumbers(t, wide); len(left) > 0 {
		t.Errorf("--keep 0 leaves %v", left)
	}
}
