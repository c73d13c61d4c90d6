package session

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// Each op rewrites the head record of its session, so the head must not grow with the origins that the session has had.
// In a session of many origins, the head lists only those that wrote lately. The others are "settled": they lie in a
// second record, which is rewritten when the head's list has become long.

// Sizes of the two records.
const (
	ManyOrigins      = 2 * WideVersion // a session with more has settled origins
	MaxRecentOrigins = 256             // entries in the head, however many origins are settled
)

// wideHead is what a head record has if origins are settled. The zero value says that none are.
type wideHead struct {
	id       settledID
	settled  *settled
	recent   vclock.Vector // what goes beyond the settled origins
	followed vclock.Vector // those of recent and of the settled tips on which a later op depends
}

func (w *wideHead) is() bool { return w.id != settledID{} }

// settledID is the hash of the record of settled origins.
type settledID [16]byte

// settled is the record of settled origins. It is shared, and never changed.
type settled struct {
	id      settledID
	vector  vclock.Vector
	origins []vclock.Origin // of vector, in its order
	firsts  []uint64        // slot of the first op of each
	tips    vclock.Vector   // see [Head.Tips]
	chains  chainSum        // at vector, for seals
}

func (s *settled) append(b []byte) []byte {
	b = s.tips.AppendBinary(s.vector.AppendBinary(b))
	for _, slot := range s.firsts {
		b = binary.AppendUvarint(b, slot)
	}
	if s.chains != (chainSum{}) {
		b = PackText(binary.AppendUvarint(b, s.chains.sum), s.chains.except)
	}
	return b
}

// name sets the id and the origins of s; b is its encoded form.
func (s *settled) name(b []byte) {
	sum := sha256.Sum256(b)
	s.id, s.origins = settledID(sum[:len(s.id)]), make([]vclock.Origin, 0, len(s.firsts))
	for o := range s.vector.All() {
		s.origins = append(s.origins, o)
	}
}

// loadSettled completes the vector of a wide head.
func (m *Head) loadSettled(r Reader, space, session string) error {
	s, ok := decodedSettled.get(sessionName{space, session})
	if !ok || s.id != m.wide.id {
		key := NamedKey(space, session, recSettled, "")
		b, err := r.Get(key)
		if err != nil {
			return fmt.Errorf("read origins of session %s: %w", session, err)
		}
		p := Unpacker{Rest: b}
		s = &settled{vector: p.Vector().Shared(), tips: p.Vector()}
		s.firsts = make([]uint64, s.vector.Len())
		for i := range s.firsts {
			s.firsts[i] = p.Uint()
		}
		if len(p.Rest) > 0 {
			s.chains = chainSum{p.Uint(), vclock.Origin(p.Text())}
		}
		if s.name(b); s.id != m.wide.id {
			p.Fail()
		}
		if err := p.End(key); err != nil {
			return err
		}
		decodedSettled.put(sessionName{space, session}, s, len(s.origins))
	}
	m.wide.settled, m.Vector = s, s.vector.Advanced(m.wide.recent)
	return nil
}

// Settle moves the origins of the head into the record of settled ones, if the head lists too many. op was applied last.
func (m *Head) Settle(tx Tx, op *Op) error {
	most := ManyOrigins
	if m.wide.is() {
		most = min(max(most, len(m.wide.settled.origins)/16), MaxRecentOrigins)
	}
	if m.Erased || len(m.Firsts)+m.wide.followed.Len() <= most {
		return nil
	}
	chains, err := m.settledChains(tx, op)
	if err != nil {
		return err
	}
	s := &settled{tips: m.Tips().Beyond(op.Deps), chains: chains}
	s.vector, s.firsts = m.allOrigins(vclock.Vector{})
	b := s.append(nil)
	s.name(b)
	if err := tx.Put(NamedKey(op.Space, op.Session, recSettled, ""), b); err != nil {
		return fmt.Errorf("store origins of session %s: %w", op.Session, err)
	}
	decodedSettled.put(sessionName{op.Space, op.Session}, s, len(s.origins))
	m.Vector, m.Firsts, m.wide = s.vector, nil, wideHead{id: s.id, settled: s}
	return nil
}

// listed returns the origins that the head record itself lists.
func (m *Head) listed() vclock.Vector {
	if m.wide.is() {
		return m.wide.recent
	}
	return m.Vector
}

// Tips returns ops of the session from which all others can be reached by dependencies. In a wide head these are the ops on
// which no other op depends, and perhaps a few more.
func (m *Head) Tips() vclock.Vector {
	if !m.wide.is() {
		return m.Vector
	}
	return m.wide.settled.tips.Merge(m.wide.recent).Beyond(m.wide.followed)
}

// follow notes that an op with these dependencies is applied.
func (m *Head) follow(deps vclock.Vector) {
	if !m.wide.is() {
		return
	}
	var followed []vclock.Dot
	for o, seq := range deps.All() {
		if tip := max(m.wide.recent.At(o), m.wide.settled.tips.At(o)); tip <= seq {
			followed = append(followed, vclock.Dot{Origin: o, Seq: tip})
		}
	}
	m.wide.followed = m.wide.followed.Merge(vclock.Of(followed...))
}

// Cover adds a dot to the vector.
func (m *Head) Cover(dot vclock.Dot) {
	if m.Vector.Covers(dot) {
		return
	}
	if listed := m.listed(); listed.At(dot.Origin) == 0 {
		m.Firsts = slices.Insert(m.Firsts, originsBefore(listed, dot.Origin), m.Slots)
	}
	m.Vector = m.Vector.With(dot)
	if m.wide.is() {
		m.wide.recent = m.wide.recent.With(dot)
	}
}

// CoverAll adds v to the vector. Afterwards the head lists all origins itself.
func (m *Head) CoverAll(v vclock.Vector) {
	m.Vector, m.Firsts = m.allOrigins(v)
	m.wide = wideHead{}
}

// allOrigins returns the vector merged with more, and the first slot of each of its origins.
func (m *Head) allOrigins(more vclock.Vector) (vclock.Vector, []uint64) {
	listed := make(map[vclock.Origin]uint64, len(m.Firsts))
	for o := range m.listed().All() {
		listed[o] = m.Firsts[len(listed)]
	}
	var rest settled
	if m.wide.is() {
		rest = *m.wide.settled
	}
	all := m.Vector.Merge(more).Shared()
	firsts := make([]uint64, 0, all.Len())
	for o := range all.All() {
		var first uint64
		if len(rest.origins) > 0 && rest.origins[0] == o {
			first, rest.origins, rest.firsts = rest.firsts[0], rest.origins[1:], rest.firsts[1:]
		} else if slot, ok := listed[o]; ok {
			first = slot
		} else {
			first = m.Slots
		}
		firsts = append(firsts, first)
	}
	return all, firsts
}

// First is the slot of the first op of o.
func (m *Head) First(o vclock.Origin) uint64 {
	if m.wide.is() {
		if at, found := slices.BinarySearch(m.wide.settled.origins, o); found {
			return m.wide.settled.firsts[at]
		}
	}
	if listed := m.listed(); listed.At(o) > 0 {
		return m.Firsts[originsBefore(listed, o)]
	}
	return m.Slots + 1
}

// originsBefore counts the origins of v that sort before o.
func originsBefore(v vclock.Vector, o vclock.Origin) (n int) {
	for p := range v.All() {
		if p >= o {
			break
		}
		n++
	}
	return n
}
