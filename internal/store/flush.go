package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"slices"
	"sync"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/journal"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// The keys of the [journal.Marks].
var (
	commitKey  = []byte("n/commit")
	journalKey = []byte("n/journal")
	partialKey = []byte("n/partial")
)

// Bytes of a memtable, and of a file of the journal, which holds the same commits. Badger takes a memtable in one
// piece, and the writes of that moment wait for a processor: a larger one raises their p99.
const (
	tableEdgeBytes = 1 << 20
	tableCoreBytes = 8 << 20
)

func tableBytes(p Profile) int64 {
	if p == CoreProfile {
		return tableCoreBytes
	}
	return tableEdgeBytes
}

// takes tells whether a memtable has room for a batch, and one transaction of Badger for both.
func (s *Store) takes(m *memtable, size kv.Size) bool {
	return size.Memory() <= m.left && !s.large(m.with(size))
}

// turn begins a new memtable and the other file of the journal, and has Badger take the full one.
// It waits until Badger has the one before.
func (s *Store) turn(size kv.Size) error {
	if err := s.flushed(); err != nil {
		return err
	}
	s.handOver(size)
	return nil
}

// handOver is turn once Badger has the memtable before the full one.
func (s *Store) handOver(size kv.Size) {
	full := s.active
	s.active = newMemtable(tableBytes(s.opt.Profile), max(min(len(full.latest), s.limits.entries), size.Entries))
	s.show(func(now *snapshot) *snapshot {
		tables := []*memtable{s.active}
		if full.last != 0 {
			tables = append(tables, full)
		}
		return &snapshot{base: now.base, tables: tables, number: now.number}
	})
	if full.last != 0 {
		s.beginFlush(full, s.salt, s.files[s.journal.Turn()])
	}
}

// flushed waits until Badger has the last full memtable. It gives a refusal if Badger lacks room.
func (s *Store) flushed() error {
	s.flushWanted.Store(true)
	defer s.flushWanted.Store(false)
	for s.flushing != nil {
		if err := s.lacksRoom(); err != nil {
			return err
		}
		select {
		case <-s.flushing.ended:
			s.flushing = nil
		case <-time.After(badgerdb.RoomRetry / 10):
		}
	}
	return s.failure()
}

// lacksRoom returns the reason while a flush or Badger waits for room on the disk.
func (s *Store) lacksRoom() error {
	if cause := s.stuck.Load(); cause != nil {
		return *cause
	}
	return s.db().Ready()
}

// beginFlush runs flush in the background. file is the file of the journal that has the commits, or nil.
func (s *Store) beginFlush(m *memtable, salt uint64, file *journalFile) {
	large, ended := s.large(m.size), make(chan struct{})
	if large {
		s.lengthy.Add(1)
	}
	job, wipe := &flushJob{ended: ended}, file != nil && file.stale.Load()
	s.flushing = job
	go func() {
		defer close(ended)
		job.taken, job.err = s.flush(m, salt)
		if job.taken && wipe {
			job.err = errors.Join(job.err, file.wipe())
		}
		if !large {
			return
		}
		defer s.lengthy.Add(-1)
		if job.taken && file != nil {
			if err := file.shrink(tableBytes(s.opt.Profile)); err != nil {
				s.log.Warn("journal stays large until the next start", slog.Any("error", err))
			}
		}
	}()
}

// flushJob is a memtable on its way to Badger. It does not refer to the memtable, whose memory is free once it has ended.
type flushJob struct {
	ended chan struct{} // guards what follows
	taken bool          // Badger has it all
	err   error         // of the memtable's drop, or of the wipe of a stale file of the journal
}

// flush has Badger take a memtable, as soon as there is room. When the store is closed, what has no
// room stays in the journal.
func (s *Store) flush(m *memtable, salt uint64) (taken bool, dropErr error) {
	s.writing <- struct{}{}
	defer s.writing.leave()
	needed := m
	if m.drop != nil {
		needed, dropErr = s.dropBefore(m)
	}
	err := s.store(needed, salt, s.awaitRoom)
	if errors.Is(err, ErrClosed) {
		return false, dropErr
	}
	if err := errors.Join(err, s.failure()); err != nil {
		_ = s.fail(err)
		return false, dropErr
	}
	s.show(func(now *snapshot) *snapshot {
		rest := slices.DeleteFunc(slices.Clone(now.tables), func(t *memtable) bool { return t == m })
		return &snapshot{base: s.db().newBase(), tables: rest, number: now.number}
	})
	return true, dropErr
}

