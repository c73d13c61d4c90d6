package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/journal"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/session"
)

// closedSalt is the salt with which the store is closed when Badger has all commits. No record of the journal has it, so
// the next start need not read the journal.
const closedSalt = 0

// openJournal opens the journal and has Badger take the commits that only the journal has. last is
// the highest number that was written to it: if [Store.commit] is lower, it is damaged.
func (s *Store) openJournal() (last uint64, err error) {
	before, ours, err := s.readSalt()
	if err != nil {
		return 0, disk.Damaged(filepath.Join(s.opt.Dir, "db"), err)
	}
	needed := ours && before != closedSalt
	size := tableBytes(s.opt.Profile)
	var contents [2][]byte
	for i := range s.files {
		path := filepath.Join(s.opt.Dir, fmt.Sprintf("journal-%d", i+1))
		if s.files[i], contents[i], err = openJournalFile(path, size, needed); err != nil {
			return 0, fmt.Errorf("open journal: %w", err)
		}
	}
	if err := disk.SyncDir(s.opt.Dir); err != nil {
		return 0, fmt.Errorf("open journal: %w", err)
	}
	if err := s.noteForeign(!ours && s.commit > 0); err != nil {
		return 0, fmt.Errorf("note that an earlier version has written: %w", err)
	}
	var found []journal.Record
	last = s.commit
	if needed {
		found, last = journal.Read(contents, before, s.commit)
	}
	s.salt = rand.Uint64() | 1 // never closedSalt
	if err := s.replay(found, before); err != nil {
		return 0, err
	}
	s.journal = journal.New([2]journal.File{s.files[0], s.files[1]}, s.salt)
	return last, errors.Join(s.files[0].shrink(size), s.files[1].shrink(size))
}

// noteForeign sets what [Store.Foreign] returns. If the evidence was found just now, it writes [kv.ForeignKey]: the new
// salt is about to replace that evidence, and the process may end before the node has acted on it.
func (s *Store) noteForeign(found bool) error {
	if !found {
		mark, err := reader{store: s, snap: s.snap}.Get([]byte(kv.ForeignKey))
		if s.foreign = mark != nil || errors.Is(err, session.ErrCorrupt); s.foreign {
			return nil
		}
		return err
	}
	s.foreign = true
	if err := s.db.MakeRoom(0); err != nil {
		return err
	}
	err := s.transact(slices.Values([]kv.Write{}), kv.Size{}, []kv.Write{{Key: kv.ForeignKey, Value: []byte{1}}})
	return errors.Join(err, s.failure())
}

// readSalt gives the journal's salt; ours is false if the journal has nothing that follows what
// Badger has.
func (s *Store) readSalt() (salt uint64, ours bool, err error) {
	raw, err := reader{store: s, snap: s.snap}.Get(journalKey)
	if err != nil || len(raw) != 16 || binary.BigEndian.Uint64(raw) != s.commit {
		return 0, false, err
	}
	return binary.BigEndian.Uint64(raw[8:]), true, nil
}

// replay has Badger take commits, and with the last of them the new salt. What is in the journal
// counts until then.
func (s *Store) replay(found []journal.Record, before uint64) error {
	if len(found) > 0 {
		s.log.Info("store reads its journal", slog.Int("commits", len(found)))
	}
	m := newMemtable(tableBytes(s.opt.Profile), 0)
	m.last = s.commit
	for _, r := range found {
		b, err := s.batchOf(r)
		if err != nil {
			return disk.Damaged(s.opt.Dir, err)
		}
		if !s.takes(m, b.Size()) {
			if err := s.take(m, before); err != nil {
				return err
			}
			m = newMemtable(max(tableBytes(s.opt.Profile), needs(b.Size())), 0)
		}
		m.put(r.Number, b)
	}
	return s.take(m, s.salt)
}

func (s *Store) batchOf(r journal.Record) (*kv.Batch, error) {
	b := kv.NewBatch(nil, s.limits.threshold)
	for w := range r.Writes() {
		var err error
		if w.Deleted {
			err = b.Delete([]byte(w.Key))
		} else {
			err = b.Put([]byte(w.Key), w.Value)
		}
		if err != nil {
			return nil, fmt.Errorf("commit %d of the journal: %w", r.Number, err)
		}
	}
	return b, nil
}

// take is [Store.flush] while the store is opened.
func (s *Store) take(m *memtable, salt uint64) error {
	if err := errors.Join(s.store(m, salt, s.db.MakeRoom), s.failure()); err != nil {
		return err
	}
	s.commit = m.last
	return nil
}
