package views

import (
	"cmp"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Reply is what decides whether a message replaces another one with the same parent.
type Reply struct {
	Role string // for a model
	Seen vclock.Vector

	dot                            vclock.Dot
	named                          string // the parent that its author chose
	moved, imported, beside, stays bool
}

// ReplyAt reads the message at a slot, as [Reading.PutAt] does.
func (rd *Reading) ReplyAt(slot uint64) (Reply, modelapi.Message, error) {
	msg, op, err := rd.PutAt(slot)
	e, unread := rd.entry(slot)
	if err = cmp.Or(err, unread); err == nil {
		err = session.Widen(rd.Reader, &op)
	}
	put, _ := op.Body.(session.Put)
	return Reply{msg.Role, op.Deps, op.Dot, put.Parent, e.Root, op.Imported, put.Beside, put.Stays}, msg, err
}

// Replaces reports whether the author of r had seen old, and chose its place for a message of the same role. That is how an
// answer is regenerated, or a question edited.
func (r *Reply) Replaces(old *Reply) bool {
	if r.beside || r.imported && old.stays || r.moved && r.named != old.named {
		return false
	}
	return r.Role == old.Role && r.Seen.Covers(old.dot)
}
