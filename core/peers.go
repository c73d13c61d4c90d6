package core

import (
	"context"
	"log/slog"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/liveness"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// hasPeers reports whether there are other core nodes.
func (c *Core) hasPeers() bool { return c.cfg.Nodes() > 1 }

// Pauses between questions for the other core nodes: until they are known and
// the streams are read, and then.
const (
	meetRetry = 100 * time.Millisecond
	meetEvery = time.Minute
)

// meetPeers tells the way up who the other core nodes are, and when the streams
// have been read.
func (c *Core) meetPeers(ctx context.Context) error {
	if err := c.bus.WaitReady(ctx); err != nil {
		return err
	}
	pause := meetRetry
	for {
		names, err := c.bus.PeerNames(ctx)
		if err != nil {
			c.log.Debug("other core nodes not known", slog.Any("error", err))
		} else if c.sync.Meet(names); c.caughtUp() {
			c.sync.CaughtUp()
			pause = meetEvery
		}
		if err := lifecycle.Pause(ctx, pause); err != nil {
			return err
		}
	}
}

// findPeers has the server dial the core nodes that gossip tells of, until ctx
// ends.
func (c *Core) findPeers(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-c.ring.Changed():
		}
		var found []string
		for _, m := range c.ring.Members() {
			if m.Role == peers.Core && m.State != peers.Self && m.Routes != "" {
				found = append(found, m.Routes)
			}
		}
		if err := c.bus.AddRoutes(found); err != nil {
			c.log.Warn("core nodes that were found are not dialled", slog.Any("error", err))
		}
	}
}

// watchCores passes changes among the core nodes on to both halves of sync, until ctx ends.
func (c *Core) watchCores(ctx context.Context) error { return c.bus.Watch(ctx, &watcher{core: c}) }

// watcher implements [bus.Watcher].
type watcher struct {
	core  *Core
	leave bool // the edges were told to look for another core node
}

func (w *watcher) Elected(ctx context.Context, partition int) {
	in := protocol.Elected{Partition: partition, Partitions: w.core.cfg.Partitions}
	w.core.delivery.input(ctx, in)
	w.core.sync.Input(ctx, in)
}

// Reach has the edges look for another core node while this one reaches no majority, or has a full disk.
func (w *watcher) Reach(ctx context.Context, cutOff bool) {
	if w.core.cutOff.Swap(cutOff) != cutOff {
		w.core.log.Info("reach of the other core nodes has changed", slog.Bool("majority", !cutOff))
	}
	if leave := cutOff || w.core.diskFull(); leave != w.leave {
		w.leave = leave
		w.core.delivery.input(ctx, protocol.CutOff{Is: leave})
	}
}

// Split keeps the degraded mode of a core in which two running nodes have no connection.
func (w *watcher) Split(pairs []liveness.Pair) {
	const mode = "core_nodes_split"
	if len(pairs) == 0 {
		w.core.node.Recover(mode)
		return
	}
	var details []string
	for _, pair := range pairs {
		details = append(details, pair[0]+" and "+pair[1]+" cannot reach each other")
	}
	w.core.node.Degrade(mode, strings.Join(details, "; "))
}
