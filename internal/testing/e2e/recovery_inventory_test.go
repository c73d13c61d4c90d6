package e2e

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
	"github.com/causeway-sync/causeway/protocol"
)

// makers has, for each kind that is restored, a way to make one more item of it. n is different in each call.
var makers = map[string]struct {
	atEdge bool // the item begins at the edge, which must not be wiped until the core has it
	make   func(t *testing.T, c *e2etest.Cluster, n int)
}{
	inventory.Ops: {true, func(t *testing.T, c *e2etest.Cluster, n int) {
		e2etest.NewBook(t).Write(c.Sites[0].URL, fmt.Sprint("talk-", n), 1)
	}},
	inventory.Files: {true, func(t *testing.T, c *e2etest.Cluster, n int) {
		e2etest.Attach(t, c.Sites[0].URL, "scans", fmt.Sprint("scan ", n))
	}},
	inventory.Trust: {false, func(t *testing.T, c *e2etest.Cluster, n int) {
		s := c.AddSite(fmt.Sprint("stolen-", n))
		if _, err := link.Administer(e2etest.Context(t), c.CoreConfig.Data, trust.AdminAsk{Revoke: s.Name}); err != nil {
			t.Fatal(err)
		}
	}},
}

// TestInventory takes each kind of stored data through status, disk accounting, retirement, verify, backup, restore
// and refill. Then it looks for files and records that belong to no kind.
func TestInventory(t *testing.T) { e2etest.Virtual(t, testInventory) }

func testInventory(t *testing.T) {
	var kinds []string
	for _, k := range inventory.Kinds {
		if k.Fate != inventory.Restored {
			continue
		}
		if _, ok := makers[k.Name]; !ok {
			t.Fatalf("kind %s needs an entry in makers", k.Name)
		}
		kinds = append(kinds, k.Name)
	}
	c := e2etest.NewFounded(t, 1)
	edge := c.Sites[0]
	sent := func() bool { return inventory.AllSent(e2etest.StatusOf(t, edge.URL).Inventory) }
	level := func() bool { // the edge has all of every kind, and so has the core
		here, there := e2etest.Stocks(t, edge.URL), e2etest.Stocks(t, c.CoreURL)
		for _, kind := range kinds {
			if here[kind].Items != there[kind].Items {
				return false
			}
		}
		return sent()
	}

	for n, kind := range kinds {
		e2etest.Await(t, "all to be sent", sent)
		edge.Cut(false)
		makers[kind].make(t, c, n)
		if unsent := e2etest.Stocks(t, edge.URL)[kind].Unsent; makers[kind].atEdge && (unsent == 0 || sent()) {
			t.Errorf("%s: a cut-off edge counts %d as unsent, and could be retired: %v", kind, unsent, sent())
		}
		edge.Cut(true)
	}
	e2etest.Await(t, "the core to hold all", level)
	for node, dir := range map[string]string{c.CoreURL: c.CoreConfig.Data, edge.URL: edge.Dir} {
		for _, kind := range kinds {
			e2etest.Await(t, kind+" to take room at "+node, func() bool { return e2etest.StatusOf(t, node).Disk[kind] > 0 })
			if checked := verifyKind(t, e2etest.Admin(t, node, dir), kind); checked.Items == 0 || len(checked.Findings) > 0 {
				t.Errorf("verify of %s at %s: %+v", kind, node, checked)
			}
		}
	}

	e2etest.AwaitReady(t, c.CoreURL)
	saved, copied := e2etest.Stocks(t, c.CoreURL), e2etest.Backup(t, e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data).Backup)
	for n, kind := range kinds {
		makers[kind].make(t, c, len(kinds)+n)
	}
	e2etest.Await(t, "the core to hold all", level)
	later := e2etest.Stocks(t, c.CoreURL)
	for _, s := range c.Sites {
		s.Cut(false)
	}
	c.Core.End(t)
	eachStored(t, c.CoreConfig.Data, func(path string, kind inventory.Kind) {
		if kind.Fate != inventory.Secret {
			e2etest.Remove(t, path)
		}
	})
	e2etest.Remove(t, filepath.Join(c.CoreConfig.Data, inventory.CoreStore))
	readBackup(t, copied, func(from io.Reader) error { _, _, err := backup.Restore(from, c.CoreConfig.Data, false); return err })
	c.StartCore()
	for _, kind := range kinds {
		if saved[kind].Items == 0 || later[kind].Items <= saved[kind].Items {
			t.Fatalf("%s: the core had %+v at the backup, and %+v later", kind, saved[kind], later[kind])
		}
		e2etest.Await(t, kind+" of the backup", func() bool { return e2etest.Stocks(t, c.CoreURL)[kind].Items >= saved[kind].Items })
	}
	edge.Cut(true)
	for _, kind := range kinds {
		e2etest.Await(t, kind+" since the backup", func() bool { return e2etest.Stocks(t, c.CoreURL)[kind].Items >= later[kind].Items })
	}

	for node, dir := range map[string]string{c.CoreURL: c.CoreConfig.Data, edge.URL: edge.Dir} {
		e2etest.AwaitReady(t, node)
		readBackup(t, e2etest.Backup(t, e2etest.Admin(t, node, dir).Backup), func(from io.Reader) error {
			_, err := backup.Read(from, listedKeys{t})
			return err
		})
	}
	edge.Run.End(t) // or a file could be seen under its temporary name
	eachStored(t, edge.Dir, func(string, inventory.Kind) {})
	c.StartSite(edge)
}

