package merge

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// The deadline of Redis keys spares a session whose context has more than those keys. Head.BesideKeys says so, and must not
// depend on the order in which the ops came. It is set if a value, an addition or an insertion was written outside the keys,
// and no clearing has taken that write.

// noteAdjustedPaths notes the paths of additions and insertions. The removal of an element does not count: it stores nothing,
// and a concurrent clearing can blank the op, path and all.
func (a *applier) noteAdjustedPaths(changes []session.Adjustment) {
	for i := range changes {
		if changes[i].Kind != session.SetRemove {
			a.Head.NotePath(changes[i].Path)
		}
	}
}

// clearSeenContext removes the part of the context that the op's author had seen. cleared covers what all clearings have taken.
//
// An insertion may have escaped the clearings, while its element was removed since. No record tells of that insertion. So if no
// record is left outside the keys, clearSeenContext reads the ops that have escaped.
func (a *applier) clearSeenContext(cleared vclock.Vector) error {
	wasBesideKeys := a.Head.BesideKeys
	if err := a.clearContext(a.Op.Deps.Covers); err != nil {
		return err
	}
	if !wasBesideKeys || a.Head.BesideKeys || cleared.Includes(a.before) {
		return nil
	}
	first, err := a.firstSlotOf(a.before, cleared)
	if err != nil {
		return err
	}
	for slot := first; slot < a.slot && !a.Head.BesideKeys; slot++ {
		op, err := a.source().OpInSlot(slot)
		if _, adjusts := op.Body.(session.Adjust); adjusts && err == nil {
			op, err = a.source().Remains(op)
		}
		if err != nil {
			return err
		}
		left, _ := op.Body.(session.Adjust)
		a.noteAdjustedPaths(left.Changes)
	}
	return nil
}
