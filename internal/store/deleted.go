package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
)

// RenewTombstones writes a new tombstone for each deleted record whose old value Badger still has. The first release
// collected the value log without the workaround in badgerdb, so such a record could still come back. It needs [Store.Run].
func (s *Store) RenewTombstones(ctx context.Context) error {
	for from := []byte{}; from != nil; {
		var keys [][]byte
		err := s.view(func(r reader) (err error) { // keeps the database open
			defer func() { err = caught(recover(), from, err) }()
			keys, from = r.snap.base.db.Shadowed(from)
			return nil
		})
		if err = cmp.Or(err, context.Cause(ctx)); err == nil {
			err = s.deleteAbsent(ctx, keys)
		}
		if err != nil {
			return fmt.Errorf("renew tombstones: %w", err)
		}
	}
	return nil
}

// deleteAbsent writes a tombstone for each key that has no value. It may use the disk's reserve: collecting makes room.
func (s *Store) deleteAbsent(ctx context.Context, keys [][]byte) error {
	if len(keys) == 0 {
		return nil
	}
	err := s.submit(ctx, false, func(tx session.Tx) error {
		for _, key := range keys {
			value, err := tx.Get(key)
			if value == nil && err == nil {
				err = tx.Delete(key)
			}
			if err != nil && !errors.Is(err, session.ErrCorrupt) { // a damaged record is not absent
				return err
			}
		}
		return nil
	})
	if half := len(keys) / 2; errors.Is(err, ErrTooBig) && half > 0 {
		return errors.Join(s.deleteAbsent(ctx, keys[:half]), s.deleteAbsent(ctx, keys[half:]))
	}
	return err
}
