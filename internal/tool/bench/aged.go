package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/tool/aged"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// The aged fleet: shops with a space each, whose edges have started once a day for about two years.
const (
	agedShops  = 5000
	agedStarts = 700
)

// agedPrefix begins the name of each benchmark of the aged fleet. To add one, write its function in a file of its own,
// as in agedstart.go, and list it in [benchmarks].
const agedPrefix = "aged-"

// agedLimit bounds the start and the stop of a core node with millions of feeds.
const agedLimit = 10 * time.Minute

// agedCore is a single core node whose store was filled by [aged.Fill].
type agedCore struct {
	*process
	node launch.Node
	// Processor time from its start until it was ready, and until it was idle.
	toReady, toIdle time.Duration
}

// withAgedStore calls do with a stopped core node that has an ended feed for each start of each shop.
func (b *bench) withAgedStore(ctx context.Context, shops, starts int, do func(*agedCore) error) (err error) {
	dir, err := os.MkdirTemp(b.dir, agedPrefix)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	nodes, err := launch.Layout(&b.ports, dir, 1, 0)
	if err != nil {
		return err
	}
	c := &agedCore{node: nodes[0]}
	c.node.Log = "warn"
	if err := b.runAged(ctx, c, func(*agedCore) error { return nil }); err != nil { // creates the store
		return err
	}
	if err := aged.Fill(c.node.Data, shops, starts); err != nil {
		return err
	}
	return do(c)
}

// runAged starts the node, calls do when the node is idle, and stops the node.
func (b *bench) runAged(ctx context.Context, c *agedCore, do func(*agedCore) error) (err error) {
	if c.process, err = b.start(exec.Command(b.binary, c.node.Args()...)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Stop(agedLimit)) }()
	c.url, c.nats = c.node.URL(), "nats://"+c.node.NATS
	starting, cancel := context.WithTimeout(ctx, agedLimit)
	defer cancel()
	if err := c.AwaitReady(starting, c.url); err != nil {
		return err
	}
	if c.toReady, err = c.processor(); err != nil {
		return err
	}
	if err := c.awaitIdle(ctx); err != nil {
		return err
	}
	if c.toIdle, err = c.processor(); err != nil {
		return err
	}
	return do(c)
}

// awaitIdle waits until the node has used less than a fiftieth of a processor for a second. A shorter look would take a
// node that waits for a busy machine for an idle one.
func (c *agedCore) awaitIdle(ctx context.Context) error {
	return until(ctx, agedLimit, func() (bool, error) {
		used, err := c.spent(func() error { return lifecycle.Sleep(ctx, time.Second) })
		return used < time.Second/50, err
	})
}

// onAgedCore returns what measure finds at a new aged core node that is ready and idle.
func (b *bench) onAgedCore(ctx context.Context, shops, starts int, measure func(*agedCore) ([]sample, error)) (figures []sample, err error) {
	err = b.withAgedStore(ctx, shops, starts, func(c *agedCore) error {
		return b.runAged(ctx, c, func(c *agedCore) (err error) {
			figures, err = measure(c)
			return err
		})
	})
	if err != nil {
		return nil, fmt.Errorf("%d starts: %w", starts, err)
	}
	return figures, nil
}

// agedTenfold compares the figures of the whole fleet with those of a tenth of its shops.
func (b *bench) agedTenfold(measure func(shops int) ([]sample, error)) error {
	return b.tenfold("shops", b.size(agedShops)/10, func(_, shops int) ([]sample, error) { return measure(shops) })
}

// spent returns the processor time that the node uses while do runs.
func (c *agedCore) spent(do func() error) (time.Duration, error) {
	before, err := c.processor()
	if err != nil {
		return 0, err
	}
	if err := do(); err != nil {
		return 0, err
	}
	after, err := c.processor()
	return after - before, err
}
