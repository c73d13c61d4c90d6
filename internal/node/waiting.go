package node

import (
	"context"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// Waiting implements [service.Service].
func (a *approvalLister) Waiting(ctx context.Context, q waiting.Query) (page waiting.Page, err error) {
	q.Spaces = slices.DeleteFunc(slices.Clone(q.Spaces), func(space string) bool { return a.node.carried(space) != nil })
	q.Now = a.clock.Wall()
	behind, set := slices.ContainsFunc(q.Spaces, a.node.Behind), a.reads.ahead.Load() // first, as in show
	ahead := map[string][]string{}
	for _, one := range set.All() {
		ahead[one.Space] = append(ahead[one.Space], one.ID)
	}
	overdue := map[string]overdueCheck{}
	for _, space := range q.Spaces {
		overdue[space] = a.overdue.checkFor(space)
	}
	err = a.reads.read(ctx, func(r session.Reader) (err error) {
		s := waiting.Source{Shown: set.Over(r), Stored: r, Ahead: ahead}
		s.Known, _ = a.summaries.Load().(waiting.Summaries) // nil before the first list
		s.Overdue = func(space, id string, m *session.Head) (bool, error) { return overdue[space](s.Shown, id, m) }
		s.AbsentDecider = func(w *waiting.Waiter) (string, error) { return absentDecider(s.Shown, a.role, w) }
		page, err = s.List(q)
		return err
	})
	if err == nil {
		a.summaries.Store(page.Known)
		err = a.expandApprovals(ctx, page.Waiting)
	}
	page.Incomplete = page.Incomplete || behind
	return page, errors.Join(err, a.reads.unlessDamage(page.Damage))
}
