package session

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// A message is pinned by its metadata, which a put or an edit has set. A model is shown such a message even if its turn
// is left out. An index names each message that has been pinned, and the message itself says whether it still is.

// MaxPinnedBytes bounds the content of all pinned messages of a session, so that they fit the smallest model.
const MaxPinnedBytes = 4 << 10

// ListPin adds the message that an op pins to the index. It does nothing for other ops.
func ListPin(tx Tx, op *Op) error {
	if put, ok := op.Body.(Put); ok && modelapi.Pinned(put.Metadata) {
		return tx.Put(NamedKey(op.Space, op.Session, RecPin, MessageID(op)), nil)
	}
	if edit, ok := op.Body.(Edit); ok && modelapi.Pinned(edit.Metadata) {
		return tx.Put(NamedKey(op.Space, op.Session, RecPin, edit.Message), nil)
	}
	return nil
}

// PinnedMessage is a message as far as the node has it, without its large values. If its put is in a stub, it has only
// what edits have given it, and so no role.
type PinnedMessage struct {
	Message
	Slot uint64
}

// PinnedMessages returns the pinned messages of a session by their ids. It needs nothing that is only at the core.
func PinnedMessages(r Reader, space, sessionID string, m *Head) (list []PinnedMessage, _ error) {
	prefix := NamedKey(space, sessionID, RecPin, "")
	var ids []string
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan pins of session %s: %w", sessionID, err)
		}
		ids = append(ids, string(e.Key[len(prefix):]))
	}
	for _, id := range ids {
		at, ok, err := LocateMessage(r, space, sessionID, m, id)
		if err != nil {
			return nil, err
		}
		if !ok {
			continue
		}
		op, _, err := OutlineAt(r, space, at.Puts[0])
		if err != nil && !errors.Is(err, ErrHistoryAway) {
			return nil, err
		}
		msg, err := EditedMessage(r, space, sessionID, id, &op)
		if err != nil {
			return nil, err
		}
		if modelapi.Pinned(msg.Metadata) {
			list = append(list, PinnedMessage{msg, at.Slot})
		}
	}
	return list, nil
}

// EditedMessage returns what an op has put under an id, with the edits of that message, in its stored form.
func EditedMessage(r Reader, space, sessionID, id string, op *Op) (Message, error) {
	put, _ := op.Body.(Put)
	msg := Message{ID: id, Role: put.Role, Content: put.Content, ToolCalls: put.ToolCalls, Metadata: put.Metadata, More: put.More}
	edits, err := EditsAt(r, space, sessionID, id)
	edits.Onto(&msg)
	return msg, err
}
