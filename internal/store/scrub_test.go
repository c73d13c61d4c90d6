package store

import (
	"context"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
)

// Scrubbed is what a scrub has read.
type Scrubbed struct {
	Records uint64
	Damaged uint64
}

// Scrub verifies the checksums of all tables, then reads every record whose key
// begins with prefix (nil for all) in a snapshot, and calls report for each one
// that is damaged. The error is about the scrub itself: ctx ended, the store is
// closed, or a table as a whole is damaged ([*disk.DamageError]), in which case
// records may be missing without being reported.
func (s *Store) Scrub(ctx context.Context, prefix []byte, report func(*session.CorruptError)) (Scrubbed, error) {
	s.life.RLock()
	defer s.life.RUnlock()
	if s.closed {
		return Scrubbed{}, ErrClosed
	}
	snap := s.hold()
	defer s.drop(snap)
	tables := snap.base.db.VerifyTables()
	done, err := scrubRange(ctx, reader{store: s, snap: snap}, prefix, report)
	return done, errors.Join(tables, err)
}

func scrubRange(
	ctx context.Context, r reader, prefix []byte, report func(*session.CorruptError),
) (done Scrubbed, err error) {
	c, err := r.cursor(prefix, nil, false)
	if err != nil {
		return done, err
	}
	defer c.close()
	for ctx.Err() == nil {
		e, ok, err := c.next()
		if _, found := r.recent(e.Key); found {
			continue // it was written again; the journal was verified when it was read
		}
		damage, isDamage := errors.AsType[*session.CorruptError](err)
		switch {
		case isDamage && e.Key == nil:
			return done, err // the iterator itself failed and cannot go on
		case isDamage:
			done.Damaged++
			report(damage)
		case err != nil:
			return done, err
		case !ok:
			return done, nil
		}
		done.Records++
	}
	return done, context.Cause(ctx)
}
