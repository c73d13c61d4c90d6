package node

import (
	"context"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/readcache"
)

// messageReader is a reader with which package session shows large values, and uses the read cache.
type messageReader struct {
	session.Reader
	large.Marker
	session.MemoSource
}

// showMessages is [storeReads.show] for a read of the messages in a space.
func (n *Node) showMessages(ctx context.Context, space string, x *largevalue.Reader, read func(session.Reader) error) error {
	set := n.ahead.Load() // first, as in show
	return n.withRepair(ctx, func() error {
		return n.store.CachedView(func(r session.Reader, v *readcache.View) error {
			s := n.slotted(ctx, r)
			defer s.leave()
			if set.Of(space, "") != nil { // these records are not in the store, so no commit tells when they change
				return read(x.Over(set.Over(s)))
			}
			return read(messageReader{set.Over(s), x, v})
		})
	})
}
