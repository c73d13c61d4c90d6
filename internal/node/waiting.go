package node

import (
	"context"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// Waiting implements [service.Service].
func (n *Node) Waiting(ctx context.Context, q waiting.Query) (page waiting.Page, err error) {
	q.Spaces = slices.DeleteFunc(slices.Clone(q.Spaces), func(space string) bool { return n.carried(space) != nil })
	behind, set := slices.ContainsFunc(q.Spaces, n.Behind), n.ahead.Load() // first, as in show
	ahead := map[string][]string{}
	for _, one := range set.All() {
		ahead[one.Space] = append(ahead[one.Space], one.ID)
	}
	overdue := map[string]overdueCheck{}
	for _, space := range q.Spaces {
		overdue[space] = n.overdue.checkFor(space)
	}
	err = n.read(ctx, func(r session.Reader) (err error) {
		s := waiting.Source{Shown: set.Over(r), Stored: r, Ahead: ahead}
		s.Known, _ = n.waiters.Load().(waiting.Summaries) // nil before the first list
		s.Overdue = func(space, id string, m *session.Head) (bool, error) { return overdue[space](s.Shown, id, m) }
		page, err = s.List(q)
		return err
	})
	if err == nil {
		n.waiters.Store(page.Known)
		err = n.expandApprovals(ctx, page.Waiting)
	}
	page.Incomplete = page.Incomplete || behind
	return page, errors.Join(err, n.unlessDamage(page.Damage))
}
