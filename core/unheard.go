package core

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/erasures"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
)

// This file keeps the list of the edges that a restored core node has not heard yet.

const (
	unheardKey   = "n/unheard" // their names, separated by spaces
	unheardMode  = "edges_unheard"
	unheardEvery = 500 * time.Millisecond // between two looks at their reports
	unheardNamed = 10                     // in the mode's detail
)

// trackUnheardEdges takes an edge off the list of unheard edges when the edge has sent its data back, or is revoked. It runs
// until ctx ends.
func (c *Core) trackUnheardEdges(ctx context.Context) error {
	unheard, err := c.loadUnheard()
	if err != nil {
		return err
	}
	for stored := -1; len(unheard) > 0 || stored > 0 || c.node.Restored(); {
		done, returning := c.reports.ReturnProgress()
		unheard = c.stillUnheard(unheard, done)
		if len(unheard) != stored { // the list only shrinks
			if err := c.storeUnheard(ctx, unheard); err == nil {
				stored = len(unheard)
			} else {
				c.log.Debug("the list of unheard edges is stored later", slog.Any("error", err)) // the store has modes of its own
			}
		}
		c.noteUnheard(unheard, len(returning) == 0)
		if c.node.Restored() { // clients wait for these reports
			c.reports.RequestReports(returning)
		}
		if err := lifecycle.Pause(ctx, unheardEvery); err != nil {
			return err
		}
	}
	<-ctx.Done()
	return ctx.Err()
}

// loadUnheard returns the stored list. After a restore, or if the list is damaged, it returns all known edges.
func (c *Core) loadUnheard() (names []string, _ error) {
	err := c.node.View(func(r session.Reader) error {
		value, err := r.Get([]byte(unheardKey))
		names = strings.Fields(string(value))
		return err
	})
	switch {
	case c.node.Restored() || errors.Is(err, session.ErrCorrupt):
		return slices.Compact(slices.Sorted(slices.Values(c.knownEdges()))), nil
	case err != nil:
		return nil, fmt.Errorf("read which edges were not heard since the restore: %w", err)
	}
	return names, nil
}

func (c *Core) storeUnheard(ctx context.Context, names []string) error {
	return c.node.Update(ctx, func(tx session.Tx) error {
		if len(names) == 0 {
			return tx.Delete([]byte(unheardKey))
		}
		return tx.Put([]byte(unheardKey), []byte(strings.Join(names, " ")))
	})
}

// stillUnheard returns those of the edges that are not done, and still belong to this region. An edge without a certificate
// belongs to it as long as its report is kept.
func (c *Core) stillUnheard(names []string, done map[string]bool) []string {
	var members []trust.Node
	if c.ledger != nil {
		c.ledger.Read(func(b *trust.Ledger) { members = b.NodesNamed(names...) })
	}
	expected := make(map[string]bool, len(members))
	for _, m := range members {
		expected[m.Name] = !m.Revoked && (m.Waiting || erasures.Expects(c.placed(), c.region(), &m))
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		isDone, reported := done[name]
		isExpected, member := expected[name]
		return isDone || member && !isExpected || !member && !reported
	})
}

// noteUnheard shows the list in the status. quiet says that no attached edge is giving anything back, not even an unlisted one.
func (c *Core) noteUnheard(names []string, quiet bool) {
	c.returning.mu.Lock()
	c.returning.unheard, c.returning.settled = names, quiet && len(names) == 0
	c.returning.mu.Unlock()
	if len(names) == 0 {
		c.node.Recover(unheardMode)
		return
	}
	detail := "not heard since the restore: " + strings.Join(names[:min(len(names), unheardNamed)], ", ")
	if len(names) > unheardNamed {
		detail += fmt.Sprintf(", and %d more that status --json lists", len(names)-unheardNamed)
	}
	c.node.Degrade(unheardMode, detail)
}

// unheardSinceRestore returns the names of the unheard edges. The caller must not change the slice.
func (c *Core) unheardSinceRestore() []string {
	c.returning.mu.Lock()
	defer c.returning.mu.Unlock()
	return c.returning.unheard
}
