package session

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// LogEntry is what the session's log holds at a slot: which op arrived there, and
// for a message how it is shown.
type LogEntry struct {
	Message bool   // the slot holds a message
	Again   bool   // another put of a message that is in an earlier slot
	Edited  bool   // message: there is a record of edits
	Root    bool   // message: stands at the root, or below Under, whatever parent its put names
	Under   string // with Root: id of the parent that a removal gave it
	Place   uint64 // message: its position, from 1, in the order that removals gave; 0 none
	Called  bool   // message: results were tied to its calls
	Caller  uint64 // message: slot of the message whose call it closes; 0 none
	Dot     vclock.Dot
	Shown   vclock.Dot // message: the put that is shown; equals Dot unless it was put again
}

const (
	entryMessage = 1 << 0
	entryAgain   = 1 << 1
	entryEdited  = 1 << 2
	entryRoot    = 1 << 3
	entryOther   = 1 << 4 // Shown differs from Dot
	entryCalled  = 1 << 5
	entryResult  = 1 << 6 // there is a caller
	entryPlaced  = 1 << 7 // Under and Place follow
)

func (e *LogEntry) Append(b []byte) []byte {
	var flags byte
	set := func(bit byte, on bool) {
		if on {
			flags |= bit
		}
	}
	set(entryMessage, e.Message)
	set(entryAgain, e.Again)
	set(entryEdited, e.Edited)
	set(entryRoot, e.Root)
	set(entryOther, e.Shown != e.Dot)
	set(entryCalled, e.Called)
	set(entryResult, e.Caller != 0)
	set(entryPlaced, e.Under != "" || e.Place != 0)
	b = PackDot(append(b, flags), e.Dot)
	if e.Shown != e.Dot {
		b = PackDot(b, e.Shown)
	}
	if e.Caller != 0 {
		b = binary.AppendUvarint(b, e.Caller)
	}
	if flags&entryPlaced != 0 {
		b = binary.AppendUvarint(PackText(b, e.Under), e.Place)
	}
	return b
}

func DecodeLogEntry(key, b []byte) (LogEntry, error) {
	p := Unpacker{Rest: b}
	flags := p.Byte()
	e := LogEntry{
		Message: flags&entryMessage != 0, Again: flags&entryAgain != 0,
		Edited: flags&entryEdited != 0, Root: flags&entryRoot != 0, Called: flags&entryCalled != 0, Dot: p.Dot(),
	}
	if e.Shown = e.Dot; flags&entryOther != 0 {
		e.Shown = p.Dot()
	}
	if flags&entryResult != 0 {
		e.Caller = p.Uint()
	}
	if flags&entryPlaced != 0 {
		e.Under, e.Place = p.Text(), p.Uint()
	}
	return e, p.End(key)
}

// UneditedMessageKey returns the [OpKey] of a message, given its log entry. It returns nil if the message was edited or
// redacted, and for any other record.
func UneditedMessageKey(key string, value []byte) []byte {
	owner, _, kind := OwnerOfKey(key)
	if kind != RecLog {
		return nil
	}
	e, err := DecodeLogEntry(nil, value)
	if err != nil || !e.Message || e.Edited {
		return nil
	}
	space, _, _ := strings.Cut(owner, "\x00")
	return OpKey(space, e.Shown.Origin, e.Shown.Seq)
}

// Parent returns the id of the parent under which a message is shown.
func (e *LogEntry) Parent(shown *Put) string {
	if e.Root {
		return e.Under
	}
	return shown.Parent
}

// Stamp returns the stamp by which a message is sorted. One that a removal has placed precedes all others.
func (e *LogEntry) Stamp(shown *Op) clocksync.Stamp {
	if e.Place != 0 {
		return clocksync.Stamp{Wall: e.Place}
	}
	return shown.Stamp
}

// ChatKey returns the key of a message in the order of a chat.
func (e *LogEntry) ChatKey(shown *Op) []byte {
	return ChatKey(shown.Space, shown.Session, e.Stamp(shown), shown.Dot)
}

func LogEntryAt(r Reader, space, session string, slot uint64) (LogEntry, error) {
	key := LogKey(space, session, slot)
	b, err := r.Get(key)
	switch {
	case err != nil:
		return LogEntry{}, fmt.Errorf("read slot %d of session %s: %w", slot, session, err)
	case b == nil:
		return entryInStub(r, space, session, slot)
	}
	return DecodeLogEntry(key, b)
}

// Location is the slot of a message and the ops that put it.
type Location struct {
	Slot uint64
	Puts []vclock.Dot // the one that is shown comes first
	Row  *StubRow     // set if the message is in a stub
}

// LocateMessage finds a message by its id; ok is false if no applied op put it.
func LocateMessage(r Reader, space, session string, m *Head, id string) (at Location, ok bool, err error) {
	return LocateOther(r, space, session, m, id, vclock.Dot{})
}

