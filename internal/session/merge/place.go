package merge

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

func (a *applier) put(x *session.Put) error {
	m, space, sessionID := a.Head, a.Op.Space, a.Op.Session
	id, rank := session.MessageID(a.Op), session.RankOf(a.Op)
	parent, known, err := a.place(x.Parent, rank)
	if err != nil {
		return err
	}
	if err := a.noteCalls(id, x); err != nil {
		return err
	}
	if err := session.NoteLateTurn(a.Tx, a.Op, x.Metadata); err != nil {
		return err
	}
	if err := session.ListPin(a.Tx, a.Op); err != nil {
		return err
	}
	if err := a.own(x); err != nil {
		return err
	}
	if x.ID != "" || a.Op.Key != "" {
		at, again, err := session.LocateOther(a.Tx, space, sessionID, m, id, a.Op.Dot)
		if err != nil {
			return err
		}
		if again {
			return a.putAgain(id, at, parent, !known)
		}
		if dot, own := session.OwnDot(id); !own || dot != a.Op.Dot { // else the id leads to the op
			if err := a.putLocated(id, session.Location{Slot: a.slot, Puts: []vclock.Dot{a.Op.Dot}}); err != nil {
				return err
			}
		}
	}
	if err := a.listSystem(x, a.slot); err != nil {
		return err
	}
	if err := a.addToLine(parent, rank); err != nil {
		return fmt.Errorf("place message %s: %w", id, err)
	}
	if a.unsorted, err = a.meetsTrunk(parent, known); err != nil {
		return err
	}
	if m.Order() == session.Turns && (m.HasSeveralRuns() || mayHaveCycle(m)) {
		a.setListingStep(func() error { return a.listNew(parent) })
	}
	m.Messages++
	m.Tail = session.Tail{Slot: a.slot, ID: id}
	a.at.Message, a.at.Root = true, !known && x.Parent != ""
	if err := a.attach(x, a.slot, &a.at); err != nil {
		return err
	}
	if m.Order() == session.Chat {
		return putChat(a.Tx, &a.at, a.Op, a.slot)
	}
	return nil
}

// listSystem indexes a system message, because a model is shown all of them.
func (a *applier) listSystem(x *session.Put, slot uint64) error {
	if modelapi.RoleFor(x.Role) != modelapi.System {
		return nil
	}
	return a.Tx.Put(session.SystemKey(a.Op.Space, a.Op.Session, slot), nil)
}

// putAgain merges another put of an existing message. The put with the smaller rank wins.
func (a *applier) putAgain(id string, at session.Location, parent uint64, root bool) error {
	m, space, sessionID := a.Head, a.Op.Space, a.Op.Session
	if at.Row != nil {
		_, err := session.LogEntryAt(a.Tx, space, sessionID, at.Slot) // the error names the ops to fetch
		return err
	}
	a.at.Again, m.PutAgain = true, true
	if m.HasEdits { // the message may be redacted
		if err := a.noteScrub(a.slot, a.slot); err != nil {
			return err
		}
	}
	first, _, err := session.OutlineAt(a.Tx, space, at.Puts[0])
	if err != nil {
		return err
	}
	rank := session.RankOf(a.Op)
	shown := rank.Compare(session.RankOf(&first)) <= 0
	if m.Order() == session.Turns && (shown || m.Listing.HasSaw || m.Listing.Cyclic) {
		step, err := a.listAgain(at.Slot)
		if err != nil {
			return err
		}
		a.setListingStep(step)
	}
	if !shown {
		at.Puts = append(at.Puts, a.Op.Dot)
		slices.SortFunc(at.Puts[1:], vclock.Dot.Compare)
		return a.putLocated(id, at)
	}
	at.Puts = slices.Insert(at.Puts, 0, a.Op.Dot)
	slices.SortFunc(at.Puts[1:], vclock.Dot.Compare)
	if err := a.putLocated(id, at); err != nil {
		return err
	}
	a.unsorted = m.HasRemovals()
	if a.unsorted {
		return nil
	}
	if err := m.LoadLine(a.Tx, space, sessionID); err != nil {
		return err
	}
	// The move looks at the ranks of messages as they were, this one's included:
	// the record of the present op is not stored yet.
	if err := m.Line.Move(at.Slot, parent, rank, session.Successor(a.Tx, space, sessionID, m)); err != nil {
		return fmt.Errorf("move message %s: %w", id, err)
	}
	e, err := session.LogEntryAt(a.Tx, space, sessionID, at.Slot)
	if err != nil {
		return err
	}
	put := a.Op.Body.(session.Put)
	if err := a.listSystem(&put, at.Slot); err != nil {
		return err
	}
	e.Shown, e.Root = a.Op.Dot, root && put.Parent != ""
	if err := a.detach(at.Slot, &e); err != nil {
		return err
	}
	if err := a.attach(&put, at.Slot, &e); err != nil {
		return err
	}
	if err := putEntry(a.Tx, space, sessionID, at.Slot, e); err != nil {
		return err
	}
	if m.Order() != session.Chat {
		return nil
	}
	if err := a.Tx.Delete(session.ChatKey(space, sessionID, first.Stamp, first.Dot)); err != nil {
		return fmt.Errorf("move message %s: %w", id, err)
	}
	return putChat(a.Tx, &e, a.Op, at.Slot)
}

