package merge

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// MergeRetried merges an applied op and those that repeat it as one write. It changes nothing if that was done before.
// When it was called for each op that repeats another, the session is as [Rebuild] would make it.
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
