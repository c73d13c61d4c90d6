package core

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol"
)

// peersEvery is the pause between looks at which other core nodes there are, once they are known.
const peersEvery = 10 * time.Second

// carryFiles takes files from edges, brings them to the other core nodes, and gets theirs, until ctx ends.
func (c *Core) carryFiles(ctx context.Context) error {
	for _, subject := range []string{protocol.FileListSubject(c.cfg.Node), protocol.FileSubject(c.cfg.Node)} {
		cancel, err := c.bus.Subscribe(subject, func(_, reply string, data []byte) { c.node.Files().Answer(data, reply, c.bus.Publish) })
		if err != nil {
			return fmt.Errorf("listen on %s: %w", subject, err)
		}
		defer cancel()
	}
	if !c.hasPeers() {
		<-ctx.Done()
		return ctx.Err()
	}
	var carrying sync.WaitGroup
	defer carrying.Wait()
	carrying.Go(func() { _ = c.node.Files().RunRefill(ctx) }) // it ends with ctx
	bringing := make(map[string]bool)
	for pause := meetRetry; ; {
		names, err := c.bus.PeerNames(ctx)
		slices.Sort(names)
		if err != nil {
			c.log.Debug("other core nodes not known", slog.Any("error", err))
		} else if !slices.Equal(names, c.otherCores()) {
			c.filePeers.Store(&names)
			c.node.Inventory().Refill()
			pause = peersEvery
		}
		for _, name := range c.otherCores() {
			if !bringing[name] {
				bringing[name] = true
				carrying.Go(func() { _ = c.node.Files().Bring(ctx, c.fileWay(name)) }) // it ends with ctx
			}
		}
		if err := lifecycle.Pause(ctx, pause); err != nil {
			return err
		}
	}
}

// otherCores names the other core nodes, as far as [Core.carryFiles] has found them.
func (c *Core) otherCores() []string {
	if names := c.filePeers.Load(); names != nil {
		return *names
	}
	return nil
}

func (c role) FileLinks() filekeeper.Links {
	links := filekeeper.Links{TellEdge: c.bus.Publish}
	if c.hasPeers() {
		links.Way, links.Cores = new(c.fileWay("")), c.otherCores
	}
	return links
}

// fileWay leads to one other core node.
func (c *Core) fileWay(name string) filekeeper.Way {
	return filekeeper.Way{Ask: c.link.Ask, Core: func() string { return name },
		Absent: func(err error) bool { return errors.Is(err, link.ErrNoResponder) }}
}
