package front

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/redisapi"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
)

// ListenRedis opens the listener for [Access.RedisParts]. It returns nil if clients of Redis are not to be served.
func ListenRedis(ctx context.Context, cfg RedisConfig, log *slog.Logger) (net.Listener, error) {
	if cfg.Listen == "" {
		return nil, nil
	}
	return ListenLater(ctx, "redis.listen", cfg.Listen, log)
}

// RedisParts serves clients of Redis at l, unless l is nil. They get at most a quarter of the file
// descriptors for clients, and the API the rest. Call it before [Access.Serve].
func (a *Access) RedisParts(cfg RedisConfig, l net.Listener) []lifecycle.Part {
	if l == nil {
		return nil
	}
	n := a.node
	a.redisConns = min(redisapi.MaxClients, max(int(process.ClientDescriptors()/4), 2))
	guests := min(redisapi.MaxGuests, a.redisConns/2, max(n.Admission().Clients()/4, 1))
	return []lifecycle.Part{{Name: "redis", Run: func(ctx context.Context) error {
		beyond := config.CheckListen("redis.listen", cfg.Listen, false) != nil
		if beyond && a.web != nil {
			l = tls.NewListener(l, a.web.config())
		}
		who := redisAccess{a.server(), a.cfg.Tokens.Require == authn.RequireAlways || beyond && !a.cfg.Insecure}
		s := redisapi.Server{
			Store: n.KeyStore(), Spaces: cfg.Spaces, Node: n.Name(), Log: n.Log(), Access: who,
			Audit: a.audit, Budget: n.Admission().Budget(), Clients: a.redisConns, Guests: guests, ClockDispute: n.ClockDispute,
		}
		if !who.needed {
			s.Accounts = a.accounts
		}
		if cfg.Locks != "local" && n.KeyStore().HasCore() {
			s.Locks = n.KeyStore()
		}
		return s.Serve(ctx, l)
	}}}
}

// redisAccess implements [redisapi.Access].
type redisAccess struct {
	*httpapi.Server
	needed bool
}

func (a redisAccess) Client(text string) (*token.Claims, error) {
	return a.Server.Client(text, a.needed)
}
