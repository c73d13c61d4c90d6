package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"strconv"

	"github.com/causeway-sync/causeway/internal/config"
	"github.com/causeway-sync/causeway/internal/httpapi"
	"github.com/causeway-sync/causeway/internal/intake"
	"github.com/causeway-sync/causeway/internal/lifecycle"
	"github.com/causeway-sync/causeway/internal/loop"
	"github.com/causeway-sync/causeway/internal/redisapi"
	"github.com/causeway-sync/causeway/internal/token"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// RedisConfig says how clients of Redis are served.
type RedisConfig struct {
	Listen string   `yaml:"listen" help:"where clients of Redis are served, HOST:PORT; none: nowhere"`
	Spaces []string `yaml:"spaces" help:"spaces of the databases 0, 1 and so on, with commas; none: default alone"`
}

// DefaultRedisConfig serves none.
func DefaultRedisConfig() RedisConfig { return RedisConfig{Spaces: []string{"default"}} }

// Validate reports everything that is wrong. Beyond loopback clients need tokens, and the certificate
// of the API: that must be there, too.
func (c *RedisConfig) Validate(api string, insecure, founded bool) error {
	if c.Listen == "" {
		return nil
	}
	safe := insecure || founded && config.CheckListen("api", api, false) != nil
	errs := []error{config.CheckListen("redis.listen", c.Listen, safe)}
	if len(c.Spaces) == 0 {
		errs = append(errs, &config.FieldError{Path: "redis.spaces", Got: "none", Rule: "at least one"})
	}
	for i, space := range c.Spaces {
		if !session.ValidName(space) {
			errs = append(errs, &config.FieldError{Path: fmt.Sprintf("redis.spaces[%d]", i), Got: strconv.Quote(space), Rule: "the name of a space"})
		}
	}
	return errors.Join(errs...)
}

// RedisParts serves clients of Redis, if they are to be served.
func (a *Access) RedisParts(cfg RedisConfig) []lifecycle.Part {
	if cfg.Listen == "" {
		return nil
	}
	n := a.node
	return []lifecycle.Part{{Name: "redis", Run: func(ctx context.Context) error {
		l, err := ListenLater(ctx, "redis.listen", cfg.Listen, n.cfg.Log)
		if err != nil {
			return err
		}
		beyond := config.CheckListen("redis.listen", cfg.Listen, false) != nil
		if beyond && a.web != nil {
			l = tls.NewListener(l, a.web.config())
		}
		who := redisAccess{a.server(), a.cfg.Tokens.Require == requireAlways || beyond && !a.cfg.Insecure}
		s := redisapi.Server{Store: redisStore{n}, Spaces: cfg.Spaces, Node: n.cfg.Name, Log: n.cfg.Log, Access: who}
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

// redisStore implements [redisapi.Store].
type redisStore struct{ node *Node }

func (s redisStore) Origin() vclock.Origin { return s.node.Origin() }

func (s redisStore) Ready(ctx context.Context) error { return s.node.Ready(ctx) }

func (s redisStore) Behind(space string) bool { return s.node.Behind(space) }

func (s redisStore) Meet(ctx context.Context, space, id string) (loop.Gaps, error) {
	seen, leave, err := s.node.Visit(ctx, space, id)
	if err != nil {
		return loop.Gaps{}, err
	}
	defer leave()
	return loop.Gaps{Filling: s.node.MayLack(space, id), Seen: seen}, nil
}

func (s redisStore) Look(ctx context.Context, space string, read func(session.Reader) error) error {
	if err := s.node.carried(space); err != nil {
		return err
	}
	if s.node.mayHide(space) {
		set := s.node.ahead.Load()
		return s.node.read(ctx, func(r session.Reader) error { return read(set.Guarded(r, s.node.cfg.Name, space)) })
	}
	return s.node.show(ctx, read)
}

func (s redisStore) Together(ctx context.Context, space, client string, do func(loop.Writing) error) error {
	if s.node.configured(space) { // a write in the first moments waits for the node's origin
		_, leave, err := s.node.Visit(ctx, space, "")
		if err != nil {
			return err
		}
		leave()
	}
	leave, _, err := s.node.Admit(ctx, space, client, intake.Live)
	if err != nil {
		return err
	}
	defer leave()
	_, err = s.node.Together(httpapi.Admitted(ctx, leave), space, "", do)
	return err
}
