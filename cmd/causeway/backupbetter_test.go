package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// namesIn returns the names in a directory, sorted.
func namesIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

// nightly is a job that backs up to the file b.
type nightly struct {
	t   *testing.T
	dir string
}

func (n nightly) file(name string) string { return filepath.Join(n.dir, name) }

func (n nightly) has(name, text string) bool {
	return strings.Contains(backupIn(n.t, n.file(name)), text)
}

// run makes a backup, and checks the exit status, the error output and the files that are left.
func (n nightly) run(node string, flags []string, exit int, says, left string) {
	n.t.Helper()
	code, _, errs := cli(n.t, "", append([]string{"backup", n.file("b"), "--node", node}, flags...)...)
	if got := namesIn(n.t, n.dir); code != exit || !strings.Contains(errs, says) || !slices.Equal(got, strings.Fields(left)) {
		n.t.Fatalf("backup %v: exit %d, %s, files %v; want exit %d, %q, files %s", flags, code, errs, got, exit, says, left)
	}
}

func TestNoFlagLetsABackupDestroyOneWithMoreWrites(t *testing.T) {
	t.Parallel()
	good, emptied := e2etest.NewCluster(t, 0).CoreURL, e2etest.NewCluster(t, 0).CoreURL
	e2etest.AwaitReady(t, good)
	e2etest.AwaitReady(t, emptied)
	n, bases := nightly{t, t.TempDir()}, nightly{t, t.TempDir()}
	for _, id := range []string{"ann", "bob"} {
		ok(t, "session", "create", id, "--node", good)
		e2etest.Say(t, good, id, "user", "said by "+id)
		n.run(good, nil, 0, "", "b")
	}
	ok(t, "erase", "bob", "--node", good)
	e2etest.Await(t, "a night after the erasure to replace the file", func() bool {
		n.run(good, nil, 0, "", "b")
		return n.has("b", "said by ann") && !n.has("b", "said by bob")
	})
	last := backupIn(t, n.file("b"))

	ok(t, "backup", bases.file("emptied"), "--node", emptied)
	ok(t, "backup", bases.file("good"), "--node", good)
	recorded := lastBackupOf(t, emptied)
	for _, flags := range [][]string{{"--since", bases.file("emptied")}, nil, {"--strict"}, {"--partial"}} {
		n.run(emptied, flags, 1, "have: "+n.file("b")+".", "b b.incomplete")
	}
	if backupIn(t, n.file("b")) != last || !lastBackupOf(t, emptied).Equal(recorded) {
		t.Fatal("the good backup was replaced, or the emptied node has recorded a refused backup")
	}
	e2etest.Remove(t, n.file("b.incomplete"))
	n.run(good, []string{"--since", bases.file("good")}, 1, "lacks writes", "b b.incomplete")
	n.run(good, nil, 0, "", "b")

	n.run(good, []string{"--keep", "1"}, 0, "", "b b.earlier-1")
	n.run(good, nil, 0, "", "b b.earlier-1")
	if err := os.WriteFile(n.file("b"), []byte("of a later release"), 0o600); err != nil {
		t.Fatal(err)
	}
	n.run(good, nil, 1, "cannot compare", "b b.earlier-1 b.incomplete")
}

func TestABackupWithGapsKeepsOneThatFillsThem(t *testing.T) {
	t.Parallel()
	c, n, partial := e2etest.NewCluster(t, 1), nightly{t, t.TempDir()}, []string{"--partial"}
	node := c.Sites[0].URL
	e2etest.Await(t, "the edge to be in sync", func() bool { return strings.Contains(e2etest.Page(t, node+"/v1/status"), `"in_sync":true`) })
	c.Sites[0].Cut(false) // so that a backup does not wait for missing files
	ok(t, "session", "create", "ann", "--node", node)
	e2etest.Attach(t, node, "ann", "the photo of ann")
	n.run(node, nil, 0, "", "b")

	// No backup has ever had this file, so the whole one is not better.
	showLostPhoto(t, node, "bob")
	n.run(node, nil, 1, "LEFT OUT", "b b.incomplete")
	n.run(node, partial, 0, "warning", "b")
	e2etest.Say(t, node, "ann", "user", "with the same gap")
	n.run(node, nil, 1, "LEFT OUT", "b")
	if !n.has("b", "with the same gap") {
		t.Fatal("a backup with the same gap has not replaced the file")
	}

	restore := e2etest.HideFiles(t, c.Dir)
	n.run(node, nil, 1, "LEFT OUT", "b b.incomplete")
	for range 2 {
		n.run(node, partial, 0, n.file("b.kept-1")+" is kept", "b b.kept-1")
	}
	if !n.has("b.kept-1", "the photo of ann") {
		t.Fatal("no backup has the photo")
	}
	restore()
	n.run(node, partial, 0, "warning", "b")
}
