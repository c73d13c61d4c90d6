package store

import (
	"context"
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/store/badgerdb"
)

const (
	// closeMax is how long a stop waits for a Badger that has failed or lacks room, and so may never end.
	closeMax = 4 * time.Second
	// slowRounds is how many times as long a stop waits for a Badger that is only slow.
	slowRounds = 15
)

// Close ends the store: it waits for views, writes the high-water file for the last time, closes Badger and unlocks
// the directory. Run must have ended or never been called.
//
// If Badger does not end, as on a full disk, Close returns [ErrClosing]. The store goes on closing, and unlocks the
// directory when Badger has ended. Close may be called again to wait for that.
func (s *Store) Close() error {
	if s.running.Load() {
		<-s.ended
	}
	s.life.Lock()
	if !s.closed {
		s.closed = true
		go func() {
			defer close(s.released)
			s.releaseErr = s.release()
		}()
	}
	s.life.Unlock()
	if !s.awaitEnd(s.released) {
		return ErrClosing
	}
	return s.releaseErr
}

// awaitEnd waits for done while the store is stopped, and returns false if it gives up. The time that a large commit
// takes does not count: earlier releases cannot replay such a commit, so an orderly stop must not leave it in the journal.
func (s *Store) awaitEnd(done <-chan struct{}) bool {
	for round := 0; round < slowRounds; round++ {
		select {
		case <-done:
			return true
		case <-time.After(s.opt.closeWait()):
		}
		if s.stuck.Load() != nil || s.failure() != nil || s.db() != nil && s.db().Ready() != nil {
			return false
		}
		if s.lengthy.Load() > 0 {
			round = 0
		}
	}
	return false
}

// release closes what is open, in an order that leaves a clean store, however long that takes.
func (s *Store) release() error {
	if s.running.Load() {
		<-s.stopped
	}
	if s.active != nil && s.failure() == nil {
		s.settle()
	}
	err := errors.Join(s.closeFiles(), s.space.close())
	if gone := s.Sound(); errors.Is(gone, ErrGone) {
		return errors.Join(err, gone) // Badger cannot be closed, because it has nowhere to write to
	}
	return errors.Join(err, s.closeDB(), unlockDir(s.lock))
}

// closeFiles closes the journal and the high-water file.
func (s *Store) closeFiles() (err error) {
	for _, f := range s.files {
		if f != nil {
			err = errors.Join(err, f.close())
		}
	}
	if s.high == nil {
		return err
	}
	if s.failed.Load() == nil && err == nil {
		err = s.high.advance(s.commit, 0, true)
	}
	return errors.Join(err, s.high.close())
}

func (s *Store) closeDB() error {
	if s.db() == nil {
		return nil
	}
	s.retire()
	if s.filling != nil {
		s.filling.Cancel() // or Badger would not close
	}
	err := s.db().Close()
	for s.former != nil { // it stays while it lacks room
		if failed := s.closeFormer(context.Background()); s.former == nil {
			err = errors.Join(err, failed)
		}
	}
	return errors.Join(err, s.db().Release(), badgerdb.Settle(s.opt.Dir))
}
