package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// Three core nodes get new disks in turn, each when the one before is ready. No edge has the files, and each node has
// all of them the moment that it is ready. A node without a quorum says so to a load balancer, and one that is
// incomplete refuses a backup.
//
//test:system runs nodes as processes
func TestFilesOutliveNewDisks(t *testing.T) {
	t.Parallel() // it waits for elections most of its time
	f := e2etest.NewFleet(t, 3, 0)
	var ids []string
	for i, p := range f.Cores {
		e2etest.AwaitReady(t, p.URL())
		ids = append(ids, e2etest.Attach(t, p.URL(), fmt.Sprint("s", i), strings.Repeat(p.Config.Node, 100_000)))
	}
	for _, p := range f.Cores {
		f.Within(p.Config.Node+" to send all", func() bool { return inventory.AllSent(e2etest.StatusOf(t, p.URL()).Inventory) })
	}
	f.Converge()
	for _, p := range f.Cores {
		if err := p.Terminate(); err != nil {
			t.Fatal(err)
		}
		e2etest.Remove(t, p.Config.Data)
		p.Start()
		e2etest.AwaitReady(t, p.URL())
		for i, id := range ids {
			if held := e2etest.FilesAt(t, p.URL(), fmt.Sprint("s", i)); !slices.Equal(held, []string{id}) {
				t.Fatalf("%s is ready with the files %v, want %s", p.Config.Node, held, id)
			}
		}
	}

	last := f.Cores[2]
	f.Cores[0].Kill()
	f.Cores[1].Kill()
	f.Within("the probe to fail without a quorum", func() bool {
		_, code := e2etest.Do(t, "GET", last.URL()+"/readyz", nil, nil)
		return code == "not_ready"
	})
	e2etest.Call(t, "GET", last.URL()+"/readyz?durability=local", nil, 200, nil)

	last.Kill()
	e2etest.Remove(t, last.Config.Data)
	last.Start()
	api := e2etest.Admin(t, last.URL(), last.Config.Data)
	if _, err := api.Backup(e2etest.Context(t)); !client.IsCode(err, "not_ready") || !strings.Contains(err.Error(), "files: ") {
		t.Errorf("backup of an empty core node: %v", err)
	}
	e2etest.Backup(t, api.PartialBackup)
}
