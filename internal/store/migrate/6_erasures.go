package migrate

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/erasureindex"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

const (
	erasuresNumber = 6
	erasuresBatch  = 1024 // op records in one read
)

// ErasuresIndexed reports whether the index of erasures has those too that earlier releases stored.
func ErasuresIndexed(r session.Reader) (bool, error) {
	done, err := list{{number: erasuresNumber}}.finished(r)
	return len(done) > 0, err
}

// indexErasures reads all ops, and puts the erasures among them into their index.
func indexErasures(h Host) error {
	var spaces []string
	err := h.View(func(r session.Reader) (err error) {
		spaces, err = replica.Spaces(r)
		return err
	})
	for from := []byte(nil); len(spaces) > 0 && err == nil; {
		if from, err = indexErasuresFrom(h, spaces[0], from); from == nil {
			spaces = spaces[1:]
		}
	}
	return err
}

// indexErasuresFrom looks at some op records, and returns the key of the next one.
func indexErasuresFrom(h Host, space string, from []byte) (next []byte, err error) {
	var found []session.Op
	err = h.View(func(r session.Reader) (err error) {
		found, next, err = findErasures(r, space, from)
		return err
	})
	if err != nil || len(found) == 0 {
		return next, err
	}
	return next, h.Update(func(tx session.Tx) error {
		for i := range found {
			if err := erasureindex.Note(tx, &found[i]); err != nil {
				return err
			}
		}
		return nil
	})
}

// findErasures skips damaged records: their repair puts them into the index.
func findErasures(r session.Reader, space string, from []byte) (found []session.Op, next []byte, _ error) {
	count := 0
	for e, err := range r.Scan(session.OpsPrefix(space), from, false) {
		if bad, ok := errors.AsType[*session.CorruptError](err); ok && len(bad.Key) > 0 {
			return found, append(slices.Clone(bad.Key), 0), nil
		}
		if count++; err != nil || count > erasuresBatch {
			return found, slices.Clone(e.Key), err
		}
		if rec, err := session.ParseRecord(e.Key, e.Value); err == nil {
			if op, err := session.DecodeOp(rec.Known()); err == nil && erasureindex.Lists(&op) {
				found = append(found, op)
			}
		}
	}
	return found, nil, nil
}
