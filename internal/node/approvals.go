package node

import (
	"context"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// approvalLister lists the approvals of a session, and the sessions that wait for a person.
type approvalLister struct {
	role    Role
	reads   *storeReads
	files   *filekeeper.Keeper
	overdue *overdueSessions
	clock   *clock.Clock
	node    interface {
		carried(space string) error
		readable(space, id string) error
		Behind(space string) bool
	}

	summaries atomic.Value // the [waiting.Summaries] of the latest waiting list
}

// Approvals implements [service.Service].
func (a *approvalLister) Approvals(ctx context.Context, space, id string, q approvals.Query) (page approvals.Page, err error) {
	if err := a.node.readable(space, id); err != nil {
		return page, err
	}
	q.Now = a.clock.Wall()
	err = largevalue.Read(ctx, a.files, space, func(x *largevalue.Reader) error {
		err := a.reads.look(func(r session.Reader) (err error) {
			page, err = approvals.List(r, space, id, q)
			return err
		})
		if err != nil {
			return err
		}
		if q.Allowance != nil {
			x.Unreserved()
		}
		return x.Approvals(id, page.Approvals)
	})
	return page, err
}

// expandApprovals puts the large values into the approvals of a waiting list. A placeholder stands for a value whose file is
// missing, so that one session holds up no other.
func (a *approvalLister) expandApprovals(ctx context.Context, waiters []waiting.Waiter) error {
	ctx = service.WithMarks(ctx, 0)
	for i := range waiters {
		w := &waiters[i]
		for j := range w.Approvals {
			if _, err := largevalue.ExpandTexts(ctx, a.files, w.Space, w.StoredID(), w.Approvals[j].Texts()); err != nil {
				return err
			}
		}
	}
	return nil
}
