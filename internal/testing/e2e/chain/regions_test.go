package chain

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// Two regions of three hold 2,000 spaces while a till writes. All nodes stay ready, also beside one that restarts, and the
// second region confirms writes.
//
//test:norace runs the shipped program
func TestTwoRegionsServeAChain(t *testing.T) {
	t.Parallel()
	need.Full(t)
	c := &chain{t: t, binary: nodetest.Binary(t)}
	eu, us := c.region("eu"), c.region("us")
	all := slices.Concat(eu, us)
	c.cores = eu
	root := eu[0].Config.Data
	join := func(p *e2etest.Process, as ...string) {
		invitation := c.must(append([]string{"cluster", "invite", p.Config.Node, "--data", root}, as...)...)
		c.must("cluster", "join", invitation, "--data", p.Config.Data)
		p.Start()
	}
	c.must("cluster", "found", "acme", "--region", "eu", "--name", eu[0].Config.Node, "--data", root)
	eu[0].Start()
	for _, p := range eu[1:] {
		join(p, "--core")
	}
	awaitReady(t, eu...)
	for _, p := range us {
		join(p, "--core", "--region", "us")
	}
	awaitReady(t, us...)
	c.must("cluster", "place", "*", "eu,us", "--data", root)
	till := c.edge("till-1", shop(0))
	join(till, "--spaces", shop(0))
	awaitInSync(t, till)
	w := startWriter(t, till)

	c.open(manyShops)
	c.awaitHistory(all...)
	awaitReady(t, all...)
	for _, restarted := range []*e2etest.Process{eu[2], us[0]} {
		others := slices.DeleteFunc(slices.Clone(all), func(p *e2etest.Process) bool { return p == restarted })
		endWatch := watchReady(t, others...)
		stop(t, restarted)
		restarted.Start()
		awaitReady(t, restarted)
		awaitRemote(t, till)
		w.awaitAt(all...)
		endWatch()
	}

	// Nodes that nobody has touched visit their peers a second time, about a minute after their start.
	endWatch := watchReady(t, all...)
	awaitSecondVisits(t, eu[0], eu[1])
	awaitSecondVisits(t, us[1], us[2])
	awaitRemote(t, till)
	endWatch()
}

// awaitSecondVisits waits until each of two core nodes has logged the end of two visits of the other.
func awaitSecondVisits(t *testing.T, a, b *e2etest.Process) {
	t.Helper()
	for host, visitor := range map[string]string{a.Config.Node: b.Config.Node, b.Config.Node: a.Config.Node} {
		await(t, "the second visit of "+visitor+" to "+host, func() string {
			visits := strings.Count(nodetest.File(t, host).Text(t), `msg="node gone" node=`+visitor+" ")
			if visits >= 2 {
				return ""
			}
			return fmt.Sprintf("%d have ended", visits)
		})
	}
}

// region prepares the three core nodes of a region.
func (c *chain) region(name string) (nodes []*e2etest.Process) {
	for i, cfg := range layout(c.t, 3) {
		cfg.Node, cfg.Nodes = fmt.Sprintf("%s-%d", name, i+1), 3
		nodes = append(nodes, c.prepare(cfg))
	}
	return nodes
}

// awaitRemote writes at level remote until a second region confirms a write.
func awaitRemote(t *testing.T, till *e2etest.Process) {
	t.Helper()
	url, message := sessionAt(till, shop(0), "visit")+"/messages", map[string]any{"role": "user", "content": "paid"}
	await(t, "a write at level remote", func() string {
		var answer struct{ Durability, Fallback string }
		status, code := e2etest.Try(t, url, message, &answer, "Causeway-Durability", "remote")
		if answer.Durability == "remote" {
			return ""
		}
		return fmt.Sprintf("%d %s %+v", status, code, answer)
	})
}
