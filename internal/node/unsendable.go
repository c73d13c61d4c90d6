package node

import (
	"errors"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
)

// dropUnsendable runs [origins.DropExpiries] in the spaces that the edge may only read. It reports whether none of them has
// unsent ops of this node. No such op is written any more, so the sweep then stops calling it.
func (h sweepHost) dropUnsendable() (clean bool, failed error) {
	if !isLinkedEdge(h.role) {
		return true, nil
	}
	spaces, err := h.storedSpaces()
	if err != nil {
		return false, err
	}
	clean = true
	for _, space := range spaces {
		if !h.readOnly(space) {
			continue
		}
		var unsent []protocol.FeedSeq
		var onlyExpiries bool
		err := h.View(func(r session.Reader) (err error) {
			unsent, onlyExpiries, err = origins.UnsentFeeds(r, space, h.cfg.Name)
			return err
		})
		if err == nil && len(unsent) > 0 && onlyExpiries {
			err = h.dropExpiries(space)
		}
		clean = clean && err == nil && len(unsent) == 0
		failed = errors.Join(failed, err)
	}
	return clean, failed
}

// dropExpiries fetches the history that the rebuilding of a session needs, if the edge has left it at the core.
func (h sweepHost) dropExpiries(space string) error {
	err := h.withContents(h.ctx, func() error {
		done := make(chan error, 1) // takes the one outcome
		h.uplink.call(func(u *uplink.Uplink) { u.DropExpiries(space, func(err error) { done <- err }) })
		select {
		case err := <-done:
			return err
		case <-h.ctx.Done():
			return h.ctx.Err()
		}
	})
	if err == nil {
		h.cfg.Log.Info("own expiries dropped from a space that the node may only read", slog.String("space", space))
	}
	return err
}
