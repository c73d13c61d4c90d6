package migrate

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
)

const (
	indexBatch = 1024    // records in one read or transaction
	foundBytes = 4 << 20 // a read ends when the ops that it keeps in memory have this size
)

// opIndex is an index of some ops, which a migration builds for the ops that earlier releases stored.
type opIndex struct {
	lists func(*session.Op) bool
	note  func(session.Tx, *session.Op) error
}

// build reads all ops, and notes those that belong into the index.
func (x opIndex) build(h Host) error { return eachBatch(h, x.buildFrom) }

// eachBatch calls batch for each space, again and again until batch returns no key to go on from.
func eachBatch(h Host, batch func(h Host, space string, from []byte) (next []byte, err error)) error {
	for space := ""; ; space += "\x00" {
		err := h.View(func(r session.Reader) (err error) {
			space, err = firstSpaceFrom(r, space)
			return err
		})
		if err != nil || space == "" {
			return err
		}
		var from []byte
		for more := true; more; more = from != nil {
			from, err = batch(h, space, from)
			if err != nil {
				return err
			}
		}
	}
}

// firstSpaceFrom returns the first space whose name does not sort before from, or "".
func firstSpaceFrom(r session.Reader, from string) (string, error) {
	for space, err := range replica.SpacesFrom(r, from) {
		return space, err
	}
	return "", nil
}

// buildFrom looks at some op records, and returns the key of the next one.
func (x opIndex) buildFrom(h Host, space string, from []byte) (next []byte, err error) {
	var found []session.Op
	err = h.View(func(r session.Reader) (err error) {
		found, next, err = x.find(r, space, from)
		return err
	})
	if err != nil || len(found) == 0 {
		return next, err
	}
	return next, h.Update(func(tx session.Tx) error {
		for i := range found {
			if err := x.note(tx, &found[i]); err != nil {
				return err
			}
		}
		return nil
	})
}

// find skips damaged records: their repair puts them into the index.
func (x opIndex) find(r session.Reader, space string, from []byte) (found []session.Op, next []byte, _ error) {
	count, size := 0, 0
	for e, err := range r.Scan(session.OpsPrefix(space), from, false) {
		if bad, ok := errors.AsType[*session.CorruptError](err); ok && len(bad.Key) > 0 {
			return found, append(slices.Clone(bad.Key), 0), nil
		}
		count++
		if err != nil || count > indexBatch || size >= foundBytes {
			return found, slices.Clone(e.Key), err
		}
		if rec, err := session.ParseRecord(e.Key, e.Value); err == nil {
			if op, err := session.DecodeOp(rec.Known()); err == nil && x.lists(&op) {
				found = append(found, op)
				size += len(e.Value)
			}
		}
	}
	return found, nil, nil
}
