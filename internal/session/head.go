package session

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

func PutHead(tx Tx, space, session string, m *Head) error {
	if err := PutEncoded(tx, HeadKey(space, session), m.Append); err != nil {
		return fmt.Errorf("store head of session %s: %w", session, err)
	}
	return nil
}

// Head is the record of a session that every read and write starts from. A slot is a position in the session's log at this node.
//
// Invariant: Firsts has one entry for each origin of [Head.listed], in its order; every op that Vector covers has a slot in 1 … Slots.
type Head struct {
	Erased        bool
	Emptied       bool // emptied ops have arrived, so the session is erased and the erasure will follow
	HasRegisters  bool // false means that no such records exist, which saves a lookup; likewise below
	HasCounters   bool
	HasSets       bool
	HasEdits      bool
	PutAgain      bool
	HasRepeats    bool // several ops of one request have written items; see merge/repeat.go
	Replacing     bool // the session has an undated [Replacement]
	HasTexts      bool
	HasStubs      bool
	HasTools      bool
	HasHoles      bool // ops were applied without their causes; see [merge.Holes]
	Unnamed       bool // there is no RecMessage record; false if an earlier release wrote the head
	SystemsListed bool // system messages are listed, see [SystemKey]; false if an earlier release wrote the head
	Vector        vclock.Vector
	Firsts        []uint64 // slot of the first op of each origin
	wide          wideHead // set if most origins of Vector are in a separate record
	Slots         uint64   // last slot used
	Purged        uint64   // slots that Purge has emptied
	Messages      uint64
	Updated       clocksync.Stamp // latest stamp of an op other than an expiry
	Latest        clocksync.Stamp // latest [Op.Made]
	Top           clocksync.Stamp // highest rank of an op
	TopUnknown    bool            // an earlier release wrote the record, without Top; see [Head.FindTop]
	LastClock     uint64          // latest wall time of an [Op.Clock]; 0 if there is none
	Bucket        uint64          // position in the activity index; 0: not listed
	ExpiryIndex   uint64          // position in the expiry index; 0: not listed
	Opens         []Opening       // by rank, smallest first; the first one decides
	Life          conflict.Lifecycle
	Line          conflict.Timeline // perhaps without its older runs
	Older         olderRuns
	Owner         OwnerState
	Tail          Tail
	Expiry        *ExpiryState
	OverIndex     uint64           // position in the index of sessions that are over; 0: not listed
	Forgotten     bool             // erased only by [Erase.Forget]
	Deadlines     []StoredDeadline // by dot
	Relabels      []LabelValue     // current values from label changes; see [LabelValue.Compare]
	Earlier       bool             // with Erased: so are all earlier sessions of the name
	Erasing       bool             // with Forgotten: more parts of the erasure will follow; see [Erase.More]
	Cleared       bool             // with Forgotten: the next session of the name continues this one
	Known         vclock.Vector    // with Forgotten, until the purge: the ops that the erasure covers; others are late
}

// Source is one session in a store, with the head that was read of it.
type Source struct {
	Reader         Reader
	Space, Session string
	Head           *Head
}

// Opening is one opening of the session, without its context.
type Opening struct {
	Rank   conflict.Rank
	Actor  string
	Order  Order
	TTL    time.Duration
	Labels map[string]string

	Replaced []string // keys of the labels that were changed since, sorted
}

// Tail is the message of the highest slot.
type Tail struct {
	Slot uint64
	ID   string
}

// ExpiryState is set once the session has an [Expire] op.
type ExpiryState struct {
	Seen vclock.Vector // union of what expiries had seen
	Live vclock.Vector // the latest op of each origin that is no expiry
}

func (m *Head) Opened() bool { return len(m.Opens) > 0 }

// Expired reports whether every op but the expiries was seen by some expiry.
func (m *Head) Expired() bool { return m.Expiry != nil && m.Expiry.Seen.Includes(m.Expiry.Live) }

// Gone reports whether somebody has erased the session, also when the erasure itself is
// still on its way.
func (m *Head) Gone() bool { return m.Erased || m.Emptied }

// ErasedOnRequest reports whether the session is erased, and keeps nothing of ops that come late.
func (m *Head) ErasedOnRequest() bool { return m.Erased && !m.Forgotten }

