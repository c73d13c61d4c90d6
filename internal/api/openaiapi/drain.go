package openaiapi

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// calls counts the requests that wait for a model, so that a node that stops can let them finish.
type calls struct {
	mu      sync.Mutex // guards what follows
	open    int
	stopsBy time.Time // zero until the node begins to stop
}

// counted wraps the handler of a route that waits for a model.
func (e *Endpoint) counted(serve func(*Call) error) func(*Call) error {
	return func(c *Call) error {
		asks := c.R.Method == http.MethodPost // a GET reads an answer that was admitted before
		if err := e.enterCall(asks); err != nil {
			return err
		}
		defer e.leaveCall()
		if asks {
			hold := e.o.Budget.Hold(c.Client)
			if err := hold.Grow(callBytes); err != nil {
				return err
			}
			defer hold.Release()
		}
		return serve(c)
	}
}

// enterCall counts a request. It refuses one that asks a model if the node is stopping or has too many.
func (e *Endpoint) enterCall(asks bool) error {
	e.calls.mu.Lock()
	defer e.calls.mu.Unlock()
	if asks && !e.calls.stopsBy.IsZero() {
		// SDKs retry only twice, and quickly if nobody listens. So the retry must not come before the node is back.
		told := e.Explain(refusal.ErrStopping)
		told.RetryAfter = problem.WholeSeconds(max(time.Until(e.calls.stopsBy), 0) + restartTime)
		return told
	}
	if asks && e.o.MaxCalls > 0 && max(e.calls.open, e.runs.inProgress()) >= e.o.MaxCalls {
		return fmt.Errorf("the limit of open files allows %d calls of models at once: %w", e.o.MaxCalls, refusal.ErrOverloaded)
	}
	e.calls.open++
	return nil
}

func (e *Endpoint) leaveCall() {
	e.calls.mu.Lock()
	defer e.calls.mu.Unlock()
	e.calls.open--
}

func (e *Endpoint) idle() bool {
	e.calls.mu.Lock()
	defer e.calls.mu.Unlock()
	return e.calls.open == 0 && e.runs.inProgress() == 0
}

func (e *Endpoint) stopWithin(d time.Duration) {
	e.calls.mu.Lock()
	defer e.calls.mu.Unlock()
	e.calls.stopsBy = time.Now().Add(d)
}

// Ready returns [refusal.ErrStopping] once [Endpoint.Drain] was called, and nil before.
func (e *Endpoint) Ready() error {
	e.calls.mu.Lock()
	defer e.calls.mu.Unlock()
	if e.calls.stopsBy.IsZero() {
		return nil
	}
	return refusal.ErrStopping
}

// Drain refuses new turns, and waits until those in progress are stored and sent. If there are any, it calls waits first.
// It returns an error if some are left after [DrainTime], or when ctx ends.
func (e *Endpoint) Drain(ctx context.Context, waits func()) error {
	e.stopWithin(DrainTime)
	defer e.stopWithin(0)
	if e.idle() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, DrainTime)
	defer cancel()
	waits()
	for !e.idle() {
		if err := lifecycle.Sleep(ctx, drainPoll); err != nil {
			return fmt.Errorf("%d responses are still in progress: %w", e.runs.inProgress(), err)
		}
	}
	// An agent sends its next turn straight after an answer. That turn must learn when to retry, too.
	e.stopWithin(lingerTime)
	select {
	case <-time.After(lingerTime):
	case <-ctx.Done():
	}
	return nil
}