// place finds the slot of the parent that a put names. A parent counts if the
// author had seen a put of it that is of smaller rank; all other messages
// stand at the root, on every replica.
func (a *applier) place(parent string, rank conflict.Rank) (slot uint64, known bool, err error) {
	m := a.Head
	if parent == "" {
		return 0, true, nil
	}
	if parent == m.Tail.ID && a.Op.Deps.Covers(m.Line.Tip.Dot) && m.Line.Tip.Compare(rank) < 0 {
		return m.Tail.Slot, true, nil
	}
	at, ok, err := session.LocateMessage(a.Tx, a.Op.Space, a.Op.Session, m, parent)
	if err != nil || !ok {
		return 0, false, err
	}
	for _, dot := range at.Puts {
		if !a.Op.Deps.Covers(dot) {
			continue
		}
		theirs, err := session.RankAt(a.Tx, a.Op.Space, dot, at.Row)
		if err != nil {
			return 0, false, err
		}
		if theirs.Compare(rank) < 0 {
			return at.Slot, true, nil
		}
	}
	return 0, false, nil
}

// seen finds the slot of a message that the author of the op had seen.
func (a *applier) seen(id string) (slot uint64, ok bool, err error) {
	at, ok, err := session.LocateMessage(a.Tx, a.Op.Space, a.Op.Session, a.Head, id)
	if err != nil || !ok {
		return 0, false, err
	}
	if slices.ContainsFunc(at.Puts, a.Op.Deps.Covers) {
		return at.Slot, true, nil
	}
	return 0, false, nil
}

func putChat(tx session.Tx, e *session.LogEntry, shown *session.Op, slot uint64) error {
	if err := tx.Put(e.ChatKey(shown), binary.AppendUvarint(nil, slot)); err != nil {
		return fmt.Errorf("store chat order: %w", err)
	}
	return nil
}

func (a *applier) edit(x *session.Edit) error {
	if err := session.ListPin(a.Tx, a.Op); err != nil {
		return err
	}
	return a.change(x.Message, func(e *session.StoredEdits) {
		if e.Redacted {
			return
		}
		v := conflict.Value{Dot: a.Op.Dot, Stamp: a.Op.Stamp, Actor: a.Op.Actor, Data: x.Content}
		e.Content = a.write(e.Content, v)
		if len(x.Metadata) > 0 {
			v.Data = x.Metadata
			e.Metadata = a.write(e.Metadata, v)
		}
	})
}

// redact removes the content, including that of earlier and later edits.
func (a *applier) redact(id string) error {
	if err := a.noteRedacted(id); err != nil {
		return err
	}
	return a.change(id, func(e *session.StoredEdits) {
		rank := session.RankOf(a.Op)
		if !e.Redacted || rank.Compare(e.By) < 0 {
			*e = session.StoredEdits{Redacted: true, By: rank, Actor: a.Op.Actor}
		}
	})
}

