package compaction

import (
	"context"
	"crypto/rand"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
)

const (
	purgeWait    = 5 * time.Second
	answerWait   = 20 * time.Second // less than clients and proxies wait for an answer
	keptRequests = 8
)

// request is a compaction that an operator has asked for.
type request struct {
	id    string
	ended chan struct{} // guards outcome
	outcome
}

// Now has the node compact at full speed, and waits for some seconds. If the result says Running, call Now again with
// the result's id. Any other id begins a compaction.
func (c *Compactor) Now(ctx context.Context, id string) (service.Compacted, error) {
	r := c.requestOf(id)
	select {
	case <-r.ended:
		return r.Compacted, r.err
	case <-time.After(answerWait):
		return service.Compacted{ID: r.id, Running: true}, nil
	case <-ctx.Done():
		return service.Compacted{}, context.Cause(ctx)
	}
}

func (c *Compactor) requestOf(id string) *request {
	c.mu.Lock()
	defer c.mu.Unlock()
	if at := slices.IndexFunc(c.requests, func(r *request) bool { return r.id == id }); at >= 0 {
		return c.requests[at]
	}
	r := &request{id: rand.Text(), ended: make(chan struct{})}
	select {
	case c.asked <- r:
		c.requests = append(c.requests[max(len(c.requests)-keptRequests, 0):], r)
	default: // the last request has not begun, so it serves this caller too
	}
	return c.requests[len(c.requests)-1]
}

func (c *Compactor) serve(ctx context.Context, r *request) {
	defer close(r.ended)
	if r.err = c.awaitPurges(ctx); r.err == nil {
		r.outcome = c.attempt(ctx, job{complete: true, rewrite: true, hurry: true})
	}
	r.ID = r.id
}

// awaitPurges gives the sweep some time to delete the records of sessions that were erased just now.
func (c *Compactor) awaitPurges(ctx context.Context) error {
	for end := c.now() + purgeWait; c.now() < end; {
		if left, err := c.Unpurged(); left == 0 || err != nil {
			return err
		}
		if lifecycle.Sleep(ctx, lookEvery/10) != nil {
			return context.Cause(ctx)
		}
	}
	return nil
}
