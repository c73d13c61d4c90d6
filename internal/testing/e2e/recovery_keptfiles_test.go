package e2e

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func awaitSent(t *testing.T, s *e2etest.Site) {
	t.Helper()
	e2etest.Await(t, s.Name+" to send all", func() bool { return inventory.AllSent(e2etest.StatusOf(t, s.URL).Inventory) })
}

// pathOf finds a file below the directory of a store.
func pathOf(t *testing.T, store, id string) string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(store, "files", "*", id))
	if err != nil || len(paths) != 1 {
		t.Fatalf("%s lies at %v, %v", id, paths, err)
	}
	return paths[0]
}

// spoil flips a bit in the middle of a stored file.
func spoil(t *testing.T, store, id string) {
	t.Helper()
	path := pathOf(t, store, id)
	content, err := os.ReadFile(path)
	if err == nil {
		content[len(content)/2] ^= 4
		err = os.WriteFile(path, content, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func contentAt(t *testing.T, node, session, id string) string {
	t.Helper()
	return e2etest.Page(t, node+e2etest.Sessions+"/"+session+"/files/"+id)
}

// A damaged file stops no backup. It is reported until a good copy has come: to the only core node from the edge, and to
// the edge from the core.
func TestDamagedFileComesAgain(t *testing.T) { e2etest.Virtual(t, testDamagedFileComesAgain) }

func testDamagedFileComesAgain(t *testing.T) {
	c := e2etest.NewFounded(t, 1)
	s, store, scan := c.Sites[0], filepath.Join(c.CoreConfig.Data, inventory.CoreStore), strings.Repeat("scan ", 60_000)
	id := e2etest.Attach(t, s.URL, "s", scan)
	e2etest.Attach(t, s.URL, "s", "another")
	awaitSent(t, s)
	e2etest.AwaitReady(t, c.CoreURL)
	admin := e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data)
	backUp := func() (end backup.End) {
		readBackup(t, e2etest.Backup(t, admin.Backup), func(from io.Reader) (err error) {
			end, err = backup.Read(from, listedKeys{t})
			return err
		})
		return end
	}

	s.Run.End(t)
	spoil(t, store, id)
	for range 2 { // when the damage is found, and when it is known
		if end := backUp(); end.Files != 1 || len(end.LeftOut) != 1 || !strings.Contains(end.LeftOut[0], id) {
			t.Errorf("the backup has %+v, want one file, and the damaged one named", end)
		}
	}
	c.Core.End(t)
	c.StartCore()
	e2etest.Await(t, "the damage to be reported after a restart", func() bool { return e2etest.StatusOf(t, c.CoreURL).InMode("file_damaged") })
	if checked := verifyKind(t, admin, inventory.Files); len(checked.Findings) != 1 || checked.Findings[0].Repaired {
		t.Errorf("verify: %+v", checked)
	}
	c.StartSite(s)
	mended := func() bool {
		return !e2etest.StatusOf(t, c.CoreURL).InMode("file_damaged") && slices.Contains(e2etest.FilesAt(t, c.CoreURL, "s"), id)
	}
	e2etest.Await(t, "the edge to offer the file at its start", mended)
	awaitSent(t, s)

	spoil(t, store, id)
	if checked := verifyKind(t, admin, inventory.Files); len(checked.Findings) != 1 {
		t.Errorf("verify: %+v", checked)
	}
	e2etest.Await(t, "the running edge to be asked for the file", mended)
	if end := backUp(); end.Files != 2 || len(end.LeftOut) != 0 {
		t.Errorf("the backup has %+v, want both files", end)
	}

	awaitSent(t, s)
	spoil(t, s.Dir, id)
	if checked := verifyKind(t, e2etest.Admin(t, s.URL, s.Dir), inventory.Files); len(checked.Findings) != 1 || !checked.Findings[0].Repaired {
		t.Errorf("verify at the edge: %+v", checked)
	}
	if contentAt(t, s.URL, "s", id) != scan || contentAt(t, c.CoreURL, "s", id) != scan {
		t.Error("the file is not what was stored")
	}
}

// Above its cap an edge removes the file that was used longest ago. It keeps what the core lacks, and a client or a model
// gets a removed file all the same.
func TestEdgeEvictsFiles(t *testing.T) { e2etest.Virtual(t, testEdgeEvictsFiles) }

func testEdgeEvictsFiles(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	s := c.AddSiteWith("edge-1", func(cfg *edge.Config) { cfg.Sync.FileCache = 250_000 })
	content := func(word string) string { return strings.Repeat(word, 100_000/len(word)) }
	held := func(session string) bool { return len(e2etest.FilesAt(t, s.URL, session)) > 0 }
	ids := map[string]string{}
	attach := func(session string) { ids[session] = e2etest.Attach(t, s.URL, session, content(session+" ")) }

	attach("one")
	attach("two")
	awaitSent(t, s)
	contentAt(t, s.URL, "one", ids["one"])
	attach("three")
	e2etest.Await(t, "the least recently used file to go", func() bool { return !held("two") })
	if !held("one") || !held("three") {
		t.Errorf("the edge has the file that was read: %v, the newest: %v", held("one"), held("three"))
	}
	if view := e2etest.Page(t, s.URL+e2etest.Sessions+"/two/messages?view=model&for=openai"); strings.Contains(view, "has not come") || len(view) < 100_000 {
		t.Errorf("the model gets %.300s", view)
	}

	awaitSent(t, s)
	s.Cut(false)
	for _, session := range []string{"four", "five", "six"} {
		attach(session)
	}
	e2etest.Await(t, "all files that the core has to go", func() bool { return !held("one") && !held("two") && !held("three") })
	if !held("four") || !held("five") || !held("six") {
		t.Error("an unsent file was removed")
	}
	s.Cut(true)
	awaitSent(t, s)
	for session, id := range ids {
		if contentAt(t, s.URL, session, id) != content(session+" ") {
			t.Errorf("the file of %s is not what was stored", session)
		}
	}
}

// The core may take a file for unused while the op that names it is unsent, so the edge keeps that file.
func TestUnsentOpKeepsItsFile(t *testing.T) { e2etest.Virtual(t, testUnsentOpKeepsItsFile) }

func testUnsentOpKeepsItsFile(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	s := c.AddSiteWith("edge-1", func(cfg *edge.Config) { cfg.Sync.FileCache = 250_000 })
	id := e2etest.Attach(t, s.URL, "one", strings.Repeat("1", 100_000))
	e2etest.Attach(t, s.URL, "two", strings.Repeat("2", 100_000))
	awaitSent(t, s)
	s.Cut(false)
	e2etest.Say(t, s.URL, "one", "user", "see "+id)
	time.Sleep(time.Second) // in which the index of files is tidied
	e2etest.Attach(t, s.URL, "three", strings.Repeat("3", 250_000))
	e2etest.Await(t, "the other file to go", func() bool { return len(e2etest.FilesAt(t, s.URL, "two")) == 0 })
	if len(e2etest.FilesAt(t, s.URL, "one")) == 0 {
		t.Error("the file was evicted")
	}
}

// An edge does not evict a file that the core has lost since it confirmed the file.
func TestEvictionAsksTheCore(t *testing.T) { e2etest.Virtual(t, testEvictionAsksTheCore) }

func testEvictionAsksTheCore(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	s := c.AddSiteWith("edge-1", func(cfg *edge.Config) { cfg.Sync.FileCache = 150_000 })
	first := strings.Repeat("1", 100_000)
	id := e2etest.Attach(t, s.URL, "one", first)
	awaitSent(t, s)
	e2etest.Remove(t, pathOf(t, filepath.Join(c.CoreConfig.Data, inventory.CoreStore), id))
	e2etest.Attach(t, s.URL, "two", strings.Repeat("2", 100_000))
	e2etest.Await(t, "the file to be at the core again", func() bool { return len(e2etest.FilesAt(t, c.CoreURL, "one")) == 1 })
}

// A retired edge stays in the cluster until the core has its files, and the core's table of edges shows them.
func TestRetireWaitsForFiles(t *testing.T) { e2etest.Virtual(t, testRetireWaitsForFiles) }

func testRetireWaitsForFiles(t *testing.T) {
	c := e2etest.NewFounded(t, 1)
	s := c.Sites[0]
	awaitSent(t, s)
	blocked := filepath.Join(c.CoreConfig.Data, inventory.CoreStore, "files") // the core can store no file
	if err := os.WriteFile(blocked, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	id := e2etest.Attach(t, s.URL, "claim", "a scan")
	administer := func(ask trust.AdminAsk) trust.AdminTold {
		told, err := link.Administer(e2etest.Context(t), c.CoreConfig.Data, ask)
		if err != nil {
			t.Fatal(err)
		}
		return told
	}
	out := func() bool {
		for _, n := range administer(trust.AdminAsk{}).Nodes {
			if n.Name == s.Name {
				return n.State == "revoked"
			}
		}
		return false
	}
	administer(trust.AdminAsk{Retire: s.Name})
	e2etest.Await(t, "the core to list the unsent file of the retired edge", func() bool {
		var view struct{ Edges []service.EdgeStatus }
		e2etest.Call(t, "GET", c.CoreURL+"/v1/cluster", nil, 200, &view)
		return len(view.Edges) == 1 && view.Edges[0].Files == 1 && view.Edges[0].Backlog == 0 && len(view.Edges[0].Degraded) > 0
	})
	if out() {
		t.Fatal("the edge is out while its file is unsent")
	}
	e2etest.Remove(t, blocked)
	e2etest.Await(t, "the edge to be out", out)
	if got := contentAt(t, c.CoreURL, "claim", id); got != "a scan" {
		t.Errorf("the core gives %q", got)
	}
}
