package releases

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// The owner of a space in the last release decides all calls there. It keeps that right while the core is upgraded, and until
// the core has what it decided. After its own upgrade it keeps the space, although a spare may write there too.
//
//test:norace runs the shipped program
func TestUpgradeKeepsTheOwner(t *testing.T) {
	t.Parallel()
	f := foundFleet(t, Last.Binary(t), "eu")
	core, till, spare := f.cores[0], f.addEdge("till", "eu"), f.addEdge("spare", "eu")
	claim := func(node *e2etest.Process, call string, want int) {
		t.Helper()
		body := map[string]any{"by": "agent at " + node.Config.Node}
		if call[0] != 'c' {
			body["tool"], call = call, "-"
		}
		e2etest.Await(t, fmt.Sprintf("the status %d for %s at %s", want, call, node.Config.Node), func() bool {
			status, code := e2etest.Try(t, e2etest.ToolURL(node.URL(), "office", call, "claim"), body, nil)
			if status/100 == 2 && status != want {
				t.Fatalf("%s answers the claim %v of %s with %d %s, want %d", node.Config.Node, body, call, status, code, want)
			}
			return status == want
		})
	}
	open(t, till.URL()+e2etest.Sessions, "of-the-till", "all")
	e2etest.OpenCalls(t, core.URL(), "office", 2)
	e2etest.Converge(t, "default", urlsOf(f.nodes())...)
	claim(till, "first task", 201)
	e2etest.Converge(t, "default", urlsOf(f.nodes())...)
	f.stop(till)
	for _, node := range f.cores {
		f.upgrade(node)
		f.awaitReady(f.cores...)
		claim(node, "c0", 503)
	}
	f.upgrade(spare)
	claim(spare, "c0", 503)

	f.stop(f.cores...)
	till.Start()
	claim(till, "c0", 202)
	f.upgrade(till)
	claim(till, "second task", 202)
	claim(till, "c1", 503)
	f.stop(till)
	f.startUpgraded(f.cores...)
	claim(core, "c0", 503)

	till.Start()
	claim(core, "c0", 409)
	claim(core, "third task", 201)
	claim(till, "fourth task", 201)
	f.stop(till)
	claim(core, "c1", 201)
	claim(core, "fifth task", 503)
}
