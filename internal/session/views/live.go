package views

import (
	"cmp"
	"encoding/binary"
	"iter"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// Live reads the messages of a session that are not redacted, without their contents. The cost does not depend on how
// many were redacted. A caller that keeps its own index of the messages builds it with [Live.All], and brings it up to
// date with [Live.Since].
type Live struct {
	rd        Reading
	listed    []conflict.Segment // once positions is set
	positions *conflict.Positions
}

// LiveMessage is what [Live] tells of a message.
type LiveMessage struct {
	ID       string
	At       time.Time
	Redacted bool
	Metadata []byte
	// Place sorts, as bytes, in the order of [Messages]. It can be compared with the places that were read since the
	// last [Live.All].
	Place string
}

// LiveMark says how far a session was read.
type LiveMark struct {
	slots   uint64
	last    vclock.Dot // the op at that slot
	holes   uint64     // see holesMark
	order   session.Order
	run     uint64 // first slot of the newest run; a new run can move messages
	from    uint64 // first slot of the newest segment of the listing
	segment int    // place of that segment in the order
}

// ReadLive opens a session that clients may see.
func ReadLive(r session.Reader, space, sessionID string) (*Live, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return nil, err
	}
	return &Live{rd: Read(r, space, sessionID, m)}, nil
}

// Any reports whether the session has a message that is not redacted.
func (l *Live) Any() (bool, error) {
	m := l.rd.Head
	if m.Messages == 0 || !m.HasEdits {
		return m.Messages > 0, nil
	}
	if live, err := l.rd.IsLive(m.Tail.Slot); live || err != nil {
		return live, err
	}
	slot, err := l.rd.NextLive(0, false, nil)
	return slot <= m.Slots, err
}

// All yields the messages that are not redacted, in the order of their arrival.
func (l *Live) All() iter.Seq2[LiveMessage, error] {
	return func(yield func(LiveMessage, error) bool) {
		for slot := uint64(0); slot < l.rd.Head.Tail.Slot; {
			var err error
			if slot, err = l.rd.NextLive(slot, false, nil); err != nil {
				yield(LiveMessage{}, err)
				return
			}
			if slot > l.rd.Head.Slots {
				return
			}
			if msg, err := l.at(slot, nil); !yield(msg, err) || err != nil {
				return
			}
		}
	}
}

// ByID returns one message, also a redacted one; ok is false if the session has none of that id.
func (l *Live) ByID(id string) (msg LiveMessage, ok bool, err error) {
	at, ok, err := session.LocateMessage(l.rd.Reader, l.rd.Space, l.rd.Session, l.rd.Head, id)
	if err != nil || !ok {
		return LiveMessage{}, false, err
	}
	msg, err = l.at(at.Slot, nil)
	return msg, err == nil, err
}

// Mark returns the mark of the session as it is now.
func (l *Live) Mark() (LiveMark, error) {
	m := l.rd.Head
	e, err := session.LogEntryAt(l.rd.Reader, l.rd.Space, l.rd.Session, m.Slots)
	mark := LiveMark{slots: m.Slots, last: e.Dot, order: m.Order(), run: l.newestRun()}
	if err == nil {
		mark.holes, err = l.holesMark()
	}
	if err == nil && mark.run != 0 {
		mark.segment, err = l.segmentOf(m.Tail.Slot, nil)
		if err == nil {
			mark.from = l.listed[mark.segment].From
		}
	}
	return mark, err
}

// holesMark changes when a hole is made or filled, also in part. Such a rebuild can reorder the log.
func (l *Live) holesMark() (uint64, error) {
	if !l.rd.Head.HasHoles {
		return 0, nil
	}
	holes, err := merge.Holes(l.rd.Reader, l.rd.Space, l.rd.Session)
	return holes.Sum() + session.Restrict(l.rd.Head.Vector, session.DotsOf(holes)).Sum(), err
}

// Behind returns how many ops were applied since a mark.
func (l *Live) Behind(mark LiveMark) int64 { return int64(l.rd.Head.Slots) - int64(mark.slots) }

// Passed reports whether the log of the session has the op of a mark at the same place.
func (l *Live) Passed(mark LiveMark) (bool, error) {
	if mark.slots > l.rd.Head.Slots {
		return false, nil
	}
	if holes, err := l.holesMark(); holes != mark.holes || err != nil {
		return false, err
	}
	e, err := session.LogEntryAt(l.rd.Reader, l.rd.Space, l.rd.Session, mark.slots)
	return err == nil && e.Dot == mark.last, err
}

