package author

import (
	"fmt"
	"strconv"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// appendMessages gives each message its parent and checks ids.
func (w *author) appendMessages(drafts []session.Draft) ([]session.Body, error) {
	parent, err := views.LastMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head)
	if err != nil {
		return nil, err
	}
	fresh := map[string]bool{}
	bodies := make([]session.Body, len(drafts))
	closing := views.CallMatcher{Again: w.again, Reading: views.Read(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head)}
	for i := range drafts {
		d := &drafts[i]
		if d.Parent != nil {
			if parent, err = w.parent(*d.Parent, parent, fresh); err != nil {
				return nil, err
			}
		}
		put := session.PutOfDraft(d, parent)
		switch {
		case d.ID != "":
			if parent, err = d.ID, w.free(d.ID, fresh); err != nil {
				return nil, err
			}
		case w.Cmd.Key != "":
			parent = session.KeyedID(w.Cmd.Session, w.Cmd.Key, uint32(i))
		default:
			parent = fromBatch(i)
		}
		if err := closing.Take(&put, parent, d.Parent != nil); err != nil {
			return nil, fmt.Errorf("messages[%d]: %w", i, err)
		}
		bodies[i], fresh[parent] = put, true
	}
	return bodies, nil
}

// fromBatch is a placeholder for the id of a message of the same batch. That id is
// made of the message's op, which does not exist yet.
func fromBatch(i int) string { return "\x00" + strconv.Itoa(i) }

// parent checks the parent that a client names. The reply to a message that a compaction has removed follows the last message.
func (w *author) parent(named, last string, fresh map[string]bool) (string, error) {
	if named == "" {
		return "", nil
	}
	if session.ValidName(named) {
		if fresh[named] {
			return named, nil
		}
		if _, ok, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, named); ok || err != nil {
			return named, err
		}
		if compacted, err := w.source().Compacted(named); compacted || err != nil {
			return last, err
		}
	}
	return "", fmt.Errorf("parent %.140q: %w", named, session.ErrUnknownParent)
}

func (w *author) source() *session.Source {
	return &session.Source{Reader: w.Tx, Space: w.Cmd.Space, Session: w.Cmd.Session, Head: w.Head}
}

func (w *author) free(id string, fresh map[string]bool) error {
	_, taken, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, id)
	if err == nil && !taken {
		taken, err = w.source().Compacted(id)
	}
	// Only a new key tells a new message from the retry of a cleared one. The node's own APIs tell them by other means.
	if err == nil && !taken && w.Cmd.Key == "" && w.Cmd.Rewrite == nil && !w.Cmd.Retold {
		taken, err = w.source().WasRemoved(id)
	}
	if err == nil && (taken && !w.again || fresh[id]) {
		err = fmt.Errorf("message %s: %w", id, session.ErrMessageExists)
	}
	return err
}