// Visible reports whether the session is shown and listed.
func (m *Head) Visible() bool { return m.Opened() && !m.Gone() && !m.Expired() }

// Order returns the order of the deciding opening, or Turns if there is none.
func (m *Head) Order() Order {
	if !m.Opened() {
		return Turns
	}
	return m.Opens[0].Order
}

// ExpiresAt returns the deadline or the end of the idle time, in milliseconds since 1970; 0 means never.
func (m *Head) ExpiresAt() uint64 {
	if d, ok := m.deadline(); ok && m.Opened() {
		if d.Never {
			return 0
		}
		return d.Made + d.After
	}
	if !m.Opened() || m.Opens[0].TTL == 0 {
		return 0
	}
	return m.Active().Wall + uint64(m.Opens[0].TTL/time.Millisecond)
}

// Advance adds the op to the vector, and returns the op's new slot.
func (m *Head) Advance(op *Op) uint64 {
	m.Slots++
	m.follow(op.Deps)
	m.Cover(op.Dot)
	m.Latest = LaterStamp(m.Latest, op.Made())
	m.Top = HigherStamp(m.Top, op.Stamp)
	return m.Slots
}

// LaterStamp returns the later stamp. It drops the trust class, which for equal stamps would depend on the order of arrival.
func LaterStamp(a, b clocksync.Stamp) clocksync.Stamp {
	if b.Compare(a) > 0 {
		a = b
	}
	a.Trust = clocksync.Unsynced
	return a
}

const (
	metaVersion = 2
	// A release that does not know stubs would miss their ids and keys. It takes a head of this version for damaged, and
	// so applies nothing before it has fetched all ops and rebuilt the session.
	metaVersionStubs = 3

	metaErased    = 1 << 0
	metaExpiry    = 1 << 1
	metaCounters  = 1 << 2
	metaSets      = 1 << 3
	metaRegisters = 1 << 4
	metaEdits     = 1 << 5
	metaPutAgain  = 1 << 6
	metaTexts     = 1 << 7
	metaTools     = 1 << 8
	metaOver      = 1 << 9
	metaForgotten = 1 << 10
	metaOwner     = 1 << 11
	metaEmptied   = 1 << 12
	metaTop       = 1 << 13
	metaUnnamed   = 1 << 14
	metaCleared   = 1 << 15
	metaDeadline  = 1 << 16
	metaSystems   = 1 << 17
	metaOlder     = 1 << 18
	metaRepeats   = 1 << 19
	metaWide      = 1 << 20
	metaErasing   = 1 << 21
	metaRelabels  = 1 << 22
	metaEarlier   = 1 << 23
	metaHoles     = 1 << 24
	metaReplacing = 1 << 25
)

// Append appends the stored form of the head to b.
func (m *Head) Append(b []byte) []byte {
	version := byte(metaVersion)
	if m.HasStubs {
		version = metaVersionStubs
	}
	b = binary.AppendUvarint(append(b, version), m.flags())
	b = m.listed().AppendBinary(b)
	for _, slot := range m.Firsts {
		b = binary.AppendUvarint(b, slot)
	}
	b = binary.AppendUvarint(b, m.Slots)
	b = binary.AppendUvarint(b, m.Purged)
	b = PackStamp(b, m.Latest)
	if m.Forgotten {
		b = m.Known.AppendBinary(b)
	}
	if m.Erased {
		return b
	}
	b = PackStamp(b, m.Updated)
	b = binary.AppendUvarint(b, m.Messages)
	b = binary.AppendUvarint(b, m.Bucket)
	b = binary.AppendUvarint(b, m.ExpiryIndex)
	b = binary.AppendUvarint(b, uint64(len(m.Opens)))
	for i := range m.Opens {
		b = m.Opens[i].Append(b)
	}
	b = m.Life.AppendBinary(b)
	b = m.Line.AppendBinary(b)
	b = binary.AppendUvarint(b, m.Tail.Slot)
	b = PackText(b, m.Tail.ID)
	if m.Expiry != nil {
		b = m.Expiry.Seen.AppendBinary(b)
		b = m.Expiry.Live.AppendBinary(b)
	}
	if m.OverIndex != 0 {
		b = binary.AppendUvarint(b, m.OverIndex)
	}
	if m.Owner.Epoch != 0 {
		b = m.Owner.Append(b)
	}
	if !m.TopUnknown {
		b = binary.AppendUvarint(PackStamp(b, m.Top), m.LastClock)
	}
	if len(m.Deadlines) > 0 {
		b = m.appendDeadlines(b)
	}
	if m.Older.Apart {
		b = binary.AppendUvarint(b, m.Older.Last)
	}
	if m.wide.is() {
		b = m.wide.followed.AppendBinary(append(b, m.wide.id[:]...))
	}
	if m.Relabelled() {
		b = m.AppendRelabels(b)
	}
	return b
}

