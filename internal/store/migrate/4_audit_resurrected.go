package migrate

import (
	"bytes"
	"errors"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// In stores of the first release, Badger's collection of the value log could undo the deletion of a large record. So ops
// of an erased session could come back after its purge.

// suspect is an op of an erased session that has a record of its own.
type suspect struct {
	Session replica.Gone
	Dot     vclock.Dot
	Erases  bool // it is the erasure, which a purge keeps
}

// Bounds of one call.
const (
	readMax  = 256 // records that findResurrected reads
	purgeMax = 8   // sessions that deleteResurrected purges
)

// findResurrected lists suspects among the op records of a space, from a key on; nil is the beginning. next is nil at the end.
// Damaged records are skipped: their repair purges them.
func findResurrected(r session.Reader, space string, from []byte) (found []suspect, next []byte, err error) {
	var ops []session.Op
	count := 0
	for e, err := range r.Scan(session.OpsPrefix(space), from, false) {
		if bad, ok := errors.AsType[*session.CorruptError](err); ok {
			next = append(slices.Clone(bad.Key), 0)
			break
		}
		if err != nil {
			return nil, nil, err
		}
		count++
		if count > readMax {
			next = e.Key
			break
		}
		if rec, err := session.ParseRecord(e.Key, e.Value); err == nil {
			if op, err := session.DecodeOp(rec.Known()); err == nil {
				ops = append(ops, op)
			}
		}
	}
	for i := range ops {
		op := &ops[i]
		// Only the refusal counts, so no more than the head of the session is read.
		if _, err := views.ViewWithin(r, space, op.Session, 0); errors.Is(err, session.ErrSessionErased) {
			_, erases := op.Body.(session.Erase)
			found = append(found, suspect{replica.Gone{Space: space, Session: op.Session}, op.Dot, erases})
		}
	}
	return found, next, nil
}

// deleteResurrected deletes a part of what has come back, and returns the suspects that are left. It leaves sessions alone that
// still wait for their first purge: the core may not have their ops yet.
func deleteResurrected(tx session.Tx, suspects []suspect) (left []suspect, err error) {
	waiting, err := replica.Unpurged(tx, math.MaxInt, nil)
	if err != nil {
		return nil, err
	}
	purged := 0
	for i, s := range suspects {
		more := purged == purgeMax
		switch {
		case more:
		case !s.Erases:
			err = dropIfEmptied(tx, s.Session.Space, s.Dot)
		case !slices.Contains(waiting, s.Session):
			more, err = purge.Step(tx, s.Session)
			purged++
		}
		if more || err != nil {
			return suspects[i:], err
		}
	}
	return nil, nil
}

// dropIfEmptied deletes the record of an op that is also stored without its content, or as forgotten.
func dropIfEmptied(tx session.Tx, space string, dot vclock.Dot) error {
	key := session.OpKey(space, dot.Origin, dot.Seq)
	_, emptied, err := session.RecordAt(withoutKey{tx, key}, space, dot)
	switch {
	case errors.Is(err, session.ErrCorrupt): // the record is the only sound copy
		return nil
	case err != nil || !emptied:
		return err
	}
	return tx.Delete(key)
}

// withoutKey is a reader whose Get does not find one key.
type withoutKey struct {
	session.Reader
	key []byte
}

func (w withoutKey) Get(key []byte) ([]byte, error) {
	if bytes.Equal(key, w.key) {
		return nil, nil
	}
	return w.Reader.Get(key)
}
