package migrate

import (
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// Update runs a transaction, and returns when it is committed.
type Update func(do func(session.Tx) error) error

// Host is what a migration in the background needs of a running node. The functions return an error once the node stops.
type Host struct {
	View   func(do func(session.Reader) error) error
	Update Update
	// RenewTombstones keeps the records that an earlier release deleted from coming back.
	RenewTombstones func() error
	// RecordUploads does the work of migration 12, which needs the node's files.
	RecordUploads func() error
	// Report shows a finding to the operator, as a degraded mode.
	Report func(health.Problem)
}

// AtStart runs the migrations that are due before a node serves clients. foreign says that the first release has written
// since the last start, which makes all of them due.
//
// A migration that meets a damaged record does not stop the start. The running node repairs the record, and the next
// start tries the migration again.
func AtStart(update Update, foreign bool) error {
	if err := all.atStart(update, foreign); err != nil {
		return err
	}
	return update(Started)
}

// Started removes the records by which earlier releases speak of their last run: the mark that the first release has
// written, the ticket with which the second release goes back to an earlier origin, and the mark by which releases 0.5.0
// to 0.7.0 remember that they clear in place. The ticket would be wrong after a downgrade, because this run may change
// that origin's feeds.
func Started(tx session.Tx) error {
	for _, key := range []string{kv.ForeignKey, "n/ticket", "n/inplace"} {
		value, err := tx.Get([]byte(key))
		if value != nil || errors.Is(err, session.ErrCorrupt) {
			err = tx.Delete([]byte(key))
		}
		if err != nil {
			return fmt.Errorf("remove %s: %w", key, err)
		}
	}
	return nil
}

// Finished reports whether no migration is due.
func Finished(r session.Reader) (bool, error) {
	done, err := all.finished(r)
	return len(done) == len(all), err
}

// InBackground runs the migrations that are due while a node serves clients. After an error the next start tries again.
func InBackground(h Host) error { return all.inBackground(h) }

func (l list) atStart(update Update, foreign bool) error {
	var done []uint64
	err := update(func(tx session.Tx) (err error) {
		if err := forgetAfterDowngrade(tx, foreign); err != nil {
			return err
		}
		done, err = l.record(tx)
		return err
	})
	if err != nil {
		return fmt.Errorf("find the migrations that are due: %w", err)
	}
	for _, m := range l {
		if m.atStart == nil || slices.Contains(done, m.number) {
			continue
		}
		if err := l.finish(update, m, m.atStart(update)); err != nil && !errors.Is(err, session.ErrCorrupt) {
			return err
		}
	}
	return nil
}

func (l list) inBackground(h Host) error {
	done, err := storeread.Value(h.View, func(r session.Reader) ([]uint64, error) { return l.finished(r) })
	if err != nil {
		return fmt.Errorf("find the migrations that are due: %w", err)
	}
	for _, m := range l {
		if m.inBackground == nil || slices.Contains(done, m.number) {
			continue
		}
		if err := l.finish(h.Update, m, m.inBackground(h)); err != nil {
			return err
		}
	}
	return nil
}

// finish records a migration that has returned the given error, if that is nil.
func (l list) finish(update Update, m migration, err error) error {
	if err == nil {
		err = update(func(tx session.Tx) error {
			_, err := l.record(tx, m.number)
			return err
		})
	}
	if err != nil {
		return fmt.Errorf("migration %d (%s): %w", m.number, m.name, err)
	}
	return nil
}
