package store

import (
	"errors"
	"fmt"
	"time"

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/pb"
	"github.com/dgraph-io/ristretto/v2/z"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/store/readcache"
)

// Filler writes the first records of a store, in the order of their keys. They go straight into the
// tables of Badger, without a journal and without compactions. Until [Filler.End] returned nil the
// store is good for nothing but [Store.Close].
type Filler struct {
	store   *Store
	writer  *badger.StreamWriter
	part    *z.Buffer
	outside int // bytes of the part that go into the value log
	last    []byte
}

const (
	fillBytes    = 4 << 20 // written at once
	fillVersion  = 1       // of all records, as Badger counts
	fillPatience = 8       // looks for room
)

var (
	errOrder = errors.New("records are not in order")
	errUsed  = errors.New("the store has been written to")
)

// Fill begins to fill a store that was made just now.
func (s *Store) Fill() (*Filler, error) {
	if s.running.Load() || s.commit > 0 {
		return nil, errUsed
	}
	s.retire() // Badger begins anew
	if err := s.db().BeginFill(); err != nil {
		return nil, fmt.Errorf("fill store: %w", err)
	}
	f := &Filler{store: s, writer: s.db().NewStreamWriter(), part: z.NewBuffer(fillBytes, "fill")}
	s.filling = f.writer
	if err := f.writer.Prepare(); err != nil {
		return nil, fmt.Errorf("fill store: %w", err)
	}
	return f, nil
}

// Put adds a record. Without room on the disk it returns [ErrShort].
func (f *Filler) Put(e session.Entry) error {
	if f.last != nil && string(e.Key) <= string(f.last) {
		return fmt.Errorf("%w: %q after %q", errOrder, e.Key, f.last)
	}
	f.last = append(f.last[:0], e.Key...)
	sealed := f.store.codec.seal(nil, e.Key, e.Value)
	badger.KVToBuffer(&pb.KV{Key: e.Key, Value: sealed, Version: fillVersion}, f.part)
	f.outside += kv.Outside(len(e.Key), len(sealed), f.store.limits.threshold)
	if f.part.LenNoPadding() < fillBytes {
		return nil
	}
	return f.write()
}

func (f *Filler) write() error {
	if err := f.store.db().MakeRoom(f.outside); err != nil {
		return err
	}
	if err := f.await(func() error { return f.writer.Write(f.part) }); err != nil {
		return err
	}
	f.part.Reset()
	f.outside = 0
	return nil
}

// await does something for which Badger may wait until there is room. It ends with [ErrShort] when there
// is none for some seconds.
func (f *Filler) await(do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	look := time.NewTicker(badgerdb.RoomRetry)
	defer look.Stop()
	for short := 0; ; {
		select {
		case err := <-done:
			if err != nil {
				err = fmt.Errorf("fill store: %w", err)
			}
			return err
		case <-look.C:
		}
		err := f.store.db().Ready()
		if err == nil {
			short = 0
		} else if short++; short == fillPatience {
			return err
		}
	}
}

// End makes all records durable.
func (f *Filler) End() error {
	if err := f.write(); err != nil {
		return err
	}
	if err := f.await(f.writer.Flush); err != nil {
		return err
	}
	if err := f.part.Release(); err != nil {
		return fmt.Errorf("fill store: %w", err)
	}
	f.store.filling = nil
	f.store.cache = readcache.New(f.store.opt.Profile.writeCacheBytes()) // no commit has told it of the records
	if err := f.store.db().EndFill(); err != nil {
		return fmt.Errorf("fill store: %w", err)
	}
	f.store.show(func(*snapshot) *snapshot {
		return &snapshot{base: f.store.db().newBase(), tables: []*memtable{f.store.active}}
	})
	return nil
}