// Since returns the messages that were added, edited or redacted since a mark, as they are now, and the new mark. If ok
// is false, messages may have moved, as when a concurrent branch arrives, and the caller must begin again with [Live.All].
func (l *Live) Since(mark LiveMark) (changed []LiveMessage, next LiveMark, ok bool, err error) {
	rd := &l.rd
	if mark.slots < max(rd.Head.Removals.Slot, rd.Head.Listing.Moved) || mark.order != rd.Head.Order() || mark.run != l.newestRun() {
		return nil, mark, false, nil
	}
	if passed, err := l.Passed(mark); !passed {
		return nil, mark, false, err
	}
	for next = mark; next.slots < rd.Head.Slots; {
		next.slots++
		e, err := session.LogEntryAt(rd.Reader, rd.Space, rd.Session, next.slots)
		if err != nil || e.Again {
			return nil, mark, false, err
		}
		next.last = e.Dot
		slot := next.slots
		if !e.Message {
			slot, err = l.changedBy(e.Dot)
		}
		if err == nil && slot != 0 {
			var msg LiveMessage
			msg, err = l.at(slot, &mark)
			changed = append(changed, msg)
		}
		if err != nil {
			return nil, mark, false, err
		}
	}
	return changed, next, true, nil
}

// changedBy returns the slot of the message that an op edits or redacts, or 0.
func (l *Live) changedBy(dot vclock.Dot) (uint64, error) {
	op, _, err := session.OutlineAt(l.rd.Reader, l.rd.Space, dot)
	edit, _ := op.Body.(session.Edit)
	redact, _ := op.Body.(session.Redact)
	id := cmp.Or(edit.Message, redact.Message)
	if err != nil || id == "" {
		return 0, err
	}
	at, _, err := session.LocateMessage(l.rd.Reader, l.rd.Space, l.rd.Session, l.rd.Head, id)
	return at.Slot, err
}

// at reads the message at a slot. A mark, which may be nil, saves reading all runs.
func (l *Live) at(slot uint64, mark *LiveMark) (LiveMessage, error) {
	rd := &l.rd
	e, err := session.LogEntryAt(rd.Reader, rd.Space, rd.Session, slot)
	if err != nil {
		return LiveMessage{}, err
	}
	op, _, err := session.OutlineAt(rd.Reader, rd.Space, e.Shown)
	if err != nil {
		return LiveMessage{}, err
	}
	shown := session.MessageAt(&op, "")
	if e.Edited {
		done, err := session.EditsAt(rd.Reader, rd.Space, rd.Session, shown.ID)
		if err != nil {
			return LiveMessage{}, err
		}
		done.Onto(&shown)
	}
	caller, err := rd.StandsWith(&e)
	if err != nil {
		return LiveMessage{}, err
	}
	place, err := l.placeOf(cmp.Or(caller, slot), mark)
	if put, _ := op.Body.(session.Put); caller != 0 { // as in [Reading.Results]
		place = session.AppendRank(binary.BigEndian.AppendUint32(place, put.CallIndex), op.Stamp, op.Dot)
	}
	return LiveMessage{ID: shown.ID, At: shown.At, Redacted: shown.Redacted, Metadata: shown.Metadata, Place: string(place)}, err
}

// placeOf returns the place of a message that does not stand with another one.
func (l *Live) placeOf(slot uint64, mark *LiveMark) ([]byte, error) {
	if l.rd.Head.Order() == session.Chat {
		at, err := l.rd.SpotOf(slot)
		if err != nil {
			return nil, err
		}
		return []byte(at.Chat[len(session.Prefix(l.rd.Space, l.rd.Session)):]), nil
	}
	segment, err := l.segmentOf(slot, mark)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, uint32(segment)), slot), err
}

// newestRun returns the first slot of the newest run, or 0 if runs do not decide the order.
func (l *Live) newestRun() uint64 {
	runs := l.rd.Head.Line.Runs
	if len(runs) == 0 || l.rd.Head.Order() == session.Chat {
		return 0
	}
	return runs[len(runs)-1].From
}

// segmentOf returns the place in the order of the segment that a slot lies in.
func (l *Live) segmentOf(slot uint64, mark *LiveMark) (int, error) {
	if mark != nil && slot >= mark.from {
		return mark.segment, nil
	}
	if l.positions == nil {
		if err := l.rd.LoadLine(); err != nil {
			return 0, err
		}
		l.listed = l.rd.Head.Line.Listed()
		l.positions = new(conflict.PositionsIn(l.listed))
	}
	i := l.positions.Index(slot)
	if i < 0 {
		return 0, &session.CorruptError{Key: session.HeadKey(l.rd.Space, l.rd.Session), Err: conflict.ErrNotInTimeline, Hint: session.RepairHint}
	}
	return i, nil
}
