package store

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/journal"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// openJournal opens the journal and has Badger take the commits that only the journal has. last is
// the highest number that was written to it: if [Store.commit] is lower, it is damaged.
func (s *Store) openJournal() (last uint64, err error) {
	marks, err := s.readMarks()
	if err != nil {
		return 0, disk.Damaged(filepath.Join(s.opt.Dir, "db"), err)
	}
	s.salt = marks.Salt()
	needed := s.salt != journal.ClosedSalt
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
	found, last, err := marks.Recover(contents)
	if err != nil {
		return 0, disk.Damaged(s.opt.Dir, err)
	}
	if err := s.noteForeign(marks.Foreign()); err != nil {
		return 0, fmt.Errorf("note that an earlier version has written: %w", err)
	}
	if err := s.replay(found); err != nil {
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
	if err := s.db().MakeRoom(0); err != nil {
		return err
	}
	err := s.transact(s.db(), slices.Values([]kv.Write{}), kv.Size{}, []kv.Write{{Key: kv.ForeignKey, Value: []byte{1}}})
	return errors.Join(err, s.failure())
}

// readMarks reads what Badger keeps about the journal.
func (s *Store) readMarks() (m journal.Marks, err error) {
	r := reader{store: s, snap: s.snap}
	m.Commit = s.commit
	if m.Journal, err = r.Get(journalKey); err == nil {
		m.Partial, err = r.Get(partialKey)
	}
	return m, err
}

// replay has Badger take commits, and with the last of them a new salt. What is in the journal
// counts until then.
func (s *Store) replay(found []journal.Record) error {
	if len(found) > 0 {
		s.log.Info("store reads its journal", slog.Int("commits", len(found)))
	}
	m := newMemtable(tableBytes(s.opt.Profile), 0)
	m.last = s.commit
	for _, r := range found {
		r, err := s.codec.fromJournal(r)
		if err != nil {
			return disk.Damaged(s.opt.Dir, err)
		}
		var size kv.Size
		for w := range r.Writes() {
			size = size.With(w, s.limits.threshold)
		}
		if !s.takes(m, size) {
			if err := s.take(m, s.salt); err != nil {
				return err
			}
			m = newMemtable(tableBytes(s.opt.Profile), size.Entries)
		}
		m.put(r.Number, r.Writes(), size)
	}
	salt := journal.NewSalt(rand.Uint64())
	if err := s.take(m, salt); err != nil {
		return err
	}
	s.salt = salt
	return nil
}

// take is [Store.flush] while the store is opened.
func (s *Store) take(m *memtable, salt uint64) error {
	if err := errors.Join(s.store(m, salt, s.db().MakeRoom), s.failure()); err != nil {
		return err
	}
	s.commit = m.last
	return nil
}
