package merge

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Earlier releases merged the ops of one request as separate writes. An upgrade corrects that in place, one write at
// a time: all records of a long session do not fit into one transaction, so [Rebuild] would not do.

// Retried returns ops of a session for which [MergeRetried] is due: each op under an idempotency key that another
// op had before, unless it is of a kind whose repeats need no merging.
func Retried(r session.Reader, space, sessionID string) ([]vclock.Dot, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil || m == nil || m.Gone() || m.Vector.Len() < 2 {
		return nil, err
	}
	if !m.HasRegisters && !m.HasCounters && !m.HasSets && !m.HasEdits && len(m.Life.Moves)+len(m.Deadlines) == 0 {
		return nil, nil
	}
	var later []vclock.Dot
	for e, err := range r.Scan(session.NamedKey(space, sessionID, session.RecKey, ""), nil, false) {
		if err != nil {
			return nil, fmt.Errorf("read idempotency keys of session %s: %w", sessionID, err)
		}
		known, err := session.DecodeCommands(e.Key, e.Value)
		if err != nil {
			return nil, err
		}
		for i := 1; i < len(known); i++ {
			later = append(later, known[i].First)
		}
	}
	var due []vclock.Dot
	for _, dot := range later {
		op, _, err := session.OutlineAt(r, space, dot)
		if err != nil {
			return nil, err
		}
		if MergesByOrder(op.Body) {
			due = append(due, dot)
		}
	}
	return due, nil
}

// MergeRetried merges an applied op and those that repeat it as one write. It changes nothing if that was done before.
// When it was called for all ops that [Retried] returns, the session is as [Rebuild] would make it.
func MergeRetried(tx session.Tx, space string, dot vclock.Dot) error {
	op, _, err := session.OutlineAt(tx, space, dot)
	if err != nil {
		return err
	}
	m, err := session.HeadAt(tx, space, op.Session)
	if err != nil || m == nil || m.Gone() || !MergesByOrder(session.AsWritten(&op)) {
		return err
	}
	repeats, err := session.RepeatsOf(tx, &op)
	if err != nil || len(repeats) == 0 {
		return err
	}
	a := applier{Tx: tx, Head: m, Op: &op, slot: m.Slots + 1} // as if an op came after all that are in the log
	if err := a.mergeRepeat(writeOf(&op, repeats)); err != nil {
		return fmt.Errorf("merge the repeats of %v in session %s: %w", dot, op.Session, err)
	}
	return a.saveHead()
}
