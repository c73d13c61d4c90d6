package edge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

// Check gives the errors that [Open] would give for the configuration, the edge's certificates and the files that the
// configuration names. Faults with which an edge starts all the same go to the log as warnings. Check also tries
// the build's Badger on scratch data, which it removes. It writes nothing else,
// uses no network and does not open the store, so the edge may be running.
func Check(ctx context.Context, cfg Config, log *slog.Logger) error {
	if inventory.Ordered(cfg.Data) {
		return fmt.Errorf("%w: it does not start while %s is there", inventory.ErrOrdered, filepath.Join(cfg.Data, inventory.OrderFile))
	}
	e, err := configure(cfg, log)
	if err != nil {
		return err
	}
	gc := e.cfg.gossip()
	gc.Secrets = e.secrets
	e.cfg.Clock.Check(log)
	secret.WarnOfCredentials(log, cfg.Privacy.KeyRef(), cfg.TLS.KeyRef(), gossip.KeyRef(cfg.GossipKey))
	if cfg.Privacy.KeyRef().Checkable() {
		_, err = cfg.Privacy.Keys(ctx, e.secrets, cfg.Data)
	}
	return errors.Join(err, front.CheckAccess(ctx, e.accessConfig(), log), gossip.Check(ctx, gc), badgerdb.CheckBuild(cfg.Data))
}

// Reload applies the model servers, allowed origins and identity providers of a configuration to the running node. All
// other keys keep their values, and so does what a rollout has set for the model servers. After an error nothing has changed.
func (e *Edge) Reload(ctx context.Context, cfg Config) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	return e.access.Reload(ctx, cfg.Models, cfg.AllowOrigins, cfg.Tokens.Issuers)
}

// Log returns the edge's logger. An administrator can read its recent lines from the core.
func (e *Edge) Log() *slog.Logger { return e.log }
