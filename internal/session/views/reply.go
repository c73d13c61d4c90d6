package views

import (
	"cmp"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Reply is what decides whether a message replaces another one with the same parent.
type Reply struct {
	Role   string // for a model
	Seen   vclock.Vector
	Author Author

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
	author := Author{Actor: op.Actor}
	if msg.ID != "" { // a redacted message has no metadata, whether or not this node has emptied it yet
		author.Asker = session.AskerOf(put.Metadata)
	}
	return Reply{msg.Role, op.Deps, author, op.Dot, put.Parent, e.Root, op.Imported, put.Beside, put.Stays}, msg, err
}

// Author is who wrote a message.
type Author struct {
	Actor string
	Asker string // the tag of the person whose turn it is, or ""; see [session.AskerTag]
}

// IsSamePerson reports whether the authors of two user's messages are one person. One actor, such as a backend, may write
// for several askers, and one asker may write through several actors.
func (a Author) IsSamePerson(b Author) bool {
	if a.Asker != "" && b.Asker != "" {
		return a.Asker == b.Asker
	}
	return a.Actor == b.Actor
}

// Replaces reports whether the author of r had seen old, and chose its place for a message of the same role. That is how an
// answer is regenerated, or a question edited. Two people who reply to one message edit nothing.
func (r *Reply) Replaces(old *Reply) bool {
	if r.beside || r.imported && old.stays || r.moved && r.named != old.named {
		return false
	}
	if r.Role == modelapi.User && !r.Author.IsSamePerson(old.Author) {
		return false
	}
	return r.Role == old.Role && r.Seen.Covers(old.dot)
}
