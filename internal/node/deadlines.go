package node

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/session/waiting"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
)

// approvalDeadlines stores the outcome of each approval whose deadline has passed. Reads and claims judge a deadline by
// themselves. The stored outcome is for agents and change feeds, which wait for a change.
//
// Many edges may carry a space. So only the node that stored the request writes the outcome, and so do the core nodes.
type approvalDeadlines struct {
	name   string // of the node
	chores sweep.Chores
	reads  *storeReads
	node   interface {
		storedSpaces() ([]string, error)
		writeOwn(context.Context, session.Command) error
	}

	mu      sync.Mutex // guards changed
	changed map[string]map[string]bool

	due map[sessionName]time.Time // the next deadline of each session; nil before the first sweep, which alone uses it
}

type sessionName struct{ space, id string }

// noteChanged has the next sweep read the approvals of some sessions again.
func (d *approvalDeadlines) noteChanged(space string, sessions ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.changed == nil {
		d.changed = map[string]map[string]bool{}
	}
	if d.changed[space] == nil {
		d.changed[space] = map[string]bool{}
	}
	for _, id := range sessions {
		d.changed[space][id] = true
	}
}

// closeExpired reads the sessions that have changed or are due, and closes their expired approvals. Its first call reads all spaces.
func (d *approvalDeadlines) closeExpired(ctx context.Context, now time.Time) (failed error) {
	if d.due == nil {
		spaces, err := d.node.storedSpaces()
		if err != nil {
			return err
		}
		d.due = map[sessionName]time.Time{}
		for _, space := range spaces {
			failed = cmp.Or(failed, d.closeExpiredIn(ctx, now, space, nil))
		}
	}
	for name, at := range d.due {
		if !now.Before(at) {
			d.noteChanged(name.space, name.id)
		}
	}
	d.mu.Lock()
	changed := d.changed
	d.changed = nil
	d.mu.Unlock()
	for space, ids := range changed {
		failed = cmp.Or(failed, d.closeExpiredIn(ctx, now, space, slices.Collect(maps.Keys(ids))))
	}
	return failed
}

// closeExpiredIn closes the expired approvals of some sessions, and notes their next deadlines. ids is that of [waiting.Deadlines].
func (d *approvalDeadlines) closeExpiredIn(ctx context.Context, now time.Time, space string, ids []string) error {
	for _, id := range ids {
		delete(d.due, sessionName{space, id})
	}
	deadlines, failed := storeread.Value(d.reads.View, func(r session.Reader) ([]waiting.Deadline, error) {
		return waiting.Deadlines(r, space, ids)
	})
	if errors.Is(failed, session.ErrCorrupt) { // a client's read meets the damage too, and has it mended
		failed = nil
	}
	for _, deadline := range deadlines {
		if d.chores.Edge != "" && deadline.AskedAt != d.chores.Edge || !d.chores.MayWrite(space) {
			continue
		}
		if !now.Before(deadline.At) {
			err := d.node.writeOwn(ctx, session.Command{Space: space, Session: deadline.Session, Actor: d.name, Do: deadline.Expiry})
			if err == nil || sweep.Settled(err) {
				continue
			}
			failed = cmp.Or(failed, err)
		}
		name := sessionName{space, deadline.Session}
		if at, known := d.due[name]; !known || deadline.At.Before(at) {
			d.due[name] = deadline.At
		}
	}
	return failed
}

// showDeadline shows the approval in the answer to a write as expired, if its deadline has passed and no op says so yet.
func showDeadline(a *service.Answer, failed error, now time.Time) {
	if a.Approval != nil {
		a.Approval.ExpireAt(now)
	}
	if refused, ok := errors.AsType[*views.ToolError](failed); ok && errors.Is(refused.Err, session.ErrApprovalWaits) {
		refused.Approval.ExpireAt(now)
		refused.Err = refused.Approval.CheckRun(now)
	}
}
