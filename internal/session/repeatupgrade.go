package session

import (
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// Earlier versions merged the ops of one request as separate writes. An upgrade corrects that in place, one write at
// a time: all records of a long session do not fit into one transaction, so [Rebuild] would not do.

// Retried returns ops of a session for which [MergeRetried] is due: each op under an idempotency key that another
// op had before, unless it is of a kind whose repeats need no merging.
func Retried(r Reader, space, session string) ([]vclock.Dot, error) {
	m, err := metaAt(r, space, session)
	if err != nil || m == nil || m.gone() || m.vector.Len() < 2 {
		return nil, err
	}
	if !m.registers && !m.counters && !m.sets && !m.edits && len(m.life.Moves)+len(m.deadlines) == 0 {
		return nil, nil
	}
	var later []vclock.Dot
	for e, err := range r.Scan(namedKey(space, session, recKey, ""), nil, false) {
		if err != nil {
			return nil, fmt.Errorf("read idempotency keys of session %s: %w", session, err)
		}
		known, err := decodeCommands(e.Key, e.Value)
		if err != nil {
			return nil, err
		}
		for i := 1; i < len(known); i++ {
			later = append(later, known[i].first)
		}
	}
	var due []vclock.Dot
	for _, dot := range later {
		op, _, err := outlineAt(r, space, dot)
		if err != nil {
			return nil, err
		}
		if mergesByOrder(op.Body) {
			due = append(due, dot)
		}
	}
	return due, nil
}

// MergeRetried merges an applied op and those that repeat it as one write. It changes nothing if that was done before.
// When it was called for all ops that [Retried] returns, the session is as [Rebuild] would make it.
func MergeRetried(tx Tx, space string, dot vclock.Dot) error {
	op, _, err := outlineAt(tx, space, dot)
	if err != nil {
		return err
	}
	m, err := metaAt(tx, space, op.Session)
	if err != nil || m == nil || m.gone() || !mergesByOrder(op.asWritten()) {
		return err
	}
	repeats, err := repeatsOf(tx, &op)
	if err != nil || len(repeats) == 0 {
		return err
	}
	a := applier{tx: tx, m: m, op: &op, slot: m.slots + 1} // as if an op came after all that are in the log
	if err := a.mergeRepeat(writeOf(&op, repeats)); err != nil {
		return fmt.Errorf("merge the repeats of %v in session %s: %w", dot, op.Session, err)
	}
	return a.saveHead()
}
