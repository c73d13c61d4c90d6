package core

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/cluster/relay"
	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
)

// Check gives the errors that [Open] would give for the configuration, the node's certificates and the files that the
// configuration names. Faults with which a node starts all the same go to the log as warnings. Check also tries
// the build's Badger and NATS server on scratch data, which it removes. It writes nothing else,
// uses no network and does not open the store, so the node may be running.
func Check(ctx context.Context, cfg Config, log *slog.Logger) error {
	c, err := configure(cfg, log)
	if err != nil {
		return err
	}
	gc := c.cfg.gossip()
	gc.Secrets = c.secrets
	c.cfg.Clock.Check(log)
	secret.WarnOfCredentials(log, cfg.Privacy.KeyRef(), cfg.TLS.KeyRef(), gossip.KeyRef(cfg.GossipKey), cfg.RootKeyRef(), cfg.Vault.SecretIDRef())
	if cfg.Privacy.KeyRef().Checkable() {
		_, err = c.storeKeys(ctx)
	}
	return errors.Join(err, c.checkSecrets(ctx), front.CheckAccess(ctx, c.accessConfig(), log), gossip.Check(ctx, gc),
		badgerdb.CheckBuild(cfg.Data), streamfiles.CheckBuild(cfg.Data))
}

// configure does the part of a start that [Check] does too: it validates the configuration and reads who the node is.
// It writes nothing and opens nothing.
func configure(cfg Config, log *slog.Logger) (*Core, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	c := &Core{cfg: cfg, log: log, attached: make(map[string]bool), through: func(addr string) string { return addr },
		quotas: relay.NewQuotas(cfg.Limits.EdgeRate, int(cfg.Limits.EdgeBytes)), leaderless: time.Now(), started: time.Now()}
	if err := c.identify(); err != nil {
		return nil, err
	}
	if err := c.cfg.alone(c.own); err != nil {
		return nil, err
	}
	var err error
	if c.bus, err = bus.New(c.busConfig()); err != nil {
		return nil, err
	}
	if c.own != nil {
		if err := c.openGate(); err != nil {
			return nil, err
		}
	}
	c.secrets, err = secret.Open(c.cfg.Vault, c.cfg.Data, c.log)
	return c, err
}

// Reload applies the model servers, allowed origins and identity providers of a configuration to the running node. All
// other keys keep their values. After an error nothing has changed.
func (c *Core) Reload(ctx context.Context, cfg Config) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	return c.access.Reload(ctx, cfg.Models, cfg.AllowOrigins, cfg.Tokens.Issuers)
}

// Log returns the node's logger.
func (c *Core) Log() *slog.Logger { return c.log }
