package author

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// edit returns the edit of a message. New metadata that does not mention the pin keeps it, because frameworks replace
// the metadata of their messages and know nothing of pins.
func (w *author) edit(do session.EditMessage) ([]session.Body, error) {
	id, err := w.editable(do.ID)
	if err != nil {
		return nil, err
	}
	if do.Pin != nil {
		return w.pin(id, *do.Pin)
	}
	edit := session.Edit{Message: id, Content: do.Content, Metadata: do.Metadata}
	if do.Outranked { // as for a pin, the second edit writes the content again
		edits, err := session.EditsAt(w.Tx, w.Cmd.Space, w.Cmd.Session, id)
		shown, _ := edits.Content.Shown()
		return []session.Body{edit, session.Edit{Message: id, Content: shown.Data}}, err
	}
	if len(do.Metadata) == 0 || w.Cmd.Said != nil || modelapi.MentionsPin(do.Metadata) {
		return one(edit), nil
	}
	pinned, err := w.isPinned(id)
	if metadata, ok := modelapi.WithPin(do.Metadata, true); ok && pinned {
		edit.Metadata = metadata
	}
	return one(edit), err
}

func (w *author) isPinned(id string) (bool, error) {
	pins, err := session.PinnedMessages(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head)
	return slices.ContainsFunc(pins, func(msg session.PinnedMessage) bool { return msg.ID == id }), err
}

// pin returns the edits that pin or unpin a message. Every edit has content, so the first one would hide a concurrent edit of
// the content. The second one prevents that: package build gives it the rank that the content had before.
func (w *author) pin(id string, pinned bool) ([]session.Body, error) {
	msg, err := w.storedMessage(id)
	if err != nil {
		return nil, err
	}
	metadata, ok := modelapi.WithPin(msg.Metadata, pinned)
	if !ok || len(msg.Content) == 0 {
		return nil, fmt.Errorf("a pin needs a message with content, and with metadata that is an object: %w", session.ErrInvalid)
	}
	return []session.Body{
		session.Edit{Message: id, Content: msg.Content, Metadata: metadata},
		session.Edit{Message: id, Content: msg.Content},
	}, nil
}

// storedMessage reads a message that the session has.
func (w *author) storedMessage(id string) (session.Message, error) {
	at, ok, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, id)
	if err != nil {
		return session.Message{}, err
	}
	if !ok {
		return session.Message{}, session.ErrNoMessage
	}
	op, _, err := session.OpAt(w.Tx, w.Cmd.Space, at.Puts[0])
	if err != nil {
		return session.Message{}, err
	}
	return session.EditedMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, id, &op)
}

// renamePinned is for an application that has used the name for something else.
const renamePinned = "metadata.pinned: true pins a message for models, so rename that member if it is your application's own"

// checkPins refuses the ops of a client's append or edit if they pin what cannot be pinned, or too much. Commands that
// only repeat an accepted write, such as an import, are not checked.
func (w *author) checkPins(ops []session.Op) error {
	_, appends := w.Cmd.Do.(session.Append)
	do, edits := w.Cmd.Do.(session.EditMessage)
	unpins := do.Pin != nil && !*do.Pin
	if !appends && !edits || unpins || w.Cmd.Said != nil {
		return nil
	}
	written, err := w.pinnedBy(ops)
	if err != nil || len(written) == 0 {
		return err
	}
	sizes := map[string]int{}
	stored, err := session.PinnedMessages(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head)
	if err != nil {
		return err
	}
	for _, msg := range stored {
		sizes[msg.ID] = len(modelapi.Unescaped(msg.Content))
	}
	for _, msg := range written {
		read := modelapi.Read(session.StoredMessage(&msg))
		if len(msg.Content) == 0 || len(read.Calls)+len(read.Results) > 0 {
			return fmt.Errorf("a pinned message needs content, and has no tool call or result; %s: %w", renamePinned, session.ErrInvalid)
		}
		sizes[msg.ID] = len(modelapi.Unescaped(msg.Content))
		for ref := range large.Refs(msg.Content) {
			sizes[msg.ID] += ref.Size
		}
	}
	total := 0
	for _, size := range sizes {
		total += size
	}
	if total > session.MaxPinnedBytes {
		return fmt.Errorf("%w; %s", &session.LimitError{Err: session.ErrTooBig, What: "pinned content", Got: total, Max: session.MaxPinnedBytes}, renamePinned)
	}
	return nil
}

// pinnedBy returns the messages that ops write, and that are pinned afterwards.
func (w *author) pinnedBy(ops []session.Op) (list []session.Message, err error) {
	for i := range ops {
		if put, ok := ops[i].Body.(session.Put); ok && modelapi.Pinned(put.Metadata) {
			list = append(list, session.Message{ID: session.MessageID(&ops[i]), Role: put.Role, Content: put.Content,
				ToolCalls: put.ToolCalls, More: put.More})
		}
		edit, ok := ops[i].Body.(session.Edit)
		if !ok {
			continue
		}
		pinned := modelapi.Pinned(edit.Metadata)
		if len(edit.Metadata) == 0 {
			if pinned, err = w.isPinned(edit.Message); err != nil {
				return nil, err
			}
		}
		if !pinned {
			continue
		}
		msg, err := w.storedMessage(edit.Message)
		if err != nil {
			return nil, err
		}
		msg.Content = edit.Content
		list = append(list, msg)
	}
	return list, nil
}

// planWithPins is [planCompaction], but a compaction that brings a summary keeps the pinned messages before that summary.
func (c *clearing) planWithPins(stored []storedMessage) ([]session.Planned, error) {
	rw := *c.cmd.Rewrite
	if len(rw.Drafts) == 0 {
		return planCompaction(&rw, stored), nil
	}
	pins, err := session.PinnedMessages(c.tx, c.Space, c.Session, c.Head)
	if err != nil {
		return nil, err
	}
	var keep []session.Kept
	for _, msg := range stored {
		pinned := slices.ContainsFunc(pins, func(pin session.PinnedMessage) bool { return pin.ID == msg.id })
		placed := func(k session.Kept) bool { return k.ID == msg.id }
		if pinned && slices.Contains(rw.Replaces, msg.id) && !slices.ContainsFunc(rw.Keep, placed) {
			keep = append(keep, session.Kept{ID: msg.id})
		}
	}
	rw.Keep = append(keep, rw.Keep...)
	return planCompaction(&rw, stored), nil
}
