package replica_test

import (
	"fmt"
	"iter"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

type scanCounter struct {
	session.Tx
	scans int
}

func (c *scanCounter) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	c.scans++
	return c.Tx.Scan(prefix, from, reverse)
}

// A node that is being refilled gets the latest ops first. While they wait, the older ops must not cost a scan for each of their writers.
func TestWaitingWritersCostFewScans(t *testing.T) {
	t.Parallel()
	const older = 200
	perOp := func(writers int) float64 {
		all, empty := newPeer(t, "all~1"), newPeer(t, "empty~1")
		all.must("s", session.OpenSession{}, "")
		for range older - 1 {
			all.must("s", say("earlier"), "")
		}
		for w := range writers {
			origin := vclock.Origin(fmt.Sprintf("w%02d~1", writers-w))
			p := newPeer(t, origin)
			p.pull(all, 1<<20)
			p.must("s", say("later"), "")
			all.pull(p, 1<<20)
			if _, err := empty.ingest(p.frame(feed(origin), 1, 1)); err != nil {
				t.Fatal(err)
			}
		}
		var counter scanCounter
		if err := empty.update(func(tx session.Tx) error {
			counter.Tx = tx
			_, err := empty.r.Ingest(&counter, empty.now(), all.frame(feed("all~1"), 1, older))
			return err
		}); err != nil {
			t.Fatal(err)
		}
		want, _ := all.digest()
		if got, totals := empty.digest(); got != want || totals.Waiting != 0 {
			t.Fatalf("%d writers: the sessions differ, and %d ops wait", writers, totals.Waiting)
		}
		return float64(counter.scans) / older
	}
	if few, many := perOp(2), perOp(20); many > few+1 {
		t.Errorf("an op costs %.1f scans while 2 writers wait, and %.1f while 20 wait", few, many)
	}
}
