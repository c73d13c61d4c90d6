package chain

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// A core of three with 2,000 spaces serves through the restart of a node, and fills a new head office, while a till writes.
//
//test:norace runs the shipped program
func TestCoreOfThreeServesAChain(t *testing.T) {
	t.Parallel()
	c := newChain(t, 3)
	c.open(manyShops)
	c.weighDown()
	c.awaitHistory(c.cores...)
	c.emptyStreams() // or they would refuse what is published again as a duplicate
	till, other := c.till("till-1"), c.till("till-2")
	w := startWriter(t, till)
	w.awaitAt(other)

	published, written := c.published(), w.acked.Load()
	endWatch := watchReady(t, c.cores[:2]...)
	stop(t, c.cores[2])
	c.cores[2].Start()
	awaitReady(t, c.cores[2])
	w.awaitAt(other, c.cores[2])
	published, written = c.published()-published, w.acked.Load()-written
	t.Logf("the streams took %d messages for %d writes", published, written)
	// Writes may be published again when a stream changes its leader. The history would take hundreds of messages.
	if most := 2*written + 20; published > most {
		t.Errorf("the streams took %d messages for %d writes, want at most %d", published, written, most)
	}
	if delivered, most := deliveredTo(t, c.cores[2]), 2*(w.acked.Load()+1); delivered > most {
		t.Errorf("the two peers delivered %d ops to a node that lacked only the writer's, want at most %d", delivered, most)
	}
	endWatch()

	endWatch = watchReady(t, c.cores...)
	c.fillNewOffice()
	endWatch()
}

// published returns how many messages the streams have ever taken.
func (c *chain) published() (messages int64) {
	c.t.Helper()
	for _, stream := range statusOf(c.t, c.cores[0]).Core.Streams {
		messages += int64(stream.Last)
	}
	return messages
}

// deliveredTo returns how many ops core nodes have delivered to a node since its start.
func deliveredTo(t *testing.T, p *e2etest.Process) int64 {
	t.Helper()
	for line := range strings.Lines(e2etest.Page(t, p.URL()+"/metrics")) {
		if fields := strings.Fields(line); len(fields) == 2 && strings.HasPrefix(fields[0], "causeway_delivered_ops_total") {
			ops, err := strconv.ParseFloat(fields[1], 64)
			if err != nil {
				t.Fatal(err)
			}
			return int64(ops)
		}
	}
	t.Fatalf("%s has no metric of delivered ops", p.Config.Node)
	return 0
}

// A core of three is restored while a till writes. It serves again, and gets back what was written after the backup.
//
//test:norace runs the shipped program
func TestRestoredCoreServesAChain(t *testing.T) {
	t.Parallel()
	need.Full(t)
	c := newChain(t, 3)
	c.open(manyShops)
	c.awaitHistory(c.cores...)
	till := c.till("till-1")
	w := startWriter(t, till)
	w.awaitAt(c.cores[0])
	backup := filepath.Join(t.TempDir(), "core.backup")
	c.must("backup", backup, "--strict", "--node", c.cores[0].URL())
	w.awaitAt(c.cores...)

	for _, p := range c.cores {
		p.Kill()
		e2etest.Remove(t, p.Config.Data)
	}
	c.must("restore", backup, c.cores[0].Config.Data)
	for _, p := range c.cores[1:] {
		c.must("restore", backup, p.Config.Data, "--new-node")
	}
	for _, p := range c.cores {
		p.Start()
	}
	awaitReady(t, c.cores...)
	endWatch := watchReady(t, c.cores...)
	awaitInSync(t, till)
	w.awaitAt(c.cores...)
	c.awaitHistory(c.cores...)
	w.awaitAt(c.till("till-2"))
	endWatch()
}