func (m *Head) flags() uint64 {
	var f uint64
	set := func(bit uint64, on bool) {
		if on {
			f |= bit
		}
	}
	set(metaErased, m.Erased)
	set(metaExpiry, m.Expiry != nil && !m.Erased)
	set(metaCounters, m.HasCounters)
	set(metaSets, m.HasSets)
	set(metaRegisters, m.HasRegisters)
	set(metaEdits, m.HasEdits)
	set(metaPutAgain, m.PutAgain)
	set(metaRepeats, m.HasRepeats)
	set(metaReplacing, m.Replacing)
	set(metaTexts, m.HasTexts)
	set(metaTools, m.HasTools)
	set(metaOver, m.OverIndex != 0 && !m.Erased)
	set(metaForgotten, m.Forgotten)
	set(metaEmptied, m.Emptied)
	set(metaOwner, m.Owner.Epoch != 0 && !m.Erased)
	set(metaTop, !m.TopUnknown && !m.Erased)
	set(metaUnnamed, m.Unnamed && !m.Erased)
	set(metaSystems, m.SystemsListed && !m.Erased)
	set(metaCleared, m.Cleared)
	set(metaErasing, m.Erasing)
	set(metaRelabels, m.Relabelled())
	set(metaHoles, m.HasHoles)
	set(metaEarlier, m.Earlier)
	set(metaWide, m.wide.is())
	set(metaDeadline, len(m.Deadlines) > 0 && !m.Erased)
	set(metaOlder, m.Older.Apart && !m.Erased)
	return f
}

func (o *Opening) Append(b []byte) []byte {
	b = PackDot(PackStamp(b, o.Rank.Stamp), o.Rank.Dot)
	b = PackText(b, o.Actor)
	b = append(b, byte(o.Order))
	b = binary.AppendUvarint(b, uint64(o.TTL/time.Millisecond))
	b = binary.AppendUvarint(b, uint64(len(o.Labels)))
	if len(o.Labels) == 0 {
		return b
	}
	for _, k := range slices.Sorted(maps.Keys(o.Labels)) {
		b = PackText(PackText(b, k), o.Labels[k])
	}
	return b
}

