package badgerdb

import (
	"cmp"
	"context"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

const (
	patrolEvery = 24 * time.Hour
	patrolRetry = 5 * time.Second // after the process lacked a descriptor or memory
	// The patrol pauses after so many bytes, which makes 2.5 MiB a second at most.
	patrolStepBytes = 256 << 10
	patrolPause     = 100 * time.Millisecond
)

// patrol verifies and repairs all tables, after the start and then at an interval. It also writes the parity files that
// are missing or damaged.
func (c *TableCheck) patrol(ctx context.Context) {
	endFirstRound := sync.OnceFunc(func() { close(c.firstRound) })
	defer endFirstRound()
	for {
		err := c.verifyAll(c.pacer(ctx))
		wait := patrolEvery
		switch {
		case err == nil:
			endFirstRound()
			c.db.cfg.Log.Debug("tables are verified")
		case disk.Passing(err):
			c.db.cfg.Log.Warn("tables are verified later", slog.Any("error", err))
			wait = patrolRetry
		default: // the store ends, or has failed and said why
			return
		}
		if lifecycle.Sleep(ctx, wait) != nil {
			return
		}
	}
}

// verifyAll is one round of the patrol. It begins with the newest tables, because a crash leaves those without parity files.
func (c *TableCheck) verifyAll(each func(bytes int64) error) error {
	if err := c.list(); err != nil {
		return err
	}
	tables := slices.Concat(*c.runs.Load()...)
	slices.SortFunc(tables, func(a, b *table) int { return cmp.Compare(b.id, a.id) })
	for _, t := range tables {
		if err := c.verifyWhole(t, each); err != nil {
			return err
		}
		if hasParity(t.path) {
			continue
		}
		if err := c.protect(t); err != nil {
			return err
		}
	}
	return nil
}

// pacer returns the function with which the patrol pauses.
func (c *TableCheck) pacer(ctx context.Context) func(bytes int64) error {
	read := int64(patrolStepBytes) // it begins with a pause
	return func(bytes int64) error {
		read += bytes
		if read < patrolStepBytes {
			return nil
		}
		read = 0
		if pause := c.db.cfg.Pause; pause != nil {
			return pause(ctx)
		}
		return lifecycle.Sleep(ctx, patrolPause)
	}
}

// AwaitPatrol waits for the end of the patrol's first round. It returns the damage that could not be repaired, if any.
func (c *TableCheck) AwaitPatrol(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-c.firstRound:
	}
	if damage := c.damage.Load(); damage != nil {
		return *damage
	}
	return nil
}

// VerifyTables does a round of the patrol now, without pauses.
func (db *DB) VerifyTables() error { return db.check.verifyAll(atOnce) }

// RandomKey returns the first key of a random table, or nil if there is none.
func (c *TableCheck) RandomKey() []byte {
	tables := slices.Concat(*c.runs.Load()...)
	if len(tables) == 0 {
		return nil
	}
	return slices.Clone(tables[rand.IntN(len(tables))].first)
}
