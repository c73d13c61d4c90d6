package author

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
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
			if parent = *d.Parent; parent != "" {
				if err := w.known(parent, fresh); err != nil {
					return nil, err
				}
			}
		}
		put := session.PutOfDraft(d, parent)
		switch {
		case d.ID != "":
			if parent, err = d.ID, w.free(d.ID, fresh); err != nil {
				return nil, err
			}
		case w.Cmd.Key != "":
			parent = session.KeyedMessageID(w.Cmd.Session, w.Cmd.Key, uint32(i))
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

func (w *author) known(parent string, fresh map[string]bool) error {
	if session.ValidName(parent) {
		if fresh[parent] {
			return nil
		}
		if _, ok, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, parent); ok || err != nil {
			return err
		}
	}
	return fmt.Errorf("parent %.140q: %w", parent, session.ErrUnknownParent)
}

func (w *author) free(id string, fresh map[string]bool) error {
	_, taken, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, id)
	if err == nil && (taken && !w.again || fresh[id]) {
		err = fmt.Errorf("message %s: %w", id, session.ErrMessageExists)
	}
	return err
}

// adjust makes changes of counters and sets.
func (w *author) adjust(changes []session.Adjustment) ([]session.Body, error) {
	kept, err := settle(changes)
	if err != nil {
		return nil, err
	}
	l, err := contexts.Touched(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, contexts.PatchAt(kept))
	if err != nil {
		return nil, err
	}
	if err := contexts.Adjust(&l, kept); err != nil {
		return nil, err
	}
	return one(session.Adjust{Changes: kept}), nil
}

// settle writes values canonically, keeps the last of several changes of one
// element, and refuses changes of one path as two kinds.
func settle(changes []session.Adjustment) ([]session.Adjustment, error) {
	type element struct{ path, value string }
	var before []session.Adjustment // one of each path
	at := map[element]int{}
	var kept []session.Adjustment
	for _, c := range changes {
		known := false
		for _, b := range before {
			same := b.Path == c.Path
			if contexts.Related(b.Path, c.Path) && (!same || (b.Kind == session.CounterAdd) != (c.Kind == session.CounterAdd)) {
				return nil, fmt.Errorf("%s and %s: %w", b.Path, c.Path, session.ErrWrongKind)
			}
			known = known || same
		}
		if !known {
			before = append(before, c)
		}
		if c.Kind == session.CounterAdd {
			kept = append(kept, c)
			continue
		}
		value, err := session.CanonicalJSON(c.Value)
		if err != nil {
			return nil, err
		}
		c.Value = value
		e := element{c.Path, string(value)}
		if i, twice := at[e]; twice {
			kept[i] = c
			continue
		}
		at[e] = len(kept)
		kept = append(kept, c)
	}
	return slices.Clip(kept), nil
}
