package build

import (
	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
)

// keepContentRank dates back the op with which a pin writes the content again. The content keeps its rank, so a concurrent edit
// wins against it as it would without the pin. The same holds for an outranked edit. last says that the op ends its command.
func (w *Builder) keepContentRank(op *session.Op, last bool) error {
	do, _ := w.Cmd.Do.(session.EditMessage)
	x, _ := op.Body.(session.Edit)
	if do.Pin == nil && !do.Outranked || !last {
		return nil
	}
	edits, err := session.EditsAt(w.Tx, w.Cmd.Space, w.Cmd.Session, x.Message)
	if err != nil {
		return err
	}
	content, edited := edits.Content.Shown()
	if do.Outranked {
		op.Actor, op.Subject = content.Actor, ""
	}
	if !edited {
		at, _, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, x.Message)
		if err != nil {
			return err
		}
		put, _, err := session.OutlineAt(w.Tx, w.Cmd.Space, at.Puts[0])
		if err != nil {
			return err
		}
		content.Stamp = put.Stamp
		content.Stamp.Trust = clocksync.Unsynced // every edit wins against a put, whatever its clock
	}
	session.DateBack(op, content.Stamp)
	return nil
}
