package session

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/vclock"
)

// messages makes puts of the messages that are not here.
func (im *importer) messages() error {
	closing := callMatcher{rd: reading{r: im.tx, space: im.cmd.Space, session: im.cmd.Session, m: im.m}}
	for i := range im.do.Messages {
		msg := &im.do.Messages[i]
		here, err := im.message(msg)
		if err != nil {
			return fmt.Errorf("messages[%d]: %w", i, err)
		}
		if here {
			continue
		}
		if err := im.put(msg, &closing); err != nil {
			return fmt.Errorf("messages[%d]: %w", i, err)
		}
		im.done.Messages++
	}
	return nil
}

// message reports whether a message is here. Another one under its id is
// ErrMessageExists.
func (im *importer) message(msg *ImportedMessage) (here bool, err error) {
	id, err := im.stored(msg.ID)
	if err != nil {
		return false, err
	}
	if _, fresh := im.stamps[id]; fresh {
		return false, fmt.Errorf("message %s stands twice: %w", msg.ID, ErrMessageExists)
	}
	at, ok, err := locate(im.tx, im.cmd.Space, im.cmd.Session, im.m, id)
	if err != nil || !ok || msg.Edited {
		return ok, err
	}
	rd := reading{r: im.tx, space: im.cmd.Space, session: im.cmd.Session, m: im.m}
	shown, _, err := rd.message(stop{slot: at.slot}, false)
	if err != nil || shown.Redacted || sameJSON(shown.Content, msg.Content) {
		return true, err
	}
	for _, dot := range at.puts {
		op, _, err := opAt(im.tx, im.cmd.Space, dot)
		if err != nil {
			return false, err
		}
		if put, ok := op.Body.(Put); ok && put.Role == msg.Role && sameJSON(put.Content, msg.Content) {
			return true, nil
		}
	}
	return false, fmt.Errorf("message %s is here with other content: %w", msg.ID, ErrMessageExists)
}

// sameJSON compares values; absent, null and the empty text are alike.
func sameJSON(a, b []byte) bool {
	if a, b = large.Unplaced(a), large.Unplaced(b); bytes.Equal(a, b) {
		return true
	}
	empty := func(b []byte) bool { return len(b) == 0 || string(b) == "null" || string(b) == `""` }
	if empty(a) || empty(b) {
		return empty(a) && empty(b)
	}
	x, errX := canonical(a)
	y, errY := canonical(b)
	return errX == nil && errY == nil && bytes.Equal(x, y)
}

func (im *importer) put(msg *ImportedMessage, closing *callMatcher) error {
	rec := msg.Record
	parent, after, err := im.parent(msg.Parent)
	if err != nil {
		return err
	}
	put := msg.Draft.put(parent)
	id, err := im.name(msg, &put)
	if err != nil {
		return err
	}
	if err := im.answers(msg, &put, id, closing); err != nil {
		return err
	}
	put.Epoch = im.epoch(&rec)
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
		op.Key, op.KeyIndex, op.Request = rec.Key, rec.KeyIndex, rec.request()
	}
	im.stamps[id] = op.Stamp
	im.who.take(op)
	return op.fits()
}

// epoch gives the epoch of the owner in which a message was written. An import
// does not move the person to the node that imports.
func (im *importer) epoch(rec *MessageRecord) uint64 {
	if rec.Epoch != nil {
		return *rec.Epoch
	}
	return max(im.who.epoch, 1)
}

// name gives a message its id: the one that it has, which a node may have made from the
// key; or one made of that.
func (im *importer) name(msg *ImportedMessage, put *Put) (string, error) {
	rec := &msg.Record
	if rec.Key != "" && keyedID(im.cmd.Session, rec.Key, rec.KeyIndex) == msg.ID {
		put.ID, im.names[msg.ID] = "", msg.ID
		return msg.ID, nil
	}
	var err error
	put.ID, err = im.stored(msg.ID)
	return put.ID, err
}

// parent finds the message that another one follows, and its stamp.
func (im *importer) parent(name *string) (id string, stamp clocksync.Stamp, err error) {
	if name == nil || *name == "" {
		return "", stamp, nil
	}
	if id, err = im.stored(*name); err != nil {
		return "", stamp, err
	}
	if stamp, fresh := im.stamps[id]; fresh {
		return id, stamp, nil
	}
	at, ok := located{}, false
	if ValidName(id) {
		at, ok, err = locate(im.tx, im.cmd.Space, im.cmd.Session, im.m, id)
	}
	if err != nil || !ok {
		if err == nil {
			err = fmt.Errorf("parent %.140q: %w", *name, ErrUnknownParent)
		}
		return "", stamp, err
	}
	op, _, err := opAt(im.tx, im.cmd.Space, at.puts[0])
	return id, op.Stamp, err
}

// answers ties a tool's message to the call that it answers: the one that the copy
// names, else the one that it would answer if it were written now. One that answers
// none stays as it is.
func (im *importer) answers(msg *ImportedMessage, put *Put, id string, closing *callMatcher) error {
	if put.Role == roleTool && msg.Record.Call != "" {
		return im.callOf(&msg.Record, put)
	}
	err := closing.take(put, id, true)
	if errors.Is(err, ErrNoCall) || errors.Is(err, ErrCallAnswered) {
		closing.batch = append(closing.batch, caller{id: id, role: put.Role})
		return nil
	}
	return err
}

// callOf ties a tool's message to the call that the copy names, if it names one.
func (im *importer) callOf(rec *MessageRecord, put *Put) error {
	message, index, ok := ParseCallName(rec.Call)
	if !ok || put.Role != roleTool {
		return nil
	}
	var err error
	put.CallOf, err = im.stored(message)
	put.CallIndex = index
	return err
}

// dot gives the op here that a copy names.
func (im *importer) dot(name string) (vclock.Dot, bool, error) {
	if dot, ok := im.dots[name]; ok {
		return dot, true, nil
	}
	list, err := im.m.commandsAt(im.tx, im.cmd.Space, im.cmd.Session, importedPrefix+name)
	if err != nil {
		return vclock.Dot{}, false, err
	}
	if len(list) > 0 {
		return list[0].first, true, nil
	}
	return im.here(name)
}
