package replica_test

import (
	"iter"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// scanCounting also counts how many scans begin.
type scanCounting struct {
	counting
	scans int
}

func (c *scanCounting) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	c.scans++
	return c.counting.Scan(prefix, from, reverse)
}

// A frame of a short feed takes one read for the head, one for each op, and no scan. A long feed takes one scan.
func TestShortFeedsAreNotScanned(t *testing.T) {
	t.Parallel()
	w := writers{newPeer(t, "all~1"), map[int]*peer{}}
	for ops := 1; ops <= 8; ops++ {
		f := w.write(t, 0)
		reads, scans := 1+ops, 0
		if ops > 4 {
			reads, scans = 2+ops, 1
		}
		w.all.view(func(r session.Reader) error {
			c := &scanCounting{Reader: r}
			frame, err := replica.FrameAt(c, f, 1, replica.Budget{Ops: 100, Bytes: 1 << 20})
			if err == nil && (len(frame.Entries) != ops || c.gets != reads || c.scans != scans) {
				t.Errorf("%d of %d ops for %d reads and %d scans, want %d and %d", len(frame.Entries), ops, c.gets, c.scans, reads, scans)
			}
			return err
		})
	}
}
