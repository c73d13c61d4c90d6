package migrate

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/repair"
)

// applyBlanked rebuilds the sessions that lack a redacted message. An earlier release took such a message for an op without
// effect, if it arrived emptied.
func applyBlanked(h Host) error {
	return eachBatch(h, func(h Host, space string, from []byte) (next []byte, err error) {
		due := map[string]bool{}
		err = h.View(func(r session.Reader) (err error) {
			var ops []session.Op
			ops, next, err = session.BlankedMessages(r, space, from, indexBatch)
			for i := 0; i < len(ops) && err == nil; i++ {
				var lacks bool
				if lacks, err = lacksMessage(r, &ops[i]); lacks {
					due[ops[i].Session] = true
				}
			}
			return err
		})
		for _, id := range session.SortedKeys(due) {
			err = errors.Join(err, h.Update(func(tx session.Tx) error { return repair.RebuildSession(tx, space, id) }))
		}
		return next, err
	})
}

func lacksMessage(r session.Reader, op *session.Op) (bool, error) {
	m, err := session.HeadAt(r, op.Space, op.Session)
	if m == nil || m.Gone() || m.HasRemovals() || !m.Vector.Covers(op.Dot) { // migration 1 has rebuilt those with removals
		return false, err
	}
	rec, _, err := session.RecordAt(r, op.Space, op.Dot)
	if err != nil {
		return false, err
	}
	e, _, err := session.EntryOrRow(r, op.Space, op.Session, rec.Slot)
	return err == nil && !e.Message && !e.Again, err
}
