package retention

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// An op that loses its content no longer shows which files it named, so the same commit writes that to each [session.FileRecord].

// noteEmptied records the files of an op that is about to be emptied, and returns their number.
func noteEmptied(tx session.Tx, op *session.Op) (int, error) {
	files := session.FilesOfOp(op)
	return len(files), session.ChangeFileRecords(tx, op.Space, op.Session, files, func(rec *session.FileRecord) {
		rec.Emptied = rec.Emptied.With(op.Dot)
	})
}

// noteLeftOut records the files of an op, if an edge can leave the op's content at the core.
func noteLeftOut(tx session.Tx, op *session.Op) error {
	if !outlinable(op) {
		return nil
	}
	return session.ChangeFileRecords(tx, op.Space, op.Session, session.FilesOfOp(op), func(rec *session.FileRecord) {
		msg := session.LeftOutMessage{Dot: op.Dot, ID: session.MessageID(op)}
		if !slices.Contains(rec.LeftOut, msg) {
			rec.LeftOut = append(rec.LeftOut, msg)
		}
	})
}
