package e2e

import (
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// TestCoreRepairsAnEdge: a damaged message comes back from the core without a question that runs into its timeout,
// whatever the rights are.
//
//test:system only over a socket does the core see that an edge has no certificate
func TestCoreRepairsAnEdge(t *testing.T) {
	t.Parallel()
	// plain gives what starts an edge without a certificate.
	plain := func(t *testing.T, nats string) func(string) (string, func()) {
		return func(dir string) (string, func()) {
			cfg := edge.DefaultConfig()
			cfg.Node, cfg.Data, cfg.API, cfg.Core = "till", dir, "127.0.0.1:0", []string{"nats://" + nats}
			e, err := edge.Open(t.Context(), cfg, "test", e2etest.LogOf(t))
			if err != nil {
				t.Fatal(err)
			}
			run := e2etest.Start(e.Run)
			end := sync.OnceFunc(func() { run.End(t) })
			t.Cleanup(end)
			return "http://" + e.Addr(), end
		}
	}
	t.Run("with a certificate", func(t *testing.T) {
		t.Parallel()
		c := e2etest.NewFounded(t, 1)
		s := c.Sites[0]
		s.Run.End(t)
		repairs(t, c.CoreURL, s.Dir, func(string) (string, func()) {
			c.StartSite(s)
			return s.URL, func() { s.Run.End(t) }
		})
	})
	t.Run("while moving over", func(t *testing.T) {
		t.Parallel()
		c := e2etest.NewFounded(t, 0)
		repairs(t, c.CoreURL, t.TempDir(), plain(t, c.NATS))
	})
}

// repairs writes a message at the core, damages it at the edge in dir, and reads it there.
func repairs(t *testing.T, core, dir string, start func(dir string) (url string, end func())) {
	t.Helper()
	text := strings.Repeat("some words ", 200)
	node, end := start(dir)
	e2etest.Call(t, http.MethodPost, core+e2etest.Sessions, map[string]any{"id": "s"}, http.StatusCreated, nil)
	e2etest.Say(t, core, "s", "user", text)
	e2etest.Say(t, core, "s", "user", "and on")
	e2etest.Converge(t, "default", core, node)
	end()
	e2etest.Damage(t, dir, text)

	node, _ = start(dir)
	e2etest.Call(t, http.MethodPost, core+e2etest.Sessions, map[string]any{"id": "later"}, http.StatusCreated, nil)
	awaitOK(t, node+e2etest.Sessions+"/later") // the link is up
	awaitOK(t, node+e2etest.Sessions+"/s/messages")
	e2etest.Converge(t, "default", core, node)

	logs, err := filepath.Glob(filepath.Join(nodetest.LogDir(t), "*.log"))
	if err != nil || len(logs) == 0 {
		t.Fatalf("found %d logs: %v", len(logs), err)
	}
	for _, log := range logs {
		if strings.Contains(nodetest.LogFile(log).Text(t), "question for an op timed out") {
			t.Errorf("%s: the repair waited for a question that nobody answered", filepath.Base(log))
		}
	}
}

// awaitOK reads until the answer is 200.
func awaitOK(t *testing.T, url string) {
	t.Helper()
	e2etest.Await(t, url+" to be readable", func() bool {
		res, err := http.Get(url)
		if err != nil {
			t.Fatal(err)
		}
		_ = res.Body.Close() // nothing is read
		return res.StatusCode == http.StatusOK
	})
}
