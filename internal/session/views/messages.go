package views

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
)

// pageRoom bounds the room that is made for a page before its messages are read.
const pageRoom = 4096

// Messages returns a page in the order of the session. next is empty on the last page. Otherwise pass it as After, or as Before if
// Before or Tail was set. The cost depends on the page, and unless that is near the end, on the session's branches.
func Messages(r session.Reader, space, sessionID string, q session.Query) (page []session.Message, next string, err error) {
	if q.Model {
		return nil, "", fmt.Errorf("package modelview answers queries for a model: %w", session.ErrInvalid)
	}
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return nil, "", err
	}
	back := q.Tail || q.Before != ""
	mark := q.After
	if back {
		mark = q.Before
	}
	rd := Read(r, space, sessionID, m)
	rd.tree, rd.Allowance = q.Tree, q.Allowance.Begin()
	if q.Fingerprints {
		rd.Filter = rd.fingerprints
	}
	if !q.Tree { // each reply changes its parent there
		rd.usePieces(nil)
	}
	slot, err := rd.Marked(mark)
	if err != nil {
		return nil, "", err
	}
	switch {
	case q.Repair && !q.Tree:
		page, next, err = rd.repairedPage(slot, q, back)
	default:
		page, next, err = rd.Page(slot, q, back)
	}
	if err == nil && q.Explain {
		err = rd.Explain(page)
	}
	return page, next, err
}

// Marked returns the slot of the message at which a page begins or ends, 0 if none is named.
func (rd *Reading) Marked(id string) (uint64, error) {
	if id == "" {
		return 0, nil
	}
	at, ok, err := session.LocateMessage(rd.Reader, rd.Space, rd.Session, rd.Head, id)
	if err == nil && !ok {
		err = fmt.Errorf("message %.140q: %w", id, session.ErrNoMessage)
	}
	return at.Slot, err
}

// Page returns a page of the line, or of the tree.
func (rd *Reading) Page(slot uint64, q session.Query, back bool) (page []session.Message, next string, err error) {
	most := int(rd.Head.Messages)
	if q.Limit > 0 {
		most = min(most, q.Limit)
	}
	page = make([]session.Message, 0, min(most, pageRoom))
	walk := rd.line
	if q.Tree {
		walk = rd.From
	}
	for at, err := range walk(slot, back) {
		if err != nil {
			return nil, "", err
		}
		full := q.Limit > 0 && len(page) == q.Limit || len(page) > 0 && rd.Allowance.Spent()
		msg, ok, err := rd.Message(at, full)
		if err != nil {
			return nil, "", err
		}
		if ok && full {
			next = page[len(page)-1].ID
			break
		}
		if ok {
			page = append(page, msg)
		}
	}
	if back {
		slices.Reverse(page)
	}
	return page, next, nil
}

// MessageByID returns one message as it is shown.
func MessageByID(r session.Reader, space, sessionID, id string) (session.Message, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return session.Message{}, err
	}
	rd := Read(r, space, sessionID, m)
	id, err = rd.Survivor(id)
	if err != nil {
		return session.Message{}, err
	}
	return rd.byID(id)
}

// Message shows the message at a slot; ok is false if there is none. With only
// set, nothing but ok is valid.
func (rd *Reading) Message(at Stop, only bool) (msg session.Message, ok bool, err error) {
	if at.Entry == nil {
		e, err := session.LogEntryAt(rd.Reader, rd.Space, rd.Session, at.Slot)
		if err != nil {
			return session.Message{}, false, err
		}
		at.Entry = &e
	}
	e := at.Entry
	if !e.Message || only {
		return session.Message{}, e.Message, nil
	}
	if rd.Pieces.Table == nil || rd.Pieces.Computing {
		msg, err = rd.ReadMessage(at)
		return msg, err == nil, err
	}
	kept, err := Piece(rd, session.MemoKey{Kind: pieceMessage, Slot: at.Slot}, func() (session.Message, int, error) {
		msg, _, err := rd.Message(Stop{Slot: at.Slot}, false) // reads the entry again, since the piece depends on it
		size := rd.detach(&msg)
		return msg, size, err
	})
	return *kept, err == nil, err
}

// ReadMessage shows the message at a stop whose entry was read.
func (rd *Reading) ReadMessage(at Stop) (session.Message, error) {
	op, _, err := session.OpAt(rd.Reader, rd.Space, at.Entry.Shown)
	if err != nil {
		return session.Message{}, err
	}
	return rd.show(at, &op)
}

// show is the message that op puts, at a stop whose entry was read.
func (rd *Reading) show(at Stop, op *session.Op) (msg session.Message, err error) {
	e := at.Entry
	if err := session.Widen(rd.Reader, op); err != nil {
		return session.Message{}, err
	}
	msg = session.MessageAt(op, shownVersion(rd.Head, op))
	if msg.Overtaken, err = rd.overtaken(op, e); err != nil {
		return session.Message{}, err
	}
	if e.Root {
		msg.Parent = e.Under
	}
	if e.Edited {
		done, err := session.EditsAt(rd.Reader, rd.Space, rd.Session, msg.ID)
		if err != nil {
			return session.Message{}, err
		}
		if err := rd.date(&done); err != nil {
			return session.Message{}, err
		}
		done.Onto(&msg)
	}
	if rd.tree {
		msg.Depth = at.depth
		if msg.Children, err = rd.Children(at.Slot); err != nil {
			return session.Message{}, err
		}
	}
	rd.filter(&msg)
	if err := rd.Take(messageWeight(&msg)); err != nil {
		return msg, err
	}
	if _, expands := rd.Reader.(large.Expander); expands && hasLargeValues(&msg) {
		whole := msg // only this copy goes to the heap
		whole.MissingFiles, err = rd.expand(&whole.Content, &whole.ToolCalls, &whole.Metadata, &whole.More)
		return whole, err
	}
	return msg, nil
}

// Children returns the ids of the direct replies to the message at a slot.
func (rd *Reading) Children(slot uint64) ([]string, error) {
	heads, inside, err := rd.Replies(slot)
	if err != nil {
		return nil, err
	}
	if inside {
		next, _, err := session.Successor(rd.Reader, rd.Space, rd.Session, rd.Head)(slot)
		if err != nil {
			return nil, err
		}
		heads = []uint64{next}
	}
	var ids []string
	for _, head := range heads {
		id, err := session.IDAt(rd.Reader, rd.Space, rd.Session, head)
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// MessageOf returns the message that op puts, without later edits.
func MessageOf(op *session.Op) session.Message { return session.MessageAt(op, session.VersionOf(op)) }

func messageWeight(m *session.Message) int {
	return session.ItemBytes + len(m.Content) + len(m.ToolCalls) + len(m.Metadata) + len(m.More) + len(m.Name) +
		len(m.ToolCallID) + len(m.Version) + large.Size(m.Content, m.ToolCalls, m.Metadata, m.More)
}

// date replaces the stamps of the winning edits by their real times of writing.
func (rd *Reading) date(done *session.StoredEdits) error {
	for _, reg := range []conflict.Register{done.Content, done.Metadata} {
		if len(reg.Values) == 0 {
			continue
		}
		if at, err := rd.Head.ClockOf(rd.Reader, rd.Space, reg.Values[0].Dot); err != nil {
			return err
		} else if !at.IsZero() {
			reg.Values[0].Stamp = at
		}
	}
	return nil
}
