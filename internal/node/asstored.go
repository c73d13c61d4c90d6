package node

import (
	"context"
	"errors"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/modelview"
)

// messagesAsStored is [Node.Messages] under [service.WithAsStored].
func (n *Node) messagesAsStored(ctx context.Context, space, id string, q service.MessageQuery) (
	msgs []session.Message, next string, err error,
) {
	set := n.ahead.Load() // first, as in show
	err = n.store.View(func(r session.Reader) error {
		s := n.slotted(ctx, r)
		defer s.leave()
		shown, err := n.expiredKeys.hideList(set.Over(s), space, id)
		if err == nil {
			msgs, next, err = modelview.Messages(shown, space, id, q)
		}
		return err
	})
	if errors.Is(err, session.ErrHistoryAway) {
		return nil, "", err // seen would have the content fetched
	}
	return msgs, next, n.seen(err)
}