// LocateOther is [LocateMessage] while one op is being applied, whose record is not there yet.
func LocateOther(r Reader, space, session string, m *Head, id string, applied vclock.Dot) (at Location, ok bool, err error) {
	if !m.Unnamed {
		key := NamedKey(space, session, RecMessage, id)
		b, err := r.Get(key)
		if err != nil {
			return Location{}, false, fmt.Errorf("look up message %s: %w", id, err)
		}
		if b != nil {
			at, err = locateNamed(r, space, session, id, key, b)
			return at, err == nil, err
		}
	}
	dot, own := OwnDot(id)
	if m.HasStubs && (!own || dot != applied) {
		s, row, err := stubNamed(r, space, session, NameHash(id))
		if err != nil {
			return Location{}, false, err
		}
		if s != nil && row < len(s.Rows) {
			at, ok = s.locate(row)
			return at, ok, nil
		}
	}
	if !own || dot == applied || !m.Vector.Covers(dot) {
		return Location{}, false, nil
	}
	op, rec, err := CoveredOp(r, space, session, dot)
	if err != nil {
		return Location{}, false, err
	}
	if op.Session != session || MessageID(&op) != id {
		return Location{}, false, nil
	}
	if rec.Slot == 0 { // the op was restored without its local slot
		return Location{}, false, fmt.Errorf("place of message %s: %w", id, MissingError(HeadKey(space, session)))
	}
	if m.HasRemovals() {
		if e, err := LogEntryAt(r, space, session, rec.Slot); !e.Message {
			return Location{}, false, err
		}
	}
	return Location{Slot: rec.Slot, Puts: []vclock.Dot{dot}}, true, nil
}

// locateNamed decodes a RecMessage record: the slot, the put that is shown, and a flag for several puts. With the flag, the RecPuts
// record lists all puts.
func locateNamed(r Reader, space, session, id string, key, b []byte) (Location, error) {
	p := Unpacker{Rest: b}
	at := Location{Slot: p.Uint(), Puts: []vclock.Dot{p.Dot()}}
	contested := p.Byte() == 1
	if err := p.End(key); err != nil || !contested {
		return at, err
	}
	key = NamedKey(space, session, RecPuts, id)
	b, err := r.Get(key)
	switch {
	case err != nil:
		return Location{}, fmt.Errorf("look up puts of message %s: %w", id, err)
	case b == nil:
		return Location{}, MissingError(key)
	}
	at.Puts, err = DecodeDots(key, b)
	return at, err
}

// DecodeDots decodes a RecPuts record.
func DecodeDots(key, b []byte) ([]vclock.Dot, error) {
	p := Unpacker{Rest: b}
	var dots []vclock.Dot
	for range p.Count() {
		dots = append(dots, p.Dot())
	}
	if p.Err == nil && len(dots) == 0 {
		p.Fail()
	}
	return dots, p.End(key)
}

// DotsDecoder is [DecodeDots] as a [RecordDecoder].
func DotsDecoder(b []byte) ([]vclock.Dot, []byte, error) {
	dots, err := DecodeDots(nil, b)
	return dots, nil, err
}

// Successor finds the message slot after a slot, for conflict.Timeline.
func Successor(r Reader, space, session string, m *Head) conflict.Successor {
	return func(after uint64) (uint64, conflict.Rank, error) {
		for slot := after + 1; slot <= m.Slots; slot++ {
			if slot == m.Tail.Slot {
				return slot, m.Line.Tip, nil
			}
			e, row, err := EntryOrRow(r, space, session, slot)
			if err != nil {
				return 0, conflict.Rank{}, err
			}
			if !e.Message {
				continue
			}
			rank, err := RankAt(r, space, e.Shown, row)
			return slot, rank, err
		}
		return 0, conflict.Rank{}, fmt.Errorf("after slot %d of session %s: %w", after, session, conflict.ErrNotInTimeline)
	}
}

// HasMessage reports whether the session has a message of that id here, or had one before a compaction. A
// session that is not here yet has none; one that was erased or has expired is
// refused.
func HasMessage(r Reader, space, session, id string) (bool, error) {
	m, err := ShownHead(r, space, session)
	switch {
	case errors.Is(err, ErrNoSession):
		return false, nil
	case err != nil:
		return false, err
	}
	if _, ok, err := LocateMessage(r, space, session, m, id); ok || err != nil {
		return ok, err
	}
	return (&Source{Reader: r, Space: space, Session: session, Head: m}).Compacted(id)
}

// IDAt returns the id of the message at a slot.
func IDAt(r Reader, space, session string, slot uint64) (string, error) {
	e, err := LogEntryAt(r, space, session, slot)
	if err != nil {
		return "", err
	}
	op, _, err := OutlineAt(r, space, e.Shown)
	if err != nil {
		return "", err
	}
	return MessageID(&op), nil
}

// SlotOf finds the slot of an applied op in its session's log; 0 if the log
// does not hold it. It reads the log from its end: for repair, not for views.
func SlotOf(r Reader, space, session string, dot vclock.Dot) (uint64, error) {
	m, err := HeadAt(r, space, session)
	if err != nil || m == nil {
		return 0, err
	}
	for slot := m.Slots; slot > m.Purged; slot-- {
		e, _, err := EntryOrRow(r, space, session, slot)
		if err != nil {
			return 0, err
		}
		if e.Dot == dot {
			return slot, nil
		}
	}
	return 0, nil
}
