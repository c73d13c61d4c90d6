package session

import (
	"cmp"
	"encoding/binary"
	"iter"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// Live reads the messages of a session that are not redacted, without their contents. The cost does not depend on how
// many were redacted. A caller that keeps its own index of the messages builds it with [Live.All], and brings it up to
// date with [Live.Since].
type Live struct {
	rd       reading
	segments map[uint64]int // place of each run in the order, by its first slot
	runs     []conflict.Run // all of them, once segments is set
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
	order   Order
	run     uint64 // first slot of the newest run; a new run can move messages
	segment int    // place of that run in the order
}

// ReadLive opens a session that clients may see.
func ReadLive(r Reader, space, session string) (*Live, error) {
	m, err := shownMeta(r, space, session)
	if err != nil {
		return nil, err
	}
	return &Live{rd: reading{r: r, space: space, session: session, m: m}}, nil
}

// Any reports whether the session has a message that is not redacted.
func (l *Live) Any() (bool, error) {
	m := l.rd.m
	if m.messages == 0 || !m.edits {
		return m.messages > 0, nil
	}
	if live, err := l.rd.isLive(m.tail.slot); live || err != nil {
		return live, err
	}
	slot, err := l.rd.nextLive(0, false, nil)
	return slot <= m.slots, err
}

// All yields the messages that are not redacted, in the order of their arrival.
func (l *Live) All() iter.Seq2[LiveMessage, error] {
	return func(yield func(LiveMessage, error) bool) {
		for slot := uint64(0); slot < l.rd.m.tail.slot; {
			var err error
			if slot, err = l.rd.nextLive(slot, false, nil); err != nil {
				yield(LiveMessage{}, err)
				return
			}
			if slot > l.rd.m.slots {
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
	at, ok, err := locate(l.rd.r, l.rd.space, l.rd.session, l.rd.m, id)
	if err != nil || !ok {
		return LiveMessage{}, false, err
	}
	msg, err = l.at(at.slot, nil)
	return msg, err == nil, err
}

// Mark returns the mark of the session as it is now.
func (l *Live) Mark() (LiveMark, error) {
	m := l.rd.m
	e, err := entryAt(l.rd.r, l.rd.space, l.rd.session, m.slots)
	mark := LiveMark{slots: m.slots, last: e.dot, order: m.order(), run: l.newestRun()}
	if err == nil {
		mark.holes, err = l.holesMark()
	}
	if err == nil && mark.run != 0 {
		mark.segment, err = l.segmentOf(mark.run, nil)
	}
	return mark, err
}

// holesMark changes when a hole is made or filled, also in part. Such a rebuild can reorder the log.
func (l *Live) holesMark() (uint64, error) {
	if !l.rd.m.holes {
		return 0, nil
	}
	holes, err := Holes(l.rd.r, l.rd.space, l.rd.session)
	return holes.Sum() + restrict(l.rd.m.vector, dotsOf(holes)).Sum(), err
}

// Behind returns how many ops were applied since a mark.
func (l *Live) Behind(mark LiveMark) int64 { return int64(l.rd.m.slots) - int64(mark.slots) }

// Passed reports whether the log of the session has the op of a mark at the same place.
func (l *Live) Passed(mark LiveMark) (bool, error) {
	if mark.slots > l.rd.m.slots {
		return false, nil
	}
	if holes, err := l.holesMark(); holes != mark.holes || err != nil {
		return false, err
	}
	e, err := entryAt(l.rd.r, l.rd.space, l.rd.session, mark.slots)
	return err == nil && e.dot == mark.last, err
}

// Since returns the messages that were added, edited or redacted since a mark, as they are now, and the new mark. If ok
// is false, messages may have moved, as when a concurrent branch arrives, and the caller must begin again with [Live.All].
func (l *Live) Since(mark LiveMark) (changed []LiveMessage, next LiveMark, ok bool, err error) {
	rd := &l.rd
	if mark.order != rd.m.order() || mark.run != l.newestRun() {
		return nil, mark, false, nil
	}
	if passed, err := l.Passed(mark); !passed {
		return nil, mark, false, err
	}
	for next = mark; next.slots < rd.m.slots; {
		next.slots++
		e, err := entryAt(rd.r, rd.space, rd.session, next.slots)
		if err != nil || e.again {
			return nil, mark, false, err
		}
		next.last = e.dot
		slot := next.slots
		if !e.message {
			slot, err = l.changedBy(e.dot)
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
	op, _, err := outlineAt(l.rd.r, l.rd.space, dot)
	edit, _ := op.Body.(Edit)
	redact, _ := op.Body.(Redact)
	id := cmp.Or(edit.Message, redact.Message)
	if err != nil || id == "" {
		return 0, err
	}
	at, _, err := locate(l.rd.r, l.rd.space, l.rd.session, l.rd.m, id)
	return at.slot, err
}

// at reads the message at a slot. A mark, which may be nil, saves reading all runs.
func (l *Live) at(slot uint64, mark *LiveMark) (LiveMessage, error) {
	rd := &l.rd
	e, err := entryAt(rd.r, rd.space, rd.session, slot)
	if err != nil {
		return LiveMessage{}, err
	}
	op, _, err := outlineAt(rd.r, rd.space, e.shown)
	if err != nil {
		return LiveMessage{}, err
	}
	shown := messageAt(&op, "")
	if e.edited {
		done, err := editsAt(rd.r, rd.space, rd.session, shown.ID)
		if err != nil {
			return LiveMessage{}, err
		}
		done.onto(&shown)
	}
	caller, err := rd.standsWith(&e)
	if err != nil {
		return LiveMessage{}, err
	}
	place, err := l.placeOf(cmp.Or(caller, slot), mark)
	if put, _ := op.Body.(Put); caller != 0 { // as in reading.results
		place = appendRank(binary.BigEndian.AppendUint32(place, put.CallIndex), op.Stamp, op.Dot)
	}
	return LiveMessage{ID: shown.ID, At: shown.At, Redacted: shown.Redacted, Metadata: shown.Metadata, Place: string(place)}, err
}

// placeOf returns the place of a message that does not stand with another one.
func (l *Live) placeOf(slot uint64, mark *LiveMark) ([]byte, error) {
	if l.rd.m.order() == Chat {
		at, err := l.rd.spotOf(slot)
		if err != nil {
			return nil, err
		}
		return []byte(at.chat[len(Prefix(l.rd.space, l.rd.session)):]), nil
	}
	segment, err := l.segmentOf(slot, mark)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, uint32(segment)), slot), err
}

// newestRun returns the first slot of the newest run, or 0 if runs do not decide the order.
func (l *Live) newestRun() uint64 {
	runs := l.rd.m.line.Runs
	if len(runs) == 0 || l.rd.m.order() == Chat {
		return 0
	}
	return runs[len(runs)-1].From
}

// segmentOf returns the place in the order of the run that a slot lies in.
func (l *Live) segmentOf(slot uint64, mark *LiveMark) (int, error) {
	if mark != nil && slot >= mark.run {
		return mark.segment, nil
	}
	if l.segments == nil {
		if err := l.rd.loadLine(); err != nil {
			return 0, err
		}
		l.runs, l.segments = l.rd.m.line.Runs, map[uint64]int{}
		for i, s := range l.rd.m.line.Segments() {
			l.segments[s.From] = i
		}
	}
	i, _ := slices.BinarySearchFunc(l.runs, slot, func(r conflict.Run, slot uint64) int { return cmp.Compare(r.To, slot) })
	if i == len(l.runs) {
		return 0, &CorruptError{Key: metaKey(l.rd.space, l.rd.session), Err: conflict.ErrNotInTimeline, Hint: repairHint}
	}
	return l.segments[l.runs[i].From], nil
}
