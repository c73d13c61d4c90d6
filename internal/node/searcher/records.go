package searcher

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
)

const (
	lookEvery     = 2 * time.Second
	batchSessions = 32
)

// passKey has the setting and the layout of records with which the node has last gone through all its sessions. It is not in backups.
var passKey = []byte("n/search")

// Run keeps the records up to date until ctx ends. A failure only leaves searches slower, so the work is put off.
func (s *Searcher) Run(ctx context.Context) error {
	nextPass, passed, again := time.Now().Add(quiet), false, false
	for lifecycle.Pause(ctx, lookEvery) == nil {
		due, overflowed := s.queue.take(time.Now())
		var failed error
		for space, stale := range due {
			slices.SortFunc(stale, func(a, b search.Stale) int { return strings.Compare(a.Session, b.Session) })
			if err := s.update(ctx, space, stale); err != nil {
				failed = err
			}
		}
		again = again || overflowed
		if (again || !passed) && time.Now().After(nextPass) {
			err := s.pass(ctx, again)
			nextPass, passed, again, failed = time.Now().Add(longest), err == nil, again && err != nil, errors.Join(failed, err)
		}
		if failed != nil && ctx.Err() == nil {
			s.host.Log.Warn("search records put off", slog.Any("error", failed))
			if err := lifecycle.Sleep(ctx, quiet); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

// update brings the records of sessions up to date. It works for half of the time.
func (s *Searcher) update(ctx context.Context, space string, stale []search.Stale) error {
	for batch := range slices.Chunk(stale, batchSessions) {
		for len(batch) > 0 {
			begun := time.Now()
			var err error
			if batch, err = s.step(ctx, space, batch); err != nil {
				return err
			}
			if err := lifecycle.Sleep(ctx, time.Since(begun)); err != nil {
				return err
			}
		}
	}
	return nil
}

// step makes one commit of records, and returns the sessions that need more.
//
// It passes over a damaged session. Whoever reads that session has it repaired.
func (s *Searcher) step(ctx context.Context, space string, batch []search.Stale) (left []search.Stale, err error) {
	var due []search.Stale
	err = s.host.View(ctx, space, func(from *search.Source) error {
		for _, one := range batch {
			is, anew, err := from.Due(one.Session)
			if err != nil && !errors.Is(err, session.ErrCorrupt) {
				return err
			}
			one.Anew = one.Anew || anew
			if err == nil && (is || one.Anew) {
				due = append(due, one)
			}
		}
		return nil
	})
	if err != nil || len(due) == 0 {
		return nil, err
	}
	if err := commitEach(ctx, s, due, func(one search.Stale, tx session.Tx) error { return search.Begin(tx, space, one) }); err != nil {
		return nil, err
	}
	var updates []*search.Update
	err = s.host.View(ctx, space, func(from *search.Source) error {
		for _, one := range due {
			one.Anew = false
			if from.Spent() {
				left = append(left, one)
				continue
			}
			u, err := from.Prepare(one.Session)
			if errors.Is(err, session.ErrCorrupt) {
				continue
			} else if err != nil {
				return err
			}
			updates = append(updates, u)
			if u.More {
				left = append(left, one)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return left, commitEach(ctx, s, updates, (*search.Update).Commit)
}

// commitEach writes all items in one commit.
func commitEach[T any](ctx context.Context, s *Searcher, items []T, write func(T, session.Tx) error) error {
	return s.host.Update(ctx, s.off, func(tx session.Tx) (err error) {
		for i := 0; i < len(items) && err == nil; i++ {
			err = write(items[i], tx)
		}
		return err
	})
}

// pass goes through all sessions, once after an upgrade, a restore or a change of the setting, or again.
func (s *Searcher) pass(ctx context.Context, again bool) error {
	setting := On + " " + search.Layout
	if s.off {
		setting = Off
	}
	var last []byte
	var spaces []string
	err := s.host.View(ctx, "", func(from *search.Source) (err error) {
		if last, err = from.Get(passKey); err == nil || errors.Is(err, session.ErrCorrupt) {
			spaces, err = replica.Spaces(from)
		}
		return err
	})
	if err != nil || string(last) == setting && !again {
		return err
	}
	note := func(value string) error {
		return s.host.Update(ctx, s.off, func(tx session.Tx) error { return tx.Put(passKey, []byte(value)) })
	}
	err = note("begun")
	for i := 0; i < len(spaces) && err == nil; i++ {
		err = s.passSpace(ctx, spaces[i])
	}
	if err != nil {
		return err
	}
	return note(setting)
}

func (s *Searcher) passSpace(ctx context.Context, space string) error {
	for after := ""; ; {
		var batch []search.Stale
		err := s.host.View(ctx, space, func(from *search.Source) error {
			names, err := session.SessionNames(from, space, after, batchSessions)
			for _, after = range names {
				batch = append(batch, search.Stale{Session: after})
			}
			return err
		})
		switch {
		case err != nil || len(batch) == 0:
			return err
		case s.off:
			err = commitEach(ctx, s, batch, func(one search.Stale, tx session.Tx) error { return session.DropSearch(tx, space, one.Session) })
		default:
			err = s.update(ctx, space, batch)
		}
		if err != nil {
			return err
		}
	}
}
