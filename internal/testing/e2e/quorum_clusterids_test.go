package e2e

import (
	"bytes"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// Three empty core nodes take the id of their edges. A node with the store of another cluster then ends before it syncs.
//
//test:system runs nodes as processes
func TestCoreOfThreeKeepsToItsCluster(t *testing.T) {
	t.Parallel() // it waits for elections most of its time
	f, other := e2etest.NewFleet(t, 3, 2), e2etest.NewFleet(t, 1, 1)
	b := e2etest.NewBook(t)
	b.Write(f.Edges[0].URL(), "ann", 2)
	e2etest.NewBook(t).Write(other.Edges[0].URL(), "bob", 1)
	f.Converge()
	other.Converge()
	other.Terminate()

	for _, p := range f.Cores {
		p.Kill()
		e2etest.Remove(t, p.Config.Data)
	}
	for _, p := range f.Cores {
		p.Start()
	}
	b.Write(f.Edges[1].URL(), "ann", 2)
	f.Converge()
	b.Check(f.URLs()...)

	stranger := f.Cores[0]
	stranger.Kill()
	store := filepath.Join(stranger.Config.Data, "store")
	e2etest.Remove(t, store)
	e2etest.CopyTo(t, store, filepath.Join(other.Cores[0].Config.Data, "store"))
	for _, p := range f.Cores[1:] { // so that the stranger waits for a quorum until it is allowed to end
		p.Kill()
	}
	stranger.Start()
	ended := stranger.MayEnd()
	for _, p := range f.Cores[1:] {
		p.Start()
	}
	select {
	case err := <-ended:
		if err == nil || !bytes.Contains(stranger.Tail(), []byte("causeway cluster adopt")) {
			t.Fatalf("the stranger ended with %v: %s", err, stranger.Tail())
		}
	case <-time.After(e2etest.Timeout):
		t.Fatal("the stranger still runs")
	}
	f.Cores = f.Cores[1:]
	b.Write(f.Edges[0].URL(), "ann", 1)
	f.Converge()
	if ids := e2etest.SessionIDs(t, f.Cores[0].URL()); slices.Contains(ids, "bob") {
		t.Errorf("the core has the sessions %v, want none of the other cluster", ids)
	}
}
