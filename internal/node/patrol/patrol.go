// Package patrol finds damaged records that no client reads, and knows when a store is whole again.
//
// A sound store is read slowly, so that damage is found while other nodes still have the data. Damage seldom comes alone.
// So after any damage was found, the store is suspect: all records are read quickly, and the store stays suspect until the
// damaged ones are repaired or given up. That state outlasts a restart.
//
// A damaged record is reported to the node, as it is by a client's read, unless the cache still has it. Badger's tables have
// a patrol of their own, in package badgerdb.
package patrol

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/repair"
)

const (
	stepBytes  = 2 << 20                // of records that are read at once
	slowPause  = 10 * time.Minute       // between two steps through a sound store, which makes 288 MiB a day
	roundPause = 24 * time.Hour         // after a whole round through a sound store
	quickPause = 100 * time.Millisecond // between two steps through a suspect store
	foundMax   = 64                     // damaged records at which a quick round pauses until they are repaired
)

// Store is what a [Patrol] needs of package store.
type Store interface {
	VerifyRecords(from []byte, bytes int) (damaged [][]byte, next []byte, err error)
	VerifyRecord(key []byte) error
	RewriteCached(ctx context.Context, key []byte) error
	RandomKey() []byte
	Suspect() bool
	SetSuspect(bool) error
}

// Config connects a [Patrol] to its node.
type Config struct {
	Store Store
	// Repair starts the repair of a record, unless that is under way.
	Repair func(*session.CorruptError)
	// Repairing reports whether the node knows of a record that is still damaged.
	Repairing func() bool
	Log       *slog.Logger
}

// Patrol reads the records of one store. Its methods may be called concurrently.
type Patrol struct {
	cfg      Config
	suspect  atomic.Bool
	damaged  lifecycle.Bell
	repaired lifecycle.Bell
}

// New returns a patrol that does nothing until [Patrol.Run].
func New(cfg Config) *Patrol {
	p := &Patrol{cfg: cfg, damaged: lifecycle.NewBell(), repaired: lifecycle.NewBell()}
	p.suspect.Store(cfg.Store.Suspect())
	return p
}

// NoteDamage tells the patrol that a read has met a damaged record.
func (p *Patrol) NoteDamage() {
	p.suspect.Store(true)
	p.damaged.Ring()
}

// NoteRepair tells the patrol that a record was repaired.
func (p *Patrol) NoteRepair() { p.repaired.Ring() }

// Suspect reports whether the store may have damaged records.
func (p *Patrol) Suspect() bool { return p.suspect.Load() || p.cfg.Repairing() }

// Run patrols until ctx ends.
func (p *Patrol) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		err := p.watchSound(ctx)
		if err == nil {
			err = p.clearSuspicion(ctx)
		}
		if err != nil && ctx.Err() == nil {
			p.cfg.Log.Warn("records are verified later", slog.Any("error", err))
			if err := lifecycle.Sleep(ctx, slowPause); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

// watchSound reads slowly, and returns nil when the store is suspect. It begins at a random key, because a node that is
// switched off each night would never come to the end of a large store.
func (p *Patrol) watchSound(ctx context.Context) error {
	from, pause, wholeRound := p.cfg.Store.RandomKey(), slowPause, false
	for !p.suspect.Load() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.damaged:
			continue
		case <-time.After(pause):
		}
		found, next, err := p.step(from)
		if err != nil {
			return err
		}
		if len(found) > 0 {
			p.suspect.Store(true)
		}
		from, pause = next, slowPause
		if next == nil && wholeRound {
			pause = roundPause
		}
		wholeRound = wholeRound || next == nil
	}
	return nil
}

// clearSuspicion reads all records quickly, and returns nil when none is damaged any more.
func (p *Patrol) clearSuspicion(ctx context.Context) error {
	if err := p.cfg.Store.SetSuspect(true); err != nil { // a full disk must not keep the repairs from beginning
		p.cfg.Log.Warn("a restart would forget that records are damaged", slog.Any("error", err))
	}
	var waiting [][]byte
	for from := []byte{}; from != nil; {
		if err := lifecycle.Sleep(ctx, quickPause); err != nil {
			return err
		}
		found, next, err := p.step(from)
		if err != nil {
			return err
		}
		found, err = p.reportDamaged(ctx, found)
		if err != nil {
			return err
		}
		from, waiting = next, append(waiting, found...)
		if len(waiting) < foundMax && from != nil {
			continue
		}
		if err := p.awaitRepairs(ctx, waiting); err != nil {
			return err
		}
		waiting = nil
	}
	p.suspect.Store(false)
	return p.cfg.Store.SetSuspect(false)
}

// step reads the next records, and returns the damaged ones that a repair can restore. The other kinds are evidence that no
// session depends on, so they do not keep the store suspect.
func (p *Patrol) step(from []byte) (found [][]byte, next []byte, err error) {
	found, next, err = p.cfg.Store.VerifyRecords(from, stepBytes)
	return slices.DeleteFunc(found, func(key []byte) bool {
		_, noPlan := repair.PlanFor(key)
		if noPlan != nil {
			p.cfg.Log.Error("record not repaired", slog.String("record", fmt.Sprintf("%q", key)), slog.Any("error", noPlan))
		}
		return noPlan != nil
	}), next, err
}

// reportDamaged has those records repaired that are still damaged, and returns their keys.
func (p *Patrol) reportDamaged(ctx context.Context, keys [][]byte) (left [][]byte, _ error) {
	for _, key := range keys {
		err := p.cfg.Store.VerifyRecord(key)
		damage, isDamage := errors.AsType[*session.CorruptError](err)
		switch {
		case err == nil:
		case !isDamage:
			return nil, err
		case p.cfg.Store.RewriteCached(ctx, key) == nil:
			p.cfg.Log.Warn("record repaired", slog.String("record", fmt.Sprintf("%q", key)))
		default: // the repair meets the same error, and reports it
			p.cfg.Repair(damage)
			left = append(left, key)
		}
	}
	return left, nil
}

// awaitRepairs returns nil when the records are sound, and the node knows of no other damage.
func (p *Patrol) awaitRepairs(ctx context.Context, keys [][]byte) (err error) {
	for err == nil && (len(keys) > 0 || p.cfg.Repairing()) {
		select {
		case <-ctx.Done():
		case <-p.repaired:
		case <-time.After(repair.RepairEvery):
		}
		if err := lifecycle.Sleep(ctx, quickPause); err != nil { // further repairs may follow at once
			return err
		}
		keys, err = p.reportDamaged(ctx, keys)
	}
	return err
}
