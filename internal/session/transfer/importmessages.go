package transfer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// messages makes puts of the messages that are not here.
func (im *importer) messages() error {
	closing := views.CallMatcher{Reading: views.Read(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head)}
	for i := range im.do.Messages {
		msg := &im.do.Messages[i]
		here, err := im.message(msg)
		if err != nil {
			return fmt.Errorf("messages[%d]: %w", i, err)
		}
		if here {
			if err := im.noteIfRemoved(msg.ID); err != nil {
				return err
			}
			continue
		}
		if err := im.put(msg, &closing); err != nil {
			return fmt.Errorf("messages[%d]: %w", i, err)
		}
		im.done.Messages++
	}
	return nil
}

// message reports whether a message is stored or was removed. A different message with its id gives ErrMessageExists.
func (im *importer) message(msg *session.ImportedMessage) (here bool, err error) {
	id, err := im.stored(msg.ID)
	if err != nil {
		return false, err
	}
	if _, fresh := im.stamps[id]; fresh {
		return false, fmt.Errorf("message %s stands twice: %w", msg.ID, session.ErrMessageExists)
	}
	at, ok, err := session.LocateMessage(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head, id)
	if err == nil && !ok {
		return im.isRemovedCopy(msg)
	}
	if err != nil || msg.Edited {
		return ok, err
	}
	rd := views.Read(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head)
	shown, _, err := rd.Message(views.Stop{Slot: at.Slot}, false)
	if err != nil || shown.Redacted || SameJSON(shown.Content, msg.Content) {
		return true, err
	}
	for _, dot := range at.Puts {
		op, _, err := session.OpAt(im.Tx, im.Cmd.Space, dot)
		if err != nil {
			return false, err
		}
		if put, ok := op.Body.(session.Put); ok && put.Role == msg.Role && SameJSON(put.Content, msg.Content) {
			return true, nil
		}
	}
	return false, fmt.Errorf("message %s is here with other content: %w", msg.ID, session.ErrMessageExists)
}

// SameJSON compares values; absent, null and the empty text are alike.
func SameJSON(a, b []byte) bool {
	if a, b = large.Unplaced(a), large.Unplaced(b); bytes.Equal(a, b) {
		return true
	}
	empty := func(b []byte) bool { return len(b) == 0 || string(b) == "null" || string(b) == `""` }
	if empty(a) || empty(b) {
		return empty(a) && empty(b)
	}
	x, errX := session.CanonicalJSON(a)
	y, errY := session.CanonicalJSON(b)
	return errX == nil && errY == nil && bytes.Equal(x, y)
}

func (im *importer) put(msg *session.ImportedMessage, closing *views.CallMatcher) error {
	rec := msg.Record
	parent, after, err := im.parent(msg.Parent)
	if err != nil {
		return err
	}
	put := session.PutOfDraft(&msg.Draft, parent)
	id, err := im.name(msg, &put)
	if err != nil {
		return err
	}
	if err := im.answers(msg, &put, id, closing); err != nil {
		return err
	}
	put.Epoch, put.Beside, put.Stays = im.epoch(&rec), rec.Beside, rec.Stays
	rec.Op = ""
	stamp, err := im.date(&rec.Said, im.protectedAfter(after))
	if err != nil {
		return err
	}
	op, err := im.add(put, &rec.Said, stamp, im.deps)
	if err != nil {
		return err
	}
	if put.ID == "" {
		op.Key, op.KeyIndex, op.Request = rec.Key, rec.KeyIndex, requestOf(&rec)
	}
	im.stamps[id] = op.Stamp
	im.who.Take(op)
	return build.CheckSize(op)
}

// epoch returns the epoch of the owner in which a message was written. An import
// does not move the person to the node that imports.
func (im *importer) epoch(rec *session.MessageRecord) uint64 {
	if rec.Epoch != nil {
		return *rec.Epoch
	}
	return max(im.who.Epoch, 1)
}

// name sets and returns the stored id of a message. An id that follows from the message's key stays implicit.
func (im *importer) name(msg *session.ImportedMessage, put *session.Put) (string, error) {
	rec := &msg.Record
	if rec.Key != "" && session.KeyedID(im.Cmd.Session, rec.Key, rec.KeyIndex) == msg.ID {
		if removed, err := im.wasRemoved(msg); !removed {
			put.ID, im.names[msg.ID] = "", msg.ID
			return msg.ID, err
		}
	}
	var err error
	put.ID, err = im.stored(msg.ID)
	return put.ID, err
}

// wasRemoved reports whether the session had a message under the same key. With that key, the import would be a retry without effect.
func (im *importer) wasRemoved(msg *session.ImportedMessage) (bool, error) {
	if !im.Head.HasRemovals() {
		return false, nil
	}
	known, err := im.Head.HasKey(im.Tx, im.Cmd.Space, im.Cmd.Session, msg.Record.Key)
	_, live, unread := session.LocateMessage(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head, msg.ID)
	return known && !live, cmp.Or(err, unread)
}

// parent finds the message that another one follows, and its stamp. The reply to a removed message follows the last message.
func (im *importer) parent(name *string) (id string, stamp clocksync.Stamp, err error) {
	if name == nil || *name == "" {
		return "", stamp, nil
	}
	gone, err := im.isGone(*name)
	if err != nil {
		return "", stamp, err
	}
	if gone {
		id, err = views.LastMessage(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head)
	} else {
		id, err = im.stored(*name)
	}
	if err != nil || id == "" {
		return "", stamp, err
	}
	if stamp, fresh := im.stamps[id]; fresh {
		return id, stamp, nil
	}
	at, ok := session.Location{}, false
	if session.ValidName(id) {
		at, ok, err = session.LocateMessage(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head, id)
	}
	if err != nil || !ok {
		if err == nil {
			err = fmt.Errorf("parent %.140q: %w", *name, session.ErrUnknownParent)
		}
		return "", stamp, err
	}
	op, _, err := session.OpAt(im.Tx, im.Cmd.Space, at.Puts[0])
	return id, op.Stamp, err
}

// answers ties a tool result to the call that the copy names, or else to the call that a new result would close. A result without a
// call stays unchanged.
func (im *importer) answers(msg *session.ImportedMessage, put *session.Put, id string, closing *views.CallMatcher) error {
	if put.Role == session.RoleTool && msg.Record.Call != "" {
		return im.callOf(&msg.Record, put)
	}
	err := closing.Take(put, id, true)
	if errors.Is(err, session.ErrNoCall) || errors.Is(err, session.ErrCallAnswered) {
		closing.Batch = append(closing.Batch, views.Caller{ID: id, Role: put.Role})
		return nil
	}
	return err
}

// callOf ties a tool's message to the call that the copy names, if it names one.
func (im *importer) callOf(rec *session.MessageRecord, put *session.Put) error {
	message, index, ok := session.ParseCallName(rec.Call)
	if !ok || put.Role != session.RoleTool {
		return nil
	}
	var err error
	put.CallOf, err = im.stored(message)
	put.CallIndex = index
	return err
}

// dot returns the local op for a name in the copy.
func (im *importer) dot(name string) (vclock.Dot, bool, error) {
	if dot, ok := im.dots[name]; ok {
		return dot, true, nil
	}
	list, err := im.importedAs(name)
	if err != nil {
		return vclock.Dot{}, false, err
	}
	if len(list) > 0 {
		return list[0].First, true, nil
	}
	op, err := im.original(name)
	if op == nil {
		return vclock.Dot{}, false, err
	}
	fate, err := im.source().FateOf(op)
	return op.Dot, fate != session.Removed, err
}
