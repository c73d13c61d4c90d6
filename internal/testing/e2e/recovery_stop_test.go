package e2e

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// A node that is asked to end under load ends well and in time, and nothing
// that it acknowledged is lost. A node that takes too long exits with a failure:
// TestGiveUp in cmd/causeway checks that deadline.
//
//test:system runs nodes as processes
func TestStopUnderLoad(t *testing.T) {
	f := e2etest.NewFleet(t, 1, 2)
	e2etest.Call(t, "POST", f.Edges[0].URL()+e2etest.Sessions, map[string]any{"id": e2etest.SharedSession},
		http.StatusCreated, nil)
	f.Converge()
	c := e2etest.StartChaos(t, 2, f.Edges[0], f.Edges[1], f.Cores[0])
	for _, p := range f.All() {
		c.Tally.Await(t, p.Config.Node, 20)
		if err := p.Terminate(); err != nil {
			t.Errorf("%s ended with %v, want exit code 0", p.Config.Node, err)
		}
		p.Start()
		c.Tally.Await(t, p.Config.Node, 20)
	}
	c.Finish()
	f.Converge()
	c.Check(f.URLs()...)
}

// A node whose data directory was removed says so and ends, with an exit code after which a
// supervisor starts it again.
//
//test:system runs nodes as processes
func TestDirectoryRemoved(t *testing.T) {
	f := e2etest.NewFleet(t, 1, 1)
	for _, p := range f.All() {
		ended := p.MayEnd()
		if err := os.RemoveAll(p.Config.Data); err != nil {
			t.Fatal(err)
		}
		var outcome error
		select {
		case outcome = <-ended:
		case <-time.After(e2etest.Timeout):
			t.Fatalf("%s goes on without its directory", p.Config.Node)
		}
		if said := string(p.Tail()); outcome == nil || !strings.Contains(said, "data directory is gone") {
			t.Errorf("%s ended with %v and said %s", p.Config.Node, outcome, said)
		}
	}
}
