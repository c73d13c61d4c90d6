package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestBackupAndRestore: a running edge is copied, goes on, and is compared with the core, which
// has exactly what was written since; a copy with one changed byte is refused.
func TestBackupAndRestore(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 1)
	node, dir := c.Sites[0].URL, t.TempDir()
	e2etest.Call(t, "POST", node+e2etest.Sessions, map[string]any{"id": "hello"}, 201, nil)
	e2etest.Say(t, node, "hello", "user", "before")
	for _, name := range []string{"plain", "packed.gz"} {
		out := ok(t, "backup", "--partial", "--node", node, filepath.Join(dir, name))
		if !strings.Contains(out, "edge edge-1 of causeway") {
			t.Errorf("backup says %q", out)
		}
	}
	if info, err := os.Stat(filepath.Join(dir, "plain")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the backup is %v, %v; want it to be for its owner only", info, err)
	}
	for range 3 {
		e2etest.Say(t, node, "hello", "user", "since")
	}
	c.Converge("default", c.URLs()...)
	into := filepath.Join(dir, "restored")
	var got struct {
		Beyond []beyond
	}
	out := ok(t, "restore", "--json", "--with", c.CoreURL, filepath.Join(dir, "packed.gz"), into)
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatal(err)
	}
	if len(got.Beyond) != 1 || len(got.Beyond[0].More) != 1 || len(got.Beyond[0].Lacks) != 0 ||
		got.Beyond[0].More[0].To-got.Beyond[0].More[0].From != 2 {
		t.Errorf("the core is said to have %+v beyond the backup, want 3 ops", got.Beyond)
	}
	if _, err := os.Stat(filepath.Join(into, "db")); err != nil {
		t.Error(err)
	}
	code, _, errs := cli(t, "", "restore", filepath.Join(dir, "plain"), into)
	if code != 1 || !strings.Contains(errs, "there is a store already") {
		t.Errorf("restore over a store: exit %d, %s", code, errs)
	}
	text, err := os.ReadFile(filepath.Join(dir, "plain"))
	if err != nil {
		t.Fatal(err)
	}
	text[len(text)/2] ^= 1
	if err := os.WriteFile(filepath.Join(dir, "plain"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	code, _, errs = cli(t, "", "restore", filepath.Join(dir, "plain"))
	if code != 1 || !strings.Contains(errs, "damaged") {
		t.Errorf("restore of a damaged backup: exit %d, %s", code, errs)
	}
}

// TestNewNodeFromBackup: a new edge begins with the backup of another one, which goes on. It has
// that at once, also behind a link that is cut; then both write, and have everything.
func TestNewNodeFromBackup(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 1)
	old, dir := c.Sites[0].URL, t.TempDir()
	e2etest.Call(t, "POST", old+e2etest.Sessions, map[string]any{"id": "hello"}, 201, nil)
	e2etest.Say(t, old, "hello", "user", "before")
	ok(t, "backup", "--partial", "--node", old, filepath.Join(dir, "b"))
	into := filepath.Join(dir, "edge-2")
	ok(t, "restore", "--new-node", filepath.Join(dir, "b"), into)
	e2etest.Say(t, old, "hello", "user", "since")
	core := ""
	s := c.AddSiteWith("edge-2", func(cfg *edge.Config) {
		core, cfg.Core, cfg.Data = cfg.Core[0], nil, into
	})
	if got := e2etest.Messages(t, s.URL, "default", "hello"); len(got) != 1 {
		t.Errorf("the new edge begins with %d messages, want that of the backup", len(got))
	}
	e2etest.Say(t, s.URL, "hello", "user", "new")
	s.Run.End(t)
	s.Config.Core = []string{core}
	c.StartSite(s)
	c.Converge("default", c.URLs()...)
	if got := e2etest.Messages(t, old, "default", "hello"); len(got) != 3 || !strings.HasPrefix(got[2].Origin, "edge-2~") && !strings.HasPrefix(got[1].Origin, "edge-2~") {
		t.Errorf("in the end there are %+v, want three messages, one of edge-2", got)
	}
}
