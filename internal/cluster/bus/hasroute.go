package bus

import (
	"log/slog"
	"slices"

	"github.com/nats-io/nats-server/v2/server"
)

// HasRouteTo reports whether another core node of that name is connected to this one.
func (b *Bus) HasRouteTo(node string) bool {
	list, err := b.srv.Routez(nil)
	if err != nil {
		b.log.Warn("the routes to other core nodes cannot be listed", slog.Any("error", err))
		return false
	}
	return slices.ContainsFunc(list.Routes, func(r *server.RouteInfo) bool { return r.RemoteName == node })
}