// Verify finds a damaged record that no client has read, has it fetched from the core, and goes on behind it.
func TestVerifyMendsARecord(t *testing.T) { e2etest.Virtual(t, testVerifyMendsARecord) }

func testVerifyMendsARecord(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	s, text := c.Sites[0], strings.Repeat("rarely read ", 100)
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	e2etest.Say(t, s.URL, "s", "user", text)
	e2etest.Say(t, s.URL, "s", "user", "and more")
	awaitSent(t, s)
	s.Run.End(t)
	eachStored(t, s.Dir, func(path string, _ inventory.Kind) {
		if filepath.Ext(path) != ".vlog" {
			return
		}
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if places := storetest.Places(content, text); places != nil {
			flip(t, path, int64(places[len(places)-1]), 1)
		}
	})
	c.StartSite(s)
	awaitSent(t, s)
	e2etest.Await(t, "the edge to attach", func() bool { return e2etest.StatusOf(t, s.URL).Link.State == "attached" })
	admin := e2etest.Admin(t, s.URL, s.Dir)
	if found := verifyKind(t, admin, inventory.Ops).Findings; len(found) != 1 {
		t.Errorf("verify finds %+v, want one damaged record", found)
	}
	e2etest.Await(t, "the record to be repaired", func() bool { return len(verifyKind(t, admin, inventory.Ops).Findings) == 0 })
	if got := e2etest.Texts(e2etest.Messages(t, s.URL, "default", "s")); len(got) != 2 || !strings.Contains(got[0], text) {
		t.Errorf("the session has %q", got)
	}
}

// eachStored visits the files below the data directory of a stopped node, and fails for one that belongs to no kind.
func eachStored(t *testing.T, dir string, visit func(path string, kind inventory.Kind)) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		kind, listed := inventory.OfPath(name)
		if !listed {
			t.Errorf("%s belongs to none of inventory.Kinds", name)
		}
		visit(filepath.Join(dir, name), kind)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// listedKeys is a [backup.Target] that fails for a record that belongs to no kind.
type listedKeys struct{ t *testing.T }

func (listedKeys) Begin(backup.Head) error             { return nil }
func (listedKeys) File(protocol.File, io.Reader) error { return nil }

func (l listedKeys) Entry(key, _ []byte) error {
	if _, listed := inventory.OfKey(string(key)); !listed {
		l.t.Errorf("record %q belongs to none of inventory.Kinds", key)
	}
	return nil
}

func readBackup(t *testing.T, name string, read func(io.Reader) error) {
	t.Helper()
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }() // it is only read
	if err := read(file); err != nil {
		t.Fatal(err)
	}
}

// verifyKind has a node check and repair all that it holds of a kind.
func verifyKind(t *testing.T, api *client.Client, kind string) (all service.Checked) {
	t.Helper()
	for query := ""; ; {
		var part service.Checked
		if err := api.Do(e2etest.Context(t), client.Call{Method: "POST", Path: "/v1/inventory/" + kind + "/verify" + query}, &part); err != nil {
			t.Fatal(err)
		}
		all.Items, all.Findings = all.Items+part.Items, append(all.Findings, part.Findings...)
		if part.Next == "" {
			return all
		}
		query = "?after=" + part.Next
	}
}