// awaitRoom waits until the value log has room for so many bytes, or returns [ErrClosed].
func (s *Store) awaitRoom(bytes int) error {
	for err := s.db().MakeRoom(bytes); err != nil; err = s.db().MakeRoom(bytes) {
		if s.stuck.Swap(&err) == nil {
			s.log.Warn("store waits for room", slog.Any("error", err))
		}
		select {
		case <-time.After(badgerdb.RoomRetry):
		case <-s.closing:
			return ErrClosed
		}
	}
	if s.stuck.Swap(nil) != nil {
		s.log.Info("store has room again")
	}
	return nil
}

// store writes the content of a memtable to Badger, with the salt that the journal has from then on. It calls
// makeRoom before each transaction; a large commit takes several.
func (s *Store) store(m *memtable, salt uint64, makeRoom func(bytes int) error) error {
	write := func(writes iter.Seq[kv.Write], size kv.Size, marks ...kv.Write) error {
		if err := makeRoom(s.codec.outside(size)); err != nil {
			return err
		}
		if err := s.transact(s.db(), writes, size, marks); err != nil {
			return fmt.Errorf("commit %d: %w", m.last, err)
		}
		if s.copy != nil {
			s.copy.follow(writes, marks)
		}
		return nil
	}
	marks := []kv.Write{
		{Key: string(commitKey), Value: binary.BigEndian.AppendUint64(nil, m.last)},
		{Key: string(journalKey), Value: journal.Stamp(m.last, salt)},
	}
	if s.large(m.size) {
		return s.storeParts(m, marks, write)
	}
	return write(m.all(), m.size, marks...)
}

// transact writes one transaction of Badger: writes that have so much in them, and the store's own marks.
func (s *Store) transact(db *database, writes iter.Seq[kv.Write], size kv.Size, marks []kv.Write) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("badger panicked: %v", cause)
		}
	}()
	room := txnRooms.Get().(*txnRoom)
	txn := db.NewTransaction(true)
	defer txn.Discard()
	entries, buf := slices.Grow(room.entries[:0], size.Entries), slices.Grow(room.buf[:0], size.Payload+size.Entries*s.codec.extra())
	for w := range writes {
		at := len(buf)
		buf = append(buf, w.Key...)
		key := slices.Clip(buf[at:])
		if w.Deleted {
			err = txn.Delete(key)
		} else {
			buf = s.codec.seal(buf, key, w.Value)
			entries = append(entries, badger.Entry{Key: key, Value: slices.Clip(buf[at+len(key):])})
			err = txn.SetEntry(&entries[len(entries)-1])
		}
		if err != nil {
			return fmt.Errorf("write %q: %w", key, err)
		}
	}
	for _, w := range marks {
		if err := txn.Set([]byte(w.Key), s.codec.seal(nil, []byte(w.Key), w.Value)); err != nil {
			return fmt.Errorf("write %q: %w", w.Key, err)
		}
	}
	if err := txn.Commit(); err != nil {
		return err
	}
	if size.Payload <= tableEdgeBytes {
		clear(entries)
		room.entries, room.buf = entries, buf
		txnRooms.Put(room)
	}
	return nil
}

// txnRoom is the memory for the entries of a transaction. Badger has copied the entries when the commit has succeeded.
type txnRoom struct {
	entries []badger.Entry
	buf     []byte
}

var txnRooms = sync.Pool{New: func() any { return new(txnRoom) }}

// settle has Badger take what it does not have yet, if there is room: the next start reads the rest
// from the journal.
func (s *Store) settle() {
	close(s.closing)
	s.flushWanted.Store(true)
	for rest := s.commit > 0; s.flushing != nil || rest; {
		if s.flushing == nil {
			s.active.last = s.commit // also if it is empty, for the salt
			s.beginFlush(s.active, journal.ClosedSalt, nil)
			s.active, rest = newMemtable(0, 0), false
		}
		<-s.flushing.ended
		if !s.flushing.taken {
			return // nor may Badger take what follows
		}
		s.flushing = nil
	}
}
