package chain

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/releases"
)

// beforeParts returns the program of the last release that cuts an attach to one message. It marks the test as slow.
func beforeParts(t *testing.T) string {
	t.Helper()
	return releases.Numbered("0.6.0").Binary(t)
}

// In release 0.6.0, a restarted core node of a large chain never becomes ready while a till writes. An upgrade of the core,
// node by node, ends that. The till stays at its release, and keeps writing.
//
//test:norace runs the shipped program
func TestUpgradeFreesAReleasedCore(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		stuck     int                            // how many core nodes are restarted before the upgrade
		meanwhile func(*chain, *e2etest.Process) // while the first node is down for its upgrade
	}{
		"all are stuck": {3, func(*chain, *e2etest.Process) {}},
		"new disk":      {1, func(c *chain, down *e2etest.Process) { e2etest.Remove(c.t, down.Config.Data) }},
		"new shops": {1, func(c *chain, _ *e2etest.Process) {
			c.open(c.shops + 100)
			c.awaitHistory(c.cores[:2]...)
			c.emptyStreams()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old := beforeParts(t)
			c := newChain(t, 3, old)
			c.open(someShops)
			c.awaitHistory(c.cores...)
			c.emptyStreams()
			till, other := c.till("till-1", old), c.till("till-2", old)
			w := startWriter(t, till)
			w.awaitAt(other)
			order := []*e2etest.Process{c.cores[2], c.cores[1], c.cores[0]}
			for _, p := range order[:tc.stuck] {
				p.Kill()
			}
			for _, p := range order[:tc.stuck] {
				p.Start()
			}
			for _, p := range order[:tc.stuck] {
				awaitStuck(t, p)
			}

			for i, p := range order {
				stop(t, p)
				if i == 0 {
					tc.meanwhile(c, p)
				}
				p.Config.Binary = c.binary
				p.Start()
				awaitReady(t, p)
				if shops, _ := statusOf(t, p).history(); shops != c.shops {
					t.Errorf("%s is ready with %d of %d shops", p.Config.Node, shops, c.shops)
				}
				w.awaitAt(p, other)
			}
			awaitReady(t, c.cores...)
			c.awaitHistory(c.cores...)
			awaitInSync(t, till)
		})
	}
}

// awaitStuck waits until a released core node says that a visit to its peer drags on.
func awaitStuck(t *testing.T, p *e2etest.Process) {
	t.Helper()
	await(t, p.Config.Node+" to be stuck", func() string {
		s := statusOf(t, p)
		if s.InMode("store_incomplete") && unready(t, p) != "" {
			return ""
		}
		return fmt.Sprintf("modes %+v", s.Degraded)
	})
}

// A new head office gets all spaces from a core that cuts its answers, and knows when it has them.
//
//test:norace runs the shipped program
func TestNewOfficeAtAReleasedCore(t *testing.T) {
	t.Parallel()
	old := beforeParts(t)
	c := newChain(t, 1, old)
	c.open(someShops)
	c.weighDown()
	startWriter(t, c.till("till-1", old))
	c.fillNewOffice()
}

// A released head office, which knows no parts, still gets all spaces and what is written later. So it does after a restart.
//
//test:norace runs the shipped program
func TestReleasedOfficeGetsEverything(t *testing.T) {
	t.Parallel()
	old := beforeParts(t)
	c := newChain(t, 1, "")
	c.open(someShops)
	office := c.edge("office", "*", old)
	for range 2 {
		office.Start()
		c.awaitHistory(office)
		say(t, sessionAt(c.cores[0], shop(c.shops-1), "visit"), "while the office runs")
		c.awaitHistory(office)
		say(t, sessionAt(office, shop(c.shops-1), "visit"), "from the office")
		e2etest.Converge(t, shop(c.shops-1), office.URL(), c.cores[0].URL())
		stop(t, office)
		say(t, sessionAt(c.cores[0], shop(c.shops-1), "visit"), "while the office is off")
		c.open(c.shops + 10)
	}
}
