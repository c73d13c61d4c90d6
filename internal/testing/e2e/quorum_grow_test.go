package e2e

import (
	"errors"
	"net/http"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// TestGrownCluster: a core of one node, which has conversations, becomes one of three. One of the
// new nodes begins with a backup of the first. Nothing is lost, the new nodes get everything, and any
// one of them may then die.
//
//test:system runs nodes as processes
func TestGrownCluster(t *testing.T) {
	t.Parallel()
	f := e2etest.NewFleet(t, 1, 1)
	e2etest.Call(t, "POST", f.Edges[0].URL()+e2etest.Sessions, map[string]any{"id": "s"}, http.StatusCreated, nil)
	for range 20 {
		e2etest.Say(t, f.Edges[0].URL(), "s", "user", "before")
	}
	f.Converge()

	first := f.Cores[0]
	copied, err := http.Get(first.URL() + "/v1/backup")
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = backup.Restore(copied.Body, filepath.Join(filepath.Dir(first.Config.Data), "core-2"), true)
	if err = errors.Join(err, copied.Body.Close()); err != nil {
		t.Fatal(err)
	}
	if err := first.Terminate(); err != nil {
		t.Fatal(err)
	}
	peers := []string{porttest.Address(t), porttest.Address(t), porttest.Address(t)}
	first.Config.Cluster, first.Config.Peers = peers[0], peers
	for i, name := range []string{"core-2", "core-3"} {
		f.Cores = append(f.Cores, e2etest.NewProcess(t, e2etest.NodeConfig{
			Role: "core", Node: name, API: porttest.Address(t), NATS: porttest.Address(t),
			Data: filepath.Join(filepath.Dir(first.Config.Data), name), Cluster: peers[i+1], Peers: peers}))
	}
	e2etest.Say(t, f.Edges[0].URL(), "s", "user", "meanwhile")
	for _, p := range f.Cores {
		p.Start()
	}
	f.Within("a quorum of the grown cluster", func() bool { return e2etest.StatusOf(t, first.URL()).Core.Quorum })
	f.Within("the restored node to be ready", func() bool { // it waits for the edge, which may attach to another node
		status, _ := e2etest.Do(t, "GET", f.Cores[1].URL()+"/readyz", nil, nil)
		return status == http.StatusOK
	})
	f.Converge()
	for _, p := range f.Cores {
		if got := len(e2etest.Messages(t, p.URL(), "default", "s")); got != 21 {
			t.Errorf("%s has %d messages, want 21", p.Config.Node, got)
		}
	}
	first.Kill()
	f.Within("level core without the first node", func() bool {
		status, _ := e2etest.Try(t, f.Cores[1].URL()+e2etest.Sessions+"/s/messages",
			map[string]any{"role": "user", "content": "after"}, nil,
			"Idempotency-Key", "after", "Causeway-Durability", "core")
		return status == http.StatusCreated
	})
}
