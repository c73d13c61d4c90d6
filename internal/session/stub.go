package session

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// Stub stands for a run of messages that an edge has left at the core. It replaces their log entries and the records of
// their ids, keys and tool calls, and their ops lie in gaps. Of each message it has the slot, the rank and a hash of the
// id. That is enough to reply to the message, to edit or redact it, and to refuse its id, all without the core. Whoever
// needs more gets a [CorruptError] that wraps [ErrHistoryAway].
//
// Invariants, which [retention.Stubs] establishes:
//   - One origin wrote the messages, in the order of their ranks. Each replies to the one before it, or none has a parent.
//   - A later message of that origin is in no stub. So a feed never ends in a gap, and the session's head is exact.
//   - A tool call and its results are in the same stub. So are all ops under a key, if the first one is.
//
// A clearing removes the messages of a stub without the core. The stub then stays, to give their ops slots if they are fetched.
type Stub struct {
	Origin vclock.Origin
	Rows   []StubRow
	Names  []byte // a hash of each row's id; then hashes for the keys that no id is made of, see [KeyHash]

	Removed bool // a clearing has taken the messages. This is stored, and not sent

	// These are sent, and not stored.
	Session   string
	After     vclock.Seq // of the message before the first row
	Roots     bool       // the messages have no parents, as after an import that names none
	Key       string     // of a batch that began before the stub
	Continued int        // how many of the first rows belong to that batch

	Applied int // rows that [merge.ApplyStubBefore] has applied
}

// StubRow is what a stub keeps of one message.
type StubRow struct {
	Seq   vclock.Seq
	Slot  uint64
	Stamp clocksync.Stamp
}

const (
	MaxStubRows   = 128
	NameHashBytes = 8 // of a hash: two names in a session of a million messages collide with a chance of 3e-8
)

// ErrStubMisfit says that a delivered stub cannot be applied to the session as this node has it. The node needs the ops.
var ErrStubMisfit = errors.New("session: the stub does not fit the session")

// NameHash hashes a message id for [Stub.Names].
func NameHash(id string) []byte {
	sum := sha256.Sum256([]byte(id))
	return sum[:NameHashBytes]
}

// KeyHash is the hash of the id that the first message under a key gets by default, so most keys take no room.
func KeyHash(session, key string) []byte { return NameHash(KeyedID(session, key, 0)) }

// indexOfName returns the position of a hash among names, or -1.
func indexOfName(names, hash []byte) int {
	want := binary.LittleEndian.Uint64(hash)
	for i := 0; i+NameHashBytes <= len(names); i += NameHashBytes {
		if binary.LittleEndian.Uint64(names[i:]) == want {
			return i / NameHashBytes
		}
	}
	return -1
}

func StubKey(space, session string, first uint64) []byte {
	return binary.BigEndian.AppendUint64(NamedKey(space, session, RecStub, ""), first)
}

func (s *Stub) Dot(row int) vclock.Dot { return vclock.Dot{Origin: s.Origin, Seq: s.Rows[row].Seq} }

// Dots lists the ops of the messages.
func (s *Stub) Dots() []vclock.Dot {
	dots := make([]vclock.Dot, len(s.Rows))
	for i := range dots {
		dots[i] = s.Dot(i)
	}
	return dots
}

// appendRecord encodes what is stored of a stub.
func (s *Stub) appendRecord(b []byte) []byte {
	b = binary.AppendUvarint(PackText(PackText(b, s.Names), s.Origin), uint64(len(s.Rows)))
	var last StubRow
	for _, row := range s.Rows {
		step := row.Stamp
		step.Wall -= last.Stamp.Wall
		b = PackStamp(binary.AppendUvarint(binary.AppendUvarint(b, uint64(row.Seq-last.Seq)), row.Slot-last.Slot), step)
		last = row
	}
	return b
}

func (p *Unpacker) stub() *Stub {
	s := &Stub{Names: p.Bytes(), Origin: vclock.Origin(p.Bytes())}
	n := p.Count()
	if n == 0 || n > MaxStubRows || len(s.Names) < n*NameHashBytes || len(s.Names)%NameHashBytes != 0 {
		p.Fail()
		return s
	}
	s.Rows = make([]StubRow, n)
	var last StubRow
	for i := range s.Rows {
		row := StubRow{Seq: last.Seq + vclock.Seq(p.Uint()), Slot: last.Slot + p.Uint(), Stamp: p.stamp()}
		if row.Stamp.Wall += last.Stamp.Wall; row.Seq <= last.Seq || row.Slot <= last.Slot || row.Stamp.Wall > clocksync.MaxWall {
			p.Fail()
		}
		s.Rows[i], last = row, row
	}
	return s
}

// AppendBinary encodes the stub for a delivery; protocol/wire.proto has the layout.
func (s *Stub) AppendBinary(b []byte) []byte {
	b = binary.AppendUvarint(PackText(s.appendRecord(b), s.Session), uint64(s.After))
	b = binary.AppendUvarint(b, BoolNumber(s.Roots))
	return binary.AppendUvarint(PackText(b, s.Key), uint64(s.Continued))
}

// DecodeStub reads what [Stub.AppendBinary] wrote, or returns [ErrMalformed]. The stub shares memory with b.
func DecodeStub(b []byte) (*Stub, error) {
	p := Unpacker{Rest: b}
	s := p.stub()
	s.Session, s.After, s.Roots, s.Key = p.Text(), vclock.Seq(p.Uint()), p.Uint() == 1, p.Text()
	continued := p.Uint()
	if p.End(nil) != nil || !ValidName(s.Session) || s.After == 0 || s.After >= s.Rows[0].Seq || continued > uint64(len(s.Rows)) {
		return nil, fmt.Errorf("stub: %w", ErrMalformed)
	}
	s.Continued = int(continued)
	return s, nil
}

