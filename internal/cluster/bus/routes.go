package bus

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/nats-io/nats-server/v2/server"
)

// maxRoutes bounds the addresses that the server dials for other core nodes.
const maxRoutes = 32

// AddRoutes has the server dial further cluster addresses. An address that
// gossip does not name any more is kept, because dropping it would cut a connection. It
// is dropped only when there is no room for new ones.
func (b *Bus) AddRoutes(addrs []string) error {
	b.routing.Lock()
	defer b.routing.Unlock()
	more := moreRoutes(b.cfg.routes(), b.learned, addrs)
	if slices.Equal(more, b.learned) {
		return nil
	}
	if err := b.reload(more); err != nil {
		return fmt.Errorf("core: dial %v: %w", more, err)
	}
	b.learned = more
	return nil
}

// ShakeHands has all connected core nodes show their certificates again if more core nodes were
// revoked than at the last call; revoked is their number since the start. The server has no call that
// ends the connection of one node. But it makes all connections anew when the mode of compression
// changes, so this switches between two modes, neither of which compresses.
func (b *Bus) ShakeHands(revoked int) error {
	b.routing.Lock()
	defer b.routing.Unlock()
	if revoked == b.out || b.cfg.Replicas <= 1 {
		return nil
	}
	for _, b.compression = range []string{server.CompressionOff, server.CompressionAccept} {
		if err := b.reload(b.learned); err != nil {
			return fmt.Errorf("core: connect to the other core nodes again: %w", err)
		}
	}
	b.out = revoked
	return nil
}

// reload gives the server its options with further cluster addresses. It needs routing.
func (b *Bus) reload(more []string) error {
	opts, err := b.cfg.serverOptions()
	if err != nil {
		return err
	}
	opts.Cluster.Compression.Mode = cmp.Or(b.compression, opts.Cluster.Compression.Mode)
	for _, a := range more {
		opts.Routes = append(opts.Routes, b.cfg.routeURL(a))
	}
	return b.srv.ReloadOptions(opts)
}

// moreRoutes adds to the learned addresses those that are new, within [maxRoutes].
func moreRoutes(configured, learned, addrs []string) []string {
	more := slices.Clone(learned)
	for _, a := range addrs {
		if slices.Contains(configured, a) || slices.Contains(more, a) {
			continue
		}
		if len(configured)+len(more) >= maxRoutes {
			i := slices.IndexFunc(more, func(old string) bool { return !slices.Contains(addrs, old) })
			if i < 0 {
				break
			}
			more = slices.Delete(more, i, i+1)
		}
		more = append(more, a)
	}
	return more
}
