package session

import (
	"bytes"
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
// needs more gets a [CorruptError] around [ErrHistoryAway].
//
// Invariants, which [Stubs] establishes:
//   - One origin wrote the messages, in the order of their ranks. Each replies to the one before it, or none has a parent.
//   - A later message of that origin is in no stub. So a feed never ends in a gap, and the session's head is exact.
//   - A tool call and its results are in the same stub. So are all ops under a key, if the first one is.
type Stub struct {
	origin vclock.Origin
	rows   []stubRow
	names  []byte // a hash of each row's id; then hashes for the keys that no id is made of, see keyHash

	// These are sent, and not stored.
	session   string
	after     vclock.Seq // of the message before the first row
	roots     bool       // the messages have no parents, as after an import that names none
	key       string     // of a batch that began before the stub
	continued int        // how many of the first rows belong to that batch

	applied int // rows that [Stub.ApplyBefore] has applied
}

type stubRow struct {
	seq   vclock.Seq
	slot  uint64
	stamp clocksync.Stamp
}

const (
	maxStubRows   = 128
	nameHashBytes = 8 // of a hash: two names in a session of a million messages collide with a chance of 3e-8
)

// ErrStubMisfit says that a delivered stub cannot be applied to the session as this node has it. The node needs the ops.
var ErrStubMisfit = errors.New("session: the stub does not fit the session")

func nameHash(id string) []byte {
	sum := sha256.Sum256([]byte(id))
	return sum[:nameHashBytes]
}

// keyHash is the hash of the id that the first message under a key gets by default, so most keys take no room.
func keyHash(session, key string) []byte { return nameHash(keyedID(session, key, 0)) }

// indexOfName returns the position of a hash among names, or -1.
func indexOfName(names, hash []byte) int {
	want := binary.LittleEndian.Uint64(hash)
	for i := 0; i+nameHashBytes <= len(names); i += nameHashBytes {
		if binary.LittleEndian.Uint64(names[i:]) == want {
			return i / nameHashBytes
		}
	}
	return -1
}

func stubKey(space, session string, first uint64) []byte {
	return binary.BigEndian.AppendUint64(namedKey(space, session, recStub, ""), first)
}

func (s *Stub) dot(row int) vclock.Dot { return vclock.Dot{Origin: s.origin, Seq: s.rows[row].seq} }

// Session is the session of the messages.
func (s *Stub) Session() string { return s.session }

// Dots lists the ops of the messages.
func (s *Stub) Dots() []vclock.Dot {
	dots := make([]vclock.Dot, len(s.rows))
	for i := range dots {
		dots[i] = s.dot(i)
	}
	return dots
}

// appendRecord encodes what is stored of a stub.
func (s *Stub) appendRecord(b []byte) []byte {
	b = binary.AppendUvarint(packText(packText(b, s.names), s.origin), uint64(len(s.rows)))
	var last stubRow
	for _, row := range s.rows {
		step := row.stamp
		step.Wall -= last.stamp.Wall
		b = packStamp(binary.AppendUvarint(binary.AppendUvarint(b, uint64(row.seq-last.seq)), row.slot-last.slot), step)
		last = row
	}
	return b
}

func (p *packed) stub() *Stub {
	s := &Stub{names: p.bytes(), origin: vclock.Origin(p.bytes())}
	n := p.count()
	if n == 0 || n > maxStubRows || len(s.names) < n*nameHashBytes || len(s.names)%nameHashBytes != 0 {
		p.fail()
		return s
	}
	s.rows = make([]stubRow, n)
	var last stubRow
	for i := range s.rows {
		row := stubRow{seq: last.seq + vclock.Seq(p.uint()), slot: last.slot + p.uint(), stamp: p.stamp()}
		if row.stamp.Wall += last.stamp.Wall; row.seq <= last.seq || row.slot <= last.slot || row.stamp.Wall > clocksync.MaxWall {
			p.fail()
		}
		s.rows[i], last = row, row
	}
	return s
}

// AppendBinary encodes the stub for a delivery; protocol/wire.proto has the layout.
func (s *Stub) AppendBinary(b []byte) []byte {
	b = binary.AppendUvarint(packText(s.appendRecord(b), s.session), uint64(s.after))
	b = binary.AppendUvarint(b, boolNumber(s.roots))
	return binary.AppendUvarint(packText(b, s.key), uint64(s.continued))
}

// DecodeStub reads what [Stub.AppendBinary] wrote, or returns [ErrMalformed]. The stub shares memory with b.
func DecodeStub(b []byte) (*Stub, error) {
	p := packed{rest: b}
	s := p.stub()
	s.session, s.after, s.roots, s.key = p.text(), vclock.Seq(p.uint()), p.uint() == 1, p.text()
	continued := p.uint()
	if p.end(nil) != nil || !ValidName(s.session) || s.after == 0 || s.after >= s.rows[0].seq || continued > uint64(len(s.rows)) {
		return nil, fmt.Errorf("stub: %w", ErrMalformed)
	}
	s.continued = int(continued)
	return s, nil
}

func parseStub(e Entry) (*Stub, error) {
	p := packed{rest: e.Value}
	s := p.stub()
	if err := p.end(e.Key); err != nil {
		return nil, err
	}
	return s, nil
}

// stubAt returns the stub and the row of a slot. The stub is nil if the slot is in none.
func stubAt(r Reader, space, session string, slot uint64) (s *Stub, row int, _ error) {
	for e, err := range r.Scan(namedKey(space, session, recStub, ""), stubKey(space, session, slot), true) {
		if err == nil {
			s, err = parseStub(e)
		}
		if err != nil {
			return nil, 0, err
		}
		if row, ok := slices.BinarySearchFunc(s.rows, slot, func(r stubRow, slot uint64) int { return cmp.Compare(r.slot, slot) }); ok {
			return s, row, nil
		}
		break
	}
	return nil, 0, nil
}

// stubNamed returns the stub that has a hash, and the position of the hash. The stub is nil if there is none.
func stubNamed(r Reader, space, session string, hash []byte) (*Stub, int, error) {
	for e, err := range r.Scan(namedKey(space, session, recStub, ""), nil, false) {
		if err != nil {
			return nil, 0, err
		}
		p := packed{rest: e.Value}
		if at := indexOfName(p.bytes(), hash); at >= 0 || p.err != nil {
			s, err := parseStub(e)
			return s, at, err
		}
	}
	return nil, 0, nil
}

// stubsOf lists the stubs of a session. With an error it returns those before the damaged one.
func stubsOf(r Reader, space, session string) (list []*Stub, _ error) {
	for e, err := range r.Scan(namedKey(space, session, recStub, ""), nil, false) {
		var s *Stub
		if err == nil {
			s, err = parseStub(Entry{e.Key, bytes.Clone(e.Value)})
		}
		if err != nil {
			return list, err
		}
		list = append(list, s)
	}
	return list, nil
}

// unlessDamage drops an error about a damaged record.
func unlessDamage(err error) error {
	if errors.Is(err, ErrCorrupt) {
		return nil
	}
	return err
}

// lack is the error for a reader who needs more than the stub has. It names the first op that is still to be fetched. If
// there is none, the repair of a damaged gap has brought the ops, and the session has to be rebuilt.
func (s *Stub) lack(r Reader, space, session string) error {
	if err := notInGaps(r, space, s.Dots()); err != nil {
		return err
	}
	for i := range s.rows {
		_, rec, err := outlineAt(r, space, s.dot(i))
		if err != nil {
			return err
		}
		if rec.Fold != nil { // the core has forgotten the session, and the erasure is on its way
			return away(space, s.dot(i))
		}
	}
	return missing(logKey(space, session, s.rows[0].slot))
}

// noEntry is the error for a slot without a log entry.
func noEntry(r Reader, space, session string, slot uint64) error {
	s, _, err := stubAt(r, space, session, slot)
	if s != nil {
		return s.lack(r, space, session)
	}
	return cmp.Or(err, missing(logKey(space, session, slot)))
}

// entryOrRow is entryAt for callers that can do with what a stub has. For a slot in a stub it returns the row, and an
// entry that tells nothing of edits and tool calls.
func entryOrRow(r Reader, space, session string, slot uint64) (entry, *stubRow, error) {
	key := logKey(space, session, slot)
	b, err := r.Get(key)
	if err != nil {
		return entry{}, nil, fmt.Errorf("read slot %d of session %s: %w", slot, session, err)
	}
	if b != nil {
		e, err := decodeEntry(key, b)
		return e, nil, err
	}
	s, row, err := stubAt(r, space, session, slot)
	if s == nil {
		return entry{}, nil, cmp.Or(err, missing(key))
	}
	return entry{message: true, dot: s.dot(row), shown: s.dot(row)}, &s.rows[row], nil
}

// locateInStubs finds a message that is in a stub.
func locateInStubs(r Reader, space, session, id string) (at located, ok bool, err error) {
	s, row, err := stubNamed(r, space, session, nameHash(id))
	if s == nil || row >= len(s.rows) {
		return located{}, false, err
	}
	return located{slot: s.rows[row].slot, puts: []vclock.Dot{s.dot(row)}, row: &s.rows[row]}, true, nil
}

// rankAt returns the rank of a put, which has a row if it is in a stub.
func rankAt(r Reader, space string, dot vclock.Dot, row *stubRow) (conflict.Rank, error) {
	if row != nil {
		return conflict.Rank{Stamp: row.stamp, Dot: dot}, nil
	}
	op, _, err := outlineAt(r, space, dot)
	return rankOf(&op), err
}

// commandsAt is the function of that name for a key that may be in a stub. m may be nil.
func (m *meta) commandsAt(r Reader, space, session, key string) ([]command, error) {
	known, err := commandsAt(r, space, session, key)
	if len(known) > 0 || err != nil || m == nil || !m.stubs {
		return known, err
	}
	s, _, err := stubNamed(r, space, session, keyHash(session, key))
	if s != nil {
		return nil, s.lack(r, space, session)
	}
	return nil, err
}

// ApplyBefore applies the messages of a delivered stub whose numbers are below seq, and reports whether all are applied
// now. The caller has applied the earlier ops of the feed. It stores the gaps and applies the message that follows the
// stub in the same transaction, which it must not keep after an error such as [ErrStubMisfit].
func (s *Stub) ApplyBefore(tx Tx, space string, seq vclock.Seq) (done bool, err error) {
	if s.rows[s.applied].seq >= seq {
		return false, nil
	}
	m, err := metaAt(tx, space, s.session)
	if err == nil {
		err = s.fits(tx, space, m)
	}
	if err == nil && s.applied == 0 {
		err = s.takeNames(tx, space, m)
	}
	if err != nil {
		return false, err
	}
	a := applier{tx: tx, m: m, op: &Op{Space: space, Session: s.session}}
	for ; s.applied < len(s.rows) && s.rows[s.applied].seq < seq; s.applied++ {
		row, rank := &s.rows[s.applied], conflict.Rank{Stamp: s.rows[s.applied].stamp, Dot: s.dot(s.applied)}
		if m.line.Tip.Compare(rank) >= 0 {
			return false, ErrStubMisfit
		}
		m.slots++
		m.cover(rank.Dot)
		row.slot, a.slot = m.slots, m.slots
		parent := m.tail.slot
		if s.roots {
			parent = 0
		}
		if err := a.addToLine(parent, rank); err != nil {
			return false, err
		}
		m.messages++
		m.tail, s.after = tail{slot: row.slot}, row.seq
	}
	if err := putRuns(tx, space, s.session, m); err != nil {
		return false, err
	}
	part := Stub{origin: s.origin, rows: s.rows[:s.applied], names: s.names}
	return s.applied == len(s.rows), part.put(tx, space, s.session, m)
}

// put stores the stub, and the head of its session.
func (s *Stub) put(tx Tx, space, session string, m *meta) error {
	m.stubs = true
	if err := tx.Put(stubKey(space, session, s.rows[0].slot), s.appendRecord(nil)); err != nil {
		return fmt.Errorf("store stub of session %s: %w", session, err)
	}
	return putMeta(tx, space, session, m)
}

// fits checks that the next row follows the session's latest message, and that no op of the session waits.
func (s *Stub) fits(r Reader, space string, m *meta) error {
	if !m.takesStubs() || m.line.Tip.Dot != (vclock.Dot{Origin: s.origin, Seq: s.after}) || m.vector.Covers(s.dot(s.applied)) {
		return ErrStubMisfit
	}
	for _, err := range r.Scan(WaitPrefix(space, s.session), nil, false) {
		return cmp.Or(err, ErrStubMisfit)
	}
	return nil
}

// takesStubs reports whether a session can get stubs. The chat order needs a record for each message.
func (m *meta) takesStubs() bool {
	return m != nil && m.opened() && !m.gone() && !m.holes && m.order() == Turns
}

// takeNames checks that no other origin has used an id or a key of the stub, and counts the rows that continue a batch.
func (s *Stub) takeNames(tx Tx, space string, m *meta) error {
	if m.vector.Len() > 1 { // this node may have ops that the core node lacks
		if err := s.namesFree(tx, space); err != nil {
			return err
		}
	}
	if s.continued == 0 {
		return nil
	}
	known, err := commandsAt(tx, space, s.session, s.key)
	if err != nil || len(known) != 1 || known[0].dotAt(known[0].count) != s.dot(0) {
		return cmp.Or(err, ErrStubMisfit)
	}
	known[0].count += uint64(s.continued)
	return putCommands(tx, space, s.session, s.key, known)
}

func (s *Stub) namesFree(r Reader, space string) error {
	ours := map[string]bool{}
	for hash := range slices.Chunk(s.names, nameHashBytes) {
		ours[string(hash)] = true
	}
	for _, kind := range []byte{recMessage, recKey, recStub} {
		prefix := namedKey(space, s.session, kind, "")
		for e, err := range r.Scan(prefix, nil, false) {
			if err != nil {
				return err
			}
			var hashes []byte
			switch name := string(e.Key[len(prefix):]); kind {
			case recMessage:
				hashes = nameHash(name)
			case recKey:
				hashes = keyHash(s.session, name)
			default:
				hashes = (&packed{rest: e.Value}).bytes()
			}
			for hash := range slices.Chunk(hashes, nameHashBytes) {
				if ours[string(hash)] {
					return ErrStubMisfit
				}
			}
		}
	}
	return nil
}

// dotAt returns the dot of the op with an index under the command's key.
func (c *command) dotAt(index uint64) vclock.Dot {
	return vclock.Dot{Origin: c.first.Origin, Seq: c.first.Seq + vclock.Seq(index)}
}
