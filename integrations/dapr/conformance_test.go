// Package dapr holds causeway-dapr against the tests that Dapr has for state stores.
package dapr

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	contrib "github.com/dapr/components-contrib/state"
	"github.com/dapr/components-contrib/tests/conformance/state"
	pluggable "github.com/dapr/dapr/pkg/components/state"
	"github.com/dapr/kit/logger"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

// single makes changes of several keys one by one, as components do that have no call for these: daprd's client gives one error for
// all of them, and the tests want one for each.
type single struct {
	contrib.BaseStore
	contrib.TransactionalStore
	contrib.BulkStore
}

// TestConformance runs Dapr's own tests against the component, which daprd's own client reaches by its socket.
func TestConformance(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 2)
	dir := t.TempDir()
	program, socket := filepath.Join(dir, "causeway-dapr"), filepath.Join(dir, "causeway.sock")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, "./causeway-dapr").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	cmd := exec.CommandContext(t.Context(), program, "-socket", socket)
	var said strings.Builder
	cmd.Stderr = &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait(); t.Logf("%s", &said) }) // it was killed
	e2etest.Await(t, "the socket", func() bool { found, _ := filepath.Glob(socket); return len(found) > 0 })
	remote := pluggable.NewGRPCStateStore(logger.NewLogger("conformance"), socket)
	store := single{remote, remote, contrib.NewDefaultBulkStore(remote)}
	cfg, err := state.NewTestConfig("causeway", []string{"transaction", "etag", "first-write", "ttl", "actorStateStore"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	state.ConformanceTests(t, map[string]string{"nodes": c.Sites[0].URL + "," + c.Sites[1].URL}, store, cfg)
	t.Logf("%v", time.Since(began))
}