// DecodeHead reads a head record. Of a wide one, the vector lacks the settled origins until [Head.loadSettled].
func DecodeHead(key, b []byte) (*Head, error) {
	p := Unpacker{Rest: b}
	version := p.Byte()
	if version != metaVersion && version != metaVersionStubs {
		p.Fail()
	}
	flags := p.Uint()
	m := &Head{
		Erased: flags&metaErased != 0, HasRegisters: flags&metaRegisters != 0, HasCounters: flags&metaCounters != 0,
		HasSets: flags&metaSets != 0, HasEdits: flags&metaEdits != 0, PutAgain: flags&metaPutAgain != 0,
		HasTexts: flags&metaTexts != 0, HasTools: flags&metaTools != 0, Forgotten: flags&metaForgotten != 0,
		Emptied: flags&metaEmptied != 0, Unnamed: flags&metaUnnamed != 0, Cleared: flags&metaCleared != 0,
		SystemsListed: flags&metaSystems != 0, HasRepeats: flags&metaRepeats != 0, Erasing: flags&metaErasing != 0,
		Earlier: flags&metaEarlier != 0, HasHoles: flags&metaHoles != 0, Replacing: flags&metaReplacing != 0,
	}
	m.HasStubs = version == metaVersionStubs
	m.Vector = p.Vector()
	m.Firsts = make([]uint64, 0, m.Vector.Len()+1)
	for range m.Vector.Len() {
		m.Firsts = append(m.Firsts, p.Uint())
	}
	m.Slots, m.Purged, m.Latest = p.Uint(), p.Uint(), p.stamp()
	if m.Forgotten {
		m.Known = p.Vector()
	}
	if m.Erased {
		return m, p.End(key)
	}
	m.Updated, m.Messages, m.Bucket, m.ExpiryIndex = p.stamp(), p.Uint(), p.Uint(), p.Uint()
	for range p.Count() {
		m.Opens = append(m.Opens, p.opening())
	}
	m.Life = unpack(&p, conflict.DecodeLifecycle)
	if flags&metaOlder != 0 {
		m.Line, m.Older = unpack(&p, conflict.DecodeRecent), olderRuns{Apart: true, stored: true}
	} else {
		m.Line = unpack(&p, conflict.DecodeTimeline)
	}
	m.Tail = Tail{Slot: p.Uint(), ID: p.Text()}
	if flags&metaExpiry != 0 {
		m.Expiry = &ExpiryState{Seen: p.Vector(), Live: p.Vector()}
	}
	if flags&metaOver != 0 {
		m.OverIndex = p.Uint()
	}
	if flags&metaOwner != 0 {
		m.Owner = p.owner()
	}
	if m.TopUnknown = flags&metaTop == 0; !m.TopUnknown {
		m.Top, m.LastClock = p.stamp(), p.Uint()
	}
	if flags&metaDeadline != 0 {
		m.Deadlines = p.deadlines()
	}
	if m.Older.Apart {
		m.Older.Last = p.Uint()
	}
	if flags&metaWide != 0 {
		copy(m.wide.id[:], p.Take(uint64(len(m.wide.id))))
		m.wide.recent, m.wide.followed = m.Vector, p.Vector()
	}
	if flags&metaRelabels != 0 {
		m.readRelabels(&p)
	}
	return m, p.End(key)
}

func (p *Unpacker) opening() Opening {
	o := Opening{Rank: conflict.Rank{Stamp: p.stamp(), Dot: p.Dot()}, Actor: p.Text(), Order: Order(p.Byte())}
	o.TTL = time.Duration(p.Uint()) * time.Millisecond
	n := p.Count()
	if n > 0 {
		o.Labels = make(map[string]string, n)
	}
	for range n {
		k := p.Text()
		o.Labels[k] = p.Text()
	}
	return o
}

// HeadAt reads the head record; an absent one gives nil.
func HeadAt(r Reader, space, session string) (*Head, error) {
	key := HeadKey(space, session)
	b, err := r.Get(key)
	if err != nil {
		return nil, fmt.Errorf("read session %s: %w", session, err)
	}
	if b == nil {
		return nil, nil
	}
	m, err := DecodeHead(key, b)
	if err == nil && m.wide.is() {
		err = m.loadSettled(r, space, session)
	}
	return m, err
}

// ShownHead reads the head of a session that clients may see, or returns its [Head.Refusal].
func ShownHead(r Reader, space, session string) (*Head, error) {
	m, err := HeadAt(r, space, session)
	if err != nil {
		return nil, err
	}
	return m, m.Refusal()
}

// Refusal returns the error for a session that clients do not see, or nil. m may be nil.
func (m *Head) Refusal() error {
	switch {
	case m == nil:
		return ErrNoSession
	case m.Gone():
		return ErrSessionErased
	case !m.Opened():
		return ErrNoSession
	case m.Expired():
		return ErrSessionExpired
	}
	return nil
}

// Vector returns the session's vector: the ops that are applied to it here. An
// unknown session has the empty vector, an erased one still has its own.
func Vector(r Reader, space, session string) (vclock.Vector, error) {
	m, err := HeadAt(r, space, session)
	if err != nil || m == nil {
		return vclock.Vector{}, err
	}
	return m.Vector, nil
}

// ShownVector is [Vector], but empty for a session that clients do not see.
func ShownVector(r Reader, space, session string) (vclock.Vector, error) {
	m, err := HeadAt(r, space, session)
	if err != nil || m.Refusal() != nil {
		return vclock.Vector{}, err
	}
	return m.Vector, nil
}