// ParseStub decodes a stored stub. [DecodeStub] decodes a delivered one.
func ParseStub(e Entry) (*Stub, error) {
	p := Unpacker{Rest: e.Value}
	s := p.stub()
	s.Removed = len(p.Rest) > 0 && p.Byte() == 1
	if err := p.End(e.Key); err != nil {
		return nil, err
	}
	return s, nil
}

// StubAt returns the stub and the row of a slot. The stub is nil if the slot is in none.
func StubAt(r Reader, space, session string, slot uint64) (s *Stub, row int, _ error) {
	for e, err := range r.Scan(NamedKey(space, session, RecStub, ""), StubKey(space, session, slot), true) {
		if err == nil {
			s, err = ParseStub(e)
		}
		if err != nil {
			return nil, 0, err
		}
		if row, ok := slices.BinarySearchFunc(s.Rows, slot, func(r StubRow, slot uint64) int { return cmp.Compare(r.Slot, slot) }); ok {
			return s, row, nil
		}
		break
	}
	return nil, 0, nil
}

// stubNamed returns the stub that has a hash, and the position of the hash. The stub is nil if there is none.
func stubNamed(r Reader, space, session string, hash []byte) (*Stub, int, error) {
	for e, err := range r.Scan(NamedKey(space, session, RecStub, ""), nil, false) {
		if err != nil {
			return nil, 0, err
		}
		p := Unpacker{Rest: e.Value}
		if at := indexOfName(p.Bytes(), hash); at >= 0 || p.Err != nil {
			s, err := ParseStub(e)
			return s, at, err
		}
	}
	return nil, 0, nil
}

// lack is the error for a reader who needs more than the stub has. It names the first op that is still to be fetched. If
// there is none, the repair of a damaged gap has brought the ops, or the core has lost them. The session then has to be rebuilt.
func (s *Stub) lack(r Reader, space, session string) error {
	if err := NotInGaps(r, space, s.Dots()); err != nil {
		return err
	}
	for i := range s.Rows {
		if _, _, err := OutlineAt(r, space, s.Dot(i)); err != nil {
			return err
		}
	}
	return MissingError(LogKey(space, session, s.Rows[0].Slot))
}

// Entry returns the log entry of a row, without data on edits and tool calls.
func (s *Stub) Entry(row int) LogEntry {
	return LogEntry{Message: !s.Removed, Dot: s.Dot(row), Shown: s.Dot(row)}
}

// entryInStub is [LogEntryAt] for a slot without a record. Only the entry of a removed message is known without its op.
func entryInStub(r Reader, space, session string, slot uint64) (LogEntry, error) {
	s, row, err := StubAt(r, space, session, slot)
	switch {
	case s == nil:
		return LogEntry{}, cmp.Or(err, MissingError(LogKey(space, session, slot)))
	case s.Removed:
		return s.Entry(row), nil
	}
	return LogEntry{}, s.lack(r, space, session)
}

// EntryOrRow is [LogEntryAt] that also accepts a slot in a stub. It then returns the row, and an entry without data on edits and tool calls.
func EntryOrRow(r Reader, space, session string, slot uint64) (LogEntry, *StubRow, error) {
	key := LogKey(space, session, slot)
	b, err := r.Get(key)
	if err != nil {
		return LogEntry{}, nil, fmt.Errorf("read slot %d of session %s: %w", slot, session, err)
	}
	if b != nil {
		e, err := DecodeLogEntry(key, b)
		return e, nil, err
	}
	s, row, err := StubAt(r, space, session, slot)
	if s == nil {
		return LogEntry{}, nil, cmp.Or(err, MissingError(key))
	}
	return s.Entry(row), &s.Rows[row], nil
}

// locate returns the location of the message in a row; ok is false if the message is removed.
func (s *Stub) locate(row int) (at Location, ok bool) {
	if s.Removed {
		return Location{}, false
	}
	return Location{Slot: s.Rows[row].Slot, Puts: []vclock.Dot{s.Dot(row)}, Row: &s.Rows[row]}, true
}

// RankAt returns the rank of a put, which has a row if it is in a stub.
func RankAt(r Reader, space string, dot vclock.Dot, row *StubRow) (conflict.Rank, error) {
	if row != nil {
		return conflict.Rank{Stamp: row.Stamp, Dot: dot}, nil
	}
	op, _, err := OutlineAt(r, space, dot)
	return RankOf(&op), err
}

// Put stores the stub, and the head of its session.
func (s *Stub) Put(tx Tx, space, session string, m *Head) error {
	m.HasStubs = true
	if err := s.Store(tx, space, session); err != nil {
		return err
	}
	return PutHead(tx, space, session, m)
}

// Store writes the record of the stub.
func (s *Stub) Store(tx Tx, space, session string) error {
	b := s.appendRecord(nil)
	if s.Removed {
		b = append(b, 1)
	}
	if err := tx.Put(StubKey(space, session, s.Rows[0].Slot), b); err != nil {
		return fmt.Errorf("store stub of session %s: %w", session, err)
	}
	return nil
}

// HasLiveStubs reports whether some of the session's messages are in stubs. The first clearing takes all of those messages,
// or waits until they are fetched, as a compaction does. An op that arrives emptied before its removal changes nothing here.
func (m *Head) HasLiveStubs() bool { return m.HasStubs && !m.WasCleared() }

// TakesStubs reports whether a session can get stubs. The chat order and removals need a record for each message.
func (m *Head) TakesStubs() bool {
	return m != nil && m.Opened() && !m.Gone() && !m.HasHoles && !m.HasRemovals() && m.Order() == Turns
}
