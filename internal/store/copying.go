package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"sync/atomic"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// copyBytes of records are copied in one step. Badger takes no commit during a step, but the journal does.
const copyBytes = 1 << 20

// copying copies the store's database into another one, in the order of the keys.
//
// Invariant: whenever [Store.writing] is free, both databases have the same records at the keys before next. A step
// reads the present state, and each write to such a key goes to both databases.
type copying struct {
	store *Store
	to    *database
	next  []byte // the first key that is not copied; nil when all are. Written under Store.writing
	floor uint64 // bytes that must stay free on the disk

	failed atomic.Pointer[error] // why the copy is of no use
	chosen atomic.Bool           // the copy is the store's database

	mu    sync.Mutex // held by follow; guards ended
	ended bool
}

// fail gives the copy up. That does the store no harm, unless it has begun to use the copy.
func (c *copying) fail(cause error) {
	if c.failed.CompareAndSwap(nil, &cause); c.chosen.Load() {
		_ = c.store.fail(cause) // the next write returns it
	}
}

func (c *copying) failure() error {
	if cause := c.failed.Load(); cause != nil {
		return *cause
	}
	return nil
}

// end stops follow. It does not need [Store.writing], which a flush holds for as long as the disk is full.
func (c *copying) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true
}

// locked calls do between two flushes, unless either database has failed.
func (c *copying) locked(ctx context.Context, do func() error) error {
	s := c.store
	return s.betweenFlushes(ctx, func() error {
		s.copy = c
		if err := cmp.Or(c.failure(), s.failure()); err != nil {
			return err
		}
		return do()
	})
}

// room returns an [ErrReserve] unless the copy may grow by so many bytes.
func (c *copying) room(bytes uint64) error {
	s := c.store
	s.Remeasure()
	if err := s.Refusal(Sync); errors.Is(err, ErrAddresses) {
		return err
	}
	if left, known := s.Free(); known && left < c.floor+bytes {
		return fmt.Errorf("%w: a copy of the store needs %d MiB more of free space", ErrReserve, (c.floor+bytes-left)>>20+1)
	}
	return nil
}

// step copies the next records. A damaged record is copied as an empty envelope, so it stays damaged until its repair.
func (c *copying) step() error {
	if err := c.room(c.to.EmptyBytes() / 2); err != nil { // what Badger needs to close
		return err
	}
	writes, damaged, next, err := c.read()
	if err == nil {
		err = c.write(writes)
	}
	if err == nil && damaged != nil {
		err = c.to.Update(func(txn *badger.Txn) error { return txn.Set(damaged, nil) })
	}
	c.next = next
	return err
}

// read returns some records from c.next on. It ends early at a damaged record.
func (c *copying) read() (writes []kv.Write, damaged, next []byte, err error) {
	s := c.store
	r := reader{store: s, snap: &snapshot{base: s.db().newBase(), refs: 1}}
	r.snap.base.refs = 1
	defer s.drop(r.snap)
	next = c.next
	at, err := r.cursor(nil, next, false)
	if errors.Is(err, badgerdb.ErrReadAgain) {
		return nil, nil, next, nil
	}
	if err != nil {
		return nil, nil, nil, err
	}
	defer at.close()
	for size := 0; size < copyBytes; {
		e, _, err := at.next()
		if errors.Is(err, badgerdb.ErrReadAgain) {
			break
		}
		if e.Key == nil {
			return writes, nil, nil, err
		}
		if next = append(slices.Clip(e.Key), 0); err != nil {
			if e.Value, err = r.Get(e.Key); errors.Is(err, session.ErrCorrupt) {
				return writes, e.Key, next, nil
			} else if err != nil {
				return nil, nil, nil, err
			}
		}
		writes, size = append(writes, kv.Write{Key: string(e.Key), Value: e.Value}), size+len(e.Key)+len(e.Value)+tableEntryBytes
	}
	return writes, nil, next, nil
}

// follow repeats what a flush has written to the keys that were copied.
func (c *copying) follow(writes iter.Seq[kv.Write], marks []kv.Write) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended || c.failure() != nil {
		return
	}
	copied := slices.DeleteFunc(append(slices.Collect(writes), marks...), func(w kv.Write) bool {
		return c.next != nil && w.Key >= string(c.next)
	})
	if err := c.write(copied); err != nil {
		c.fail(err)
	}
}

func (c *copying) write(writes []kv.Write) error {
	s := c.store
	for part, size := range s.parts(slices.Values(writes)) {
		if err := c.to.MakeRoom(s.codec.outside(size)); err != nil {
			return err
		}
		if err := s.transact(c.to, slices.Values(part), size, nil); err != nil {
			return err
		}
	}
	return nil
}
