package core

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
)

// This file carries requests to erase a label in all spaces between the trust records and the store.

// everywhereEvery is the pause between two looks for new requests.
const everywhereEvery = time.Second

// askedNodeTime is for how long a region leaves a request to the core node that was asked. That node writes the request
// into all spaces, and a second node would write it twice.
const askedNodeTime = 30 * time.Second

func (c role) Announce(ctx context.Context, request erase.Everywhere) error {
	if c.own == nil { // without certificates there is one region, and each core node gets every space
		return c.node.StoreEverywhere(ctx, request, nil, true)
	}
	q := trust.Everywhere{Everywhere: request, Regions: append(c.placed().Others(c.region()), c.region())}
	if err := c.ledger.Announce(ctx, q.Record(), q); err != nil {
		return err
	}
	_, err := c.storeEverywhere(ctx, &q)
	return err
}

func (c role) Written(ctx context.Context, request erase.Everywhere) error {
	if c.own == nil {
		return nil
	}
	c.writing.add(request)
	return c.announceWritten(ctx)
}

// requestsInWriting has the requests that this node writes into the spaces of its region, and has yet to announce as taken up.
type requestsInWriting struct {
	mu   sync.Mutex // guards byID
	byID map[string]erase.Everywhere
}

func (w *requestsInWriting) add(q erase.Everywhere) {
	w.mu.Lock()
	defer w.mu.Unlock()
	session.Assign(&w.byID, q.ID, q)
}

func (w *requestsInWriting) remove(id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.byID, id)
}

func (w *requestsInWriting) list() []erase.Everywhere {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Collect(maps.Values(w.byID))
}

// announceWritten says that the region has taken a request up, once the core holds the request's op in each space. So a node
// that knows of the announcement, and then reads its streams, has the request in all those spaces.
func (c *Core) announceWritten(ctx context.Context) error {
	for _, request := range c.writing.list() {
		written, err := c.node.WroteEverywhere(request.Label)
		if err != nil {
			return err
		}
		if !written {
			continue
		}
		q := trust.Everywhere{Everywhere: request}
		if err := c.ledger.Announce(ctx, q.TakenRecord(c.region()), struct{}{}); err != nil {
			return err
		}
		c.writing.remove(request.ID)
	}
	return nil
}

func (c role) Tallies(ctx context.Context, ask service.TallyAsk) (reports []service.LabelReport) {
	if c.regions == nil {
		return nil
	}
	if !ask.Count { // first, because a tally that is older than a region's announcement may lack spaces
		for _, name := range c.untaken(ask.Label) {
			reports = append(reports, service.LabelReport{Regions: []service.ErasureRegion{{Region: name, State: erasure.NotHeard}}})
		}
	}
	placed, told := c.placed(), c.regions.Tallies(ctx, ask)
	for _, name := range placed.Others(c.region()) {
		report, answered := told[name]
		if !answered && placed.HoldsAny(name) {
			report.Regions = []service.ErasureRegion{{Region: name, State: erasure.NotHeard}}
			report.NotCovered = []string{"region " + name + ", which does not answer"}
		} else if !answered {
			continue
		}
		reports = append(reports, report)
	}
	for _, r := range placed.OutOfReach() {
		reports = append(reports, service.LabelReport{NotCovered: []string{r.Pattern + ", which is " + placed.Describe(&r)}})
	}
	return reports
}

// untaken lists the regions with spaces that have yet to take up a request for a label.
func (c *Core) untaken(label session.Digest) (regions []string) {
	placed := c.placed()
	c.ledger.Read(func(b *trust.Ledger) {
		for _, q := range b.EverywhereAfter(0) {
			for _, name := range q.Regions {
				if q.Label == label && b.Untaken(&q, name) && placed.HoldsAny(name) {
					regions = append(regions, name)
				}
			}
		}
	})
	return regions
}

// tally answers another region about the spaces that it does not serve, and whose home is this region.
func (c *Core) tally(ctx context.Context, asker string, ask service.TallyAsk) (service.LabelReport, error) {
	placed := c.placed()
	return c.node.Tally(ctx, ask, func(space string) bool { return placed.IsHome(c.region(), space) && !placed.Serves(asker, space) })
}

// takeEverywhere puts the requests of the trust records into the store, until ctx ends.
func (c *Core) takeEverywhere(ctx context.Context) error {
	met := map[string]time.Time{} // when this process first saw each request that it has not taken up
	for failing := false; ; {
		if err := lifecycle.Pause(ctx, everywhereEvery); err != nil {
			return err
		}
		var list []trust.Everywhere
		c.ledger.Read(func(b *trust.Ledger) { list = b.EverywhereAfter(int(c.takenUp.Load())) })
		for i := range list {
			if met[list[i].ID].IsZero() {
				met[list[i].ID] = time.Now()
			}
		}
		// A node that is filled knows neither all spaces, nor whether its region has taken a request up. A restored node that has
		// fetched everything still keeps its clients waiting, until it has carried the requests out.
		restoring := len(list) > 0 && c.node.Restored() && c.fetchedSinceRestore().Level
		for i := 0; i < len(list) && c.admits("") && (restoring || !c.node.CatchesUp()); i++ {
			if time.Since(met[list[i].ID]) < askedNodeTime && c.isBeingWritten(&list[i]) {
				break
			}
			err := c.takeUp(ctx, &list[i])
			if err == nil && restoring {
				err = c.node.EraseDueFor(ctx, list[i].Label)
			}
			if err != nil && !failing && ctx.Err() == nil {
				c.log.Warn("a request to erase in all spaces is taken up later", slog.String("id", list[i].ID), slog.Any("error", err))
			}
			failing = err != nil
			if failing {
				break
			}
			delete(met, list[i].ID)
			c.takenUp.Add(1)
		}
		if err := c.announceWritten(ctx); err != nil && ctx.Err() == nil {
			c.log.Debug("a request to erase in all spaces is announced later", slog.Any("error", err))
		}
	}
}

// requestsToTakeUp counts the requests of the trust records that this process has yet to put into the store.
func (c *Core) requestsToTakeUp() (count uint64) {
	if c.ledger != nil {
		c.ledger.Read(func(b *trust.Ledger) { count = uint64(b.EverywhereCount()) - c.takenUp.Load() })
	}
	return count
}

// isBeingWritten reports whether a core node of this region was asked for a request, and has not written it into all spaces yet.
func (c *Core) isBeingWritten(q *trust.Everywhere) (is bool) {
	c.ledger.Read(func(b *trust.Ledger) { is = q.AskedIn(c.region()) && b.Untaken(q, c.region()) && !b.CameBack(q) })
	return is
}

// takeUp stores a request. The first node of a region that does so has it written into all spaces, also into those that only
// certificates name so far. Their edges then learn of the request.
func (c *Core) takeUp(ctx context.Context, q *trust.Everywhere) error {
	first, err := c.storeEverywhere(ctx, q)
	if err == nil && first {
		c.writing.add(q.Everywhere)
	}
	return err
}

// storeEverywhere stores a request, and reports whether this node is the first of its region to do so.
func (c *Core) storeEverywhere(ctx context.Context, q *trust.Everywhere) (first bool, _ error) {
	var named []string
	var stored bool
	c.ledger.Read(func(b *trust.Ledger) {
		first = b.Untaken(q, c.region())
		named, stored = b.Reach(q, c.region())
	})
	return first, c.node.StoreEverywhere(ctx, q.Everywhere, named, stored)
}