// change alters the edits of a message. An author that had not seen the
// message cannot change it.
func (a *applier) change(id string, alter func(*session.StoredEdits)) error {
	space, sessionID := a.Op.Space, a.Op.Session
	slot, ok, err := a.seen(id)
	if err != nil || !ok {
		return err
	}
	a.Head.HasEdits = true
	a.touch(session.RecEdits, id)
	e, err := session.EditsAt(a.Tx, space, sessionID, id)
	if err != nil {
		return fmt.Errorf("read edits of message %s: %w", id, err)
	}
	live := !e.Redacted
	alter(&e)
	if live && e.Redacted {
		a.redacted = slot
	}
	if err := a.Tx.Put(session.NamedKey(space, sessionID, session.RecEdits, id), e.Append(nil)); err != nil {
		return fmt.Errorf("store edits of message %s: %w", id, err)
	}
	at, row, err := session.EntryOrRow(a.Tx, space, sessionID, slot)
	if err != nil || at.Edited || row != nil { // a message in a stub is marked when it is fetched
		return err
	}
	at.Edited = true
	return putEntry(a.Tx, space, sessionID, slot, at)
}

// reorder builds or deletes the chat index after the session's order has changed.
func reorder(tx session.Tx, space, sessionID string, m *session.Head) error {
	if m.Order() == session.Chat {
		line, err := m.WholeLine(tx, space, sessionID)
		if err != nil {
			return err
		}
		for _, seg := range line.Segments() {
			for slot := seg.From; slot <= seg.To; slot++ {
				e, err := session.LogEntryAt(tx, space, sessionID, slot)
				if err != nil {
					return err
				}
				if !e.Message {
					continue
				}
				op, _, err := session.OutlineAt(tx, space, e.Shown)
				if err != nil {
					return err
				}
				if err := putChat(tx, &e, &op, slot); err != nil {
					return err
				}
			}
		}
		return nil
	}
	_, err := session.ClearPrefix(tx, session.NamedKey(space, sessionID, session.RecChat, ""), -1)
	return err
}

// own updates the session's owner. It stores the start of each epoch but the first, because later messages of the previous epoch may be overtaken.
func (a *applier) own(x *session.Put) error {
	before, rank := a.Head.Owner, session.RankOf(a.Op)
	if !a.Head.Owner.Take(a.Op) || x.Epoch == 1 || before.In == x.Epoch && before.Last.Compare(rank) < 0 {
		return nil // in the last case the epoch has an earlier message
	}
	began, ok, err := session.EpochAt(a.Tx, a.Op.Space, a.Op.Session, x.Epoch)
	if err != nil || ok && began.Compare(rank) < 0 {
		return err
	}
	if err := a.Tx.Put(session.EpochKey(a.Op.Space, a.Op.Session, x.Epoch), session.PackDot(session.PackStamp(nil, rank.Stamp), rank.Dot)); err != nil {
		return fmt.Errorf("store where epoch %d of the owner began: %w", x.Epoch, err)
	}
	return nil
}

// addToLine places the message of the op as a reply to the one at parent.
func (a *applier) addToLine(parent uint64, rank conflict.Rank) error {
	m, space, sessionID := a.Head, a.Op.Space, a.Op.Session
	if m.Older.Apart && parent != 0 && parent < m.Line.Runs[0].From {
		if err := m.LoadLine(a.Tx, space, sessionID); err != nil {
			return err
		}
	}
	if parent != 0 && parent == m.Tail.Slot && parent+longestStep < m.Removals.Slot { // no run may span what was removed
		m.Line.Runs, m.Line.Tip = append(m.Line.Runs, conflict.Run{From: a.slot, To: a.slot, Parent: parent, Rank: rank}), rank
	} else if err := m.Line.Add(a.slot, parent, rank, session.Successor(a.Tx, space, sessionID, m)); err != nil {
		return err
	}
	switch {
	case !m.Older.Apart || parent == 0:
		m.Older.Last = 0
	case m.Older.Last == parent: // the only reply to the last message is the last one
		m.Older.Last = a.slot
	default:
		m.Older.Last = m.Line.LastAfterReply(m.Older.Last)
	}
	return nil
}

// putRuns moves runs out of a head that has too many, before that is stored.
func putRuns(tx session.Tx, space, sessionID string, m *session.Head) (err error) {
	if len(m.Line.Runs) > session.MaxHeadRuns {
		if err := m.LoadLine(tx, space, sessionID); err != nil {
			return err
		}
	}
	if !m.Older.Apart {
		if err := m.SplitLine(tx, space, sessionID); err != nil {
			return fmt.Errorf("store branches of session %s: %w", sessionID, err)
		}
	}
	if m.Older.Apart && m.Order() == session.Turns {
		m.Older.Last, err = m.LastSlot(tx, space, sessionID)
	}
	return err
}
