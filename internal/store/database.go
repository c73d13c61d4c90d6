package store

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/store/badgerdb"
)

// database is one generation of Badger. [Store.Rewrite] replaces it with the next one.
type database struct {
	*badgerdb.DB
	bases atomic.Int64 // that still read it

	closed chan error // holds the outcome of closing it as the former one; nil until that begins
}

// db returns the database that takes the commits. A caller that holds neither turnstile reads through a snapshot instead.
func (s *Store) db() *database { return s.current.Load() }

func (d *database) newBase() *base {
	d.bases.Add(1)
	return &base{db: d, txn: d.NewTransaction(false)}
}

// turnstile is a mutex for which one can stop waiting. It has a capacity of one.
type turnstile chan struct{}

func (t turnstile) enter(ctx context.Context) error {
	select {
	case t <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (t turnstile) leave() { <-t }

// readersLook is how often a rewrite looks whether the former database is still read.
const readersLook = 10 * time.Millisecond

// removeFormer removes the former database as soon as nobody reads it.
func (s *Store) removeFormer(ctx context.Context) error {
	for s.former != nil && s.former.bases.Load() > 0 {
		if err := sleep(ctx, readersLook); err != nil {
			return err
		}
	}
	if err := s.closeFormer(ctx); err != nil {
		return err
	}
	return badgerdb.RemoveOthers(s.opt.Dir)
}

// closeFormer does not wait while Badger lacks the room to close. The next call goes on waiting.
func (s *Store) closeFormer(ctx context.Context) error {
	former := s.former
	if former == nil {
		return nil
	}
	if former.closed == nil {
		former.closed = make(chan error, 1)
		go func() { former.closed <- errors.Join(former.Close(), former.Release()) }()
	}
	for {
		select {
		case err := <-former.closed:
			s.former = nil
			return err
		case <-time.After(badgerdb.RoomRetry):
		}
		if err := former.Ready(); err != nil {
			return fmt.Errorf("the unused database cannot be closed; a restart removes it: %w", err)
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return context.Cause(ctx)
}
