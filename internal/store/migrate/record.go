package migrate

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// recordKey holds the numbers of the migrations that have finished, rising, each as a varint.
var recordKey = []byte("n/migrations")

// kindsKey is written by each start of the second release that does not find it, and deleted by migration 1. So it shows
// that this release has run since.
var kindsKey = []byte("n/kinds")

// forgetAfterDowngrade deletes the record if a release has written that does not know the record. After the first
// release the markers are wrong too, whereas the second one keeps them true.
func forgetAfterDowngrade(tx session.Tx, foreign bool) error {
	if foreign {
		return errors.Join(resetMarkers(tx), tx.Delete(recordKey))
	}
	kinds, err := tx.Get(kindsKey)
	if kinds != nil || errors.Is(err, session.ErrCorrupt) {
		return tx.Delete(recordKey)
	}
	return err
}

// resetMarkers makes migrations 1 to 4 due, and lets migration 15 look at all sessions.
func resetMarkers(tx session.Tx) error {
	for _, key := range [][]byte{rulesKey, labelsKey, namesKey, replacedKey} {
		if err := tx.Delete(key); err != nil {
			return err
		}
	}
	return tx.Put(auditKey, []byte{1})
}

// finished returns the numbers of the migrations that need not run, counting those that have run just now. A damaged
// record or marker counts as absent.
//
// It leaves out numbers that are not in the list. A later version has recorded those, and has to run them again over
// what this version writes.
func (l list) finished(r session.Reader, justRun ...uint64) (done []uint64, err error) {
	stored, err := r.Get(recordKey)
	if err != nil && !errors.Is(err, session.ErrCorrupt) {
		return nil, err
	}
	recorded := append(decode(stored), justRun...)
	for _, m := range l {
		finished := slices.Contains(recorded, m.number)
		if m.marked != nil {
			if finished, err = m.marked(r); err != nil && !errors.Is(err, session.ErrCorrupt) {
				return nil, err
			}
		}
		if finished {
			done = append(done, m.number)
		}
	}
	return done, nil
}

// record stores and returns the result of finished. It writes nothing if the record says the same already.
func (l list) record(tx session.Tx, justRun ...uint64) (done []uint64, err error) {
	if done, err = l.finished(tx, justRun...); err != nil {
		return nil, err
	}
	var value []byte
	for _, number := range done {
		value = binary.AppendUvarint(value, number)
	}
	if stored, err := tx.Get(recordKey); err == nil && bytes.Equal(stored, value) {
		return done, nil
	}
	return done, tx.Put(recordKey, value)
}

// decode returns the numbers in a record, as far as it can be read.
func decode(value []byte) (numbers []uint64) {
	for number, size := binary.Uvarint(value); size > 0; number, size = binary.Uvarint(value) {
		numbers, value = append(numbers, number), value[size:]
	}
	return numbers
}
