package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/tool/aged"
	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// backupStarts are three years of daily starts.
const backupStarts = 1100

// memoryEvery is how often the memory of a running command, and of its node, is read.
const memoryEvery = 10 * time.Millisecond

// measureAgedBackup measures a backup, an increment after a write in each shop, verify, and the restore of both files.
// The node is an edge without a core. It runs the same code for all this as a core node, whose sync holds far more
// memory for the feeds than a backup does, and would hide it.
func measureAgedBackup(ctx context.Context, b *bench) error {
	return b.agedTenfold(func(shops int) (figures []sample, err error) {
		dir, err := os.MkdirTemp(b.dir, agedPrefix)
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
		api, err := b.ports.Address(ports.Loopback)
		if err != nil {
			return nil, err
		}
		c := &agedCore{node: launch.Node{Role: "edge", Node: "head-office", Data: filepath.Join(dir, inventory.CoreStore), API: api,
			Core: []string{""}, Log: "warn", Flags: []string{"--spaces", "*"}}}
		if err := b.runAged(ctx, c, func(*agedCore) error { return nil }); err != nil { // creates the store
			return nil, err
		}
		if err := aged.Fill(dir, shops, backupStarts); err != nil {
			return nil, err
		}
		err = b.runAged(ctx, c, func(c *agedCore) (err error) {
			figures, err = b.backupFigures(ctx, c, dir, shops)
			return err
		})
		return figures, err
	})
}

func (b *bench) backupFigures(ctx context.Context, c *agedCore, dir string, shops int) (figures []sample, _ error) {
	full, increment, restored := filepath.Join(dir, "full"), filepath.Join(dir, "increment"), filepath.Join(dir, "data")
	idle, err := c.anon()
	if err != nil {
		return nil, err
	}
	figures = []sample{megabytes("idle node, memory", idle)}
	run := func(what string, node *agedCore, args ...string) error {
		more, err := b.commandFigures(ctx, what, node, args)
		progress("%d shops: %v", shops, more)
		figures = append(figures, more...)
		return err
	}
	if err := run("backup", c, "backup", full, "--node", c.url); err != nil {
		return nil, err
	}
	if err := writeInEachShop(ctx, c.url, shops); err != nil {
		return nil, err
	}
	if err := run("increment", c, "backup", increment, "--since", full, "--node", c.url); err != nil {
		return nil, err
	}
	if err := run("verify", c, "verify", "--node", c.url, "--with", c.url); err != nil {
		return nil, err
	}
	if err := run("restore", nil, "restore", full, restored, "--increment", increment); err != nil {
		return nil, err
	}
	return figures, checkRestored(restored, shops)
}

func writeInEachShop(ctx context.Context, url string, shops int) error {
	api, err := client.New(url)
	for shop := 0; shop < shops && err == nil; shop++ {
		_, err = api.Session(aged.Space(shop), "today").Open(ctx, client.Opening{})
	}
	return err
}

// commandFigures runs a command, and returns its processor time and its peak of anonymous memory, which includes the
// heap. It returns the same of the node that the command calls, unless that is nil.
func (b *bench) commandFigures(ctx context.Context, what string, node *agedCore, args []string) ([]sample, error) {
	cmd := exec.CommandContext(ctx, b.binary, args...)
	var peak, nodePeak int64
	run := func() error {
		p, err := b.start(cmd)
		if err != nil {
			return err
		}
		tick := time.NewTicker(memoryEvery)
		defer tick.Stop()
		for ; p.Alive(); <-tick.C {
			if now, err := p.anon(); err == nil { // a process that is ending has no memory to read
				peak = max(peak, now)
			}
			if node != nil {
				now, err := node.anon()
				if err != nil {
					return errors.Join(err, p.Kill())
				}
				nodePeak = max(nodePeak, now)
			}
		}
		if err := p.Wait(); err != nil {
			return fmt.Errorf("%s: %w: %s", what, err, p.Output())
		}
		return nil
	}
	var figures []sample
	if node == nil {
		if err := run(); err != nil {
			return nil, err
		}
	} else {
		spent, err := node.spent(run)
		if err != nil {
			return nil, err
		}
		figures = []sample{duration(what+", node, processor time", spent), megabytes(what+", node, peak memory", nodePeak)}
	}
	return append(figures, duration(what+", command, processor time", cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime()),
		megabytes(what+", command, peak memory", peak)), nil
}

// checkRestored fails unless each shop has all its ended feeds, and the one that came with the increment.
func checkRestored(data string, shops int) error {
	db, err := store.Open(store.DefaultOptions(data))
	if err != nil {
		return err
	}
	err = db.View(func(r session.Reader) error {
		for shop := range shops {
			version, err := replica.Vector(r, aged.Space(shop))
			if err != nil {
				return err
			}
			if version.Len() != backupStarts+2 { // the ended feeds, that of the checkpoints, and that of today
				return fmt.Errorf("%s is restored with %d feeds, want %d", aged.Space(shop), version.Len(), backupStarts+2)
			}
		}
		return nil
	})
	return errors.Join(err, db.Close())
}
