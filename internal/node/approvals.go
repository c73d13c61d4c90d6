package node

import (
	"context"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// Approvals implements [service.Service].
func (n *Node) Approvals(ctx context.Context, space, id string, open bool) (list []approvals.Approval, err error) {
	if err := n.readable(space, id); err != nil {
		return nil, err
	}
	err = largevalue.Read(ctx, n.files, space, func(x *largevalue.Reader) error {
		err := n.look(func(r session.Reader) (err error) {
			list, err = approvals.List(r, space, id, open)
			return err
		})
		if err != nil {
			return err
		}
		return x.Approvals(id, list)
	})
	return list, err
}

// expandApprovals puts the large values into the approvals of a waiting list. A placeholder stands for a value whose file is
// missing, so that one session holds up no other.
func (n *Node) expandApprovals(ctx context.Context, waiters []waiting.Waiter) error {
	ctx = service.WithMarks(ctx, 0)
	for i := range waiters {
		w := &waiters[i]
		for j := range w.Approvals {
			if _, err := largevalue.ExpandTexts(ctx, n.files, w.Space, w.StoredID(), w.Approvals[j].Texts()); err != nil {
				return err
			}
		}
	}
	return nil
}
