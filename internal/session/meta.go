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

// meta is the head record of a session: what every read and every write needs.
//
// Invariant: firsts has one entry for each origin of [meta.listed], in its order;
// every op that vector covers has a slot in 1 … slots.
type meta struct {
	erased    bool
	emptied   bool // ops came that were emptied elsewhere: it was erased, and the erasure is on its way
	registers bool // there may be records of that kind, and so on: what is not there need not be looked for
	counters  bool
	sets      bool
	edits     bool
	putAgain  bool
	repeats   bool // several ops of one request have written items, see repeatmerge.go
	replacing bool // the session has an undated [Replacement]
	texts     bool
	stubs     bool
	tools     bool
	holes     bool // ops were applied without their causes; see [Holes]
	unnamed   bool // no message has a record of its own by its id; false where an earlier version wrote the head
	systems   bool // messages of the system are listed, see systemKey; false where an earlier version wrote the head
	vector    vclock.Vector
	firsts    []uint64 // slot of the first op of each origin
	wide      wideHead // set if most origins of vector lie in a record of their own
	slots     uint64   // last slot used
	purged    uint64   // slots that Purge has emptied
	messages  uint64
	updated   clocksync.Stamp // latest stamp of an op that is no expiry
	latest    clocksync.Stamp // latest stamp of a clock
	top       clocksync.Stamp // highest rank of an op
	topless   bool            // an earlier version wrote the record, without top; see findTop
	lastClock uint64          // latest time of an author's clock that is not its op's stamp; 0 if there is none
	bucket    uint64          // where the session stands in the activity index; 0 nowhere
	look      uint64          // where it stands in the expiry index; 0 nowhere
	opens     []opening       // who opened it, smallest rank first: that one decides
	life      conflict.Lifecycle
	line      conflict.Timeline // perhaps without its older runs
	older     olderRuns
	owner     owner
	tail      tail
	expiry    *expiry
	over      uint64        // where it stands in the index of sessions that are over; 0 nowhere
	forgotten bool          // it was erased because it was over for long, and by nobody else
	deadlines []deadline    // by dot
	relabels  []labelValue  // what changes of labels have set and not replaced; see [labelValue.compare]
	earlier   bool          // with erased: so are all earlier sessions of the name
	erasing   bool          // with forgotten: further parts of the erasure are to come, see [Erase.More]
	cleared   bool          // with forgotten: the next session of the name goes on
	known     vclock.Vector // with forgotten, until it is purged: the ops that were held then; others came late
}

// opening is one opening of the session, without its context.
type opening struct {
	rank   conflict.Rank
	actor  string
	order  Order
	ttl    time.Duration
	labels map[string]string

	replaced []string // keys of the labels that were changed since, sorted
}

// tail is the message of the highest slot.
type tail struct {
	slot uint64
	id   string
}

// expiry is set once somebody let the session expire.
type expiry struct {
	seen vclock.Vector // union of what expiries had seen
	live vclock.Vector // the latest op of each origin that is no expiry
}

func (m *meta) opened() bool { return len(m.opens) > 0 }

// expired reports whether every op but the expiries was seen by some expiry.
func (m *meta) expired() bool { return m.expiry != nil && m.expiry.seen.Includes(m.expiry.live) }

// gone reports whether somebody has erased the session, also when the erasure itself is
// still on its way.
func (m *meta) gone() bool { return m.erased || m.emptied }

// erasedOnRequest reports whether the session is erased, and keeps nothing of ops that come late.
func (m *meta) erasedOnRequest() bool { return m.erased && !m.forgotten }

// visible reports whether the session is shown and listed.
func (m *meta) visible() bool { return m.opened() && !m.gone() && !m.expired() }

func (m *meta) order() Order {
	if !m.opened() {
		return Turns
	}
	return m.opens[0].order
}

// expiresAt is when its deadline has come, or the session has been idle for long enough, in
// milliseconds; 0 if never.
func (m *meta) expiresAt() uint64 {
	if d, ok := m.deadline(); ok && m.opened() {
		if d.never {
			return 0
		}
		return d.made + d.after
	}
	if !m.opened() || m.opens[0].ttl == 0 {
		return 0
	}
	return m.active().Wall + uint64(m.opens[0].ttl/time.Millisecond)
}

// advance takes the op into the vector and gives it the next slot.
func (m *meta) advance(op *Op) uint64 {
	m.slots++
	m.follow(op.Deps)
	m.cover(op.Dot)
	m.latest = later(m.latest, op.Made())
	m.top = higher(m.top, op.Stamp)
	return m.slots
}

// later gives the later stamp without its trust class: of equal stamps of
// different class it would depend on arrival.
func later(a, b clocksync.Stamp) clocksync.Stamp {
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

func (m *meta) append(b []byte) []byte {
	version := byte(metaVersion)
	if m.stubs {
		version = metaVersionStubs
	}
	b = binary.AppendUvarint(append(b, version), m.flags())
	b = m.listed().AppendBinary(b)
	for _, slot := range m.firsts {
		b = binary.AppendUvarint(b, slot)
	}
	b = binary.AppendUvarint(b, m.slots)
	b = binary.AppendUvarint(b, m.purged)
	b = packStamp(b, m.latest)
	if m.forgotten {
		b = m.known.AppendBinary(b)
	}
	if m.erased {
		return b
	}
	b = packStamp(b, m.updated)
	b = binary.AppendUvarint(b, m.messages)
	b = binary.AppendUvarint(b, m.bucket)
	b = binary.AppendUvarint(b, m.look)
	b = binary.AppendUvarint(b, uint64(len(m.opens)))
	for i := range m.opens {
		b = m.opens[i].append(b)
	}
	b = m.life.AppendBinary(b)
	b = m.line.AppendBinary(b)
	b = binary.AppendUvarint(b, m.tail.slot)
	b = packText(b, m.tail.id)
	if m.expiry != nil {
		b = m.expiry.seen.AppendBinary(b)
		b = m.expiry.live.AppendBinary(b)
	}
	if m.over != 0 {
		b = binary.AppendUvarint(b, m.over)
	}
	if m.owner.epoch != 0 {
		b = m.owner.append(b)
	}
	if !m.topless {
		b = binary.AppendUvarint(packStamp(b, m.top), m.lastClock)
	}
	if len(m.deadlines) > 0 {
		b = m.appendDeadlines(b)
	}
	if m.older.apart {
		b = binary.AppendUvarint(b, m.older.last)
	}
	if m.wide.is() {
		b = m.wide.followed.AppendBinary(append(b, m.wide.id[:]...))
	}
	if m.relabelled() {
		b = m.appendRelabels(b)
	}
	return b
}

func (m *meta) flags() uint64 {
	var f uint64
	set := func(bit uint64, on bool) {
		if on {
			f |= bit
		}
	}
	set(metaErased, m.erased)
	set(metaExpiry, m.expiry != nil && !m.erased)
	set(metaCounters, m.counters)
	set(metaSets, m.sets)
	set(metaRegisters, m.registers)
	set(metaEdits, m.edits)
	set(metaPutAgain, m.putAgain)
	set(metaRepeats, m.repeats)
	set(metaReplacing, m.replacing)
	set(metaTexts, m.texts)
	set(metaTools, m.tools)
	set(metaOver, m.over != 0 && !m.erased)
	set(metaForgotten, m.forgotten)
	set(metaEmptied, m.emptied)
	set(metaOwner, m.owner.epoch != 0 && !m.erased)
	set(metaTop, !m.topless && !m.erased)
	set(metaUnnamed, m.unnamed && !m.erased)
	set(metaSystems, m.systems && !m.erased)
	set(metaCleared, m.cleared)
	set(metaErasing, m.erasing)
	set(metaRelabels, m.relabelled())
	set(metaHoles, m.holes)
	set(metaEarlier, m.earlier)
	set(metaWide, m.wide.is())
	set(metaDeadline, len(m.deadlines) > 0 && !m.erased)
	set(metaOlder, m.older.apart && !m.erased)
	return f
}

func (o *opening) append(b []byte) []byte {
	b = packDot(packStamp(b, o.rank.Stamp), o.rank.Dot)
	b = packText(b, o.actor)
	b = append(b, byte(o.order))
	b = binary.AppendUvarint(b, uint64(o.ttl/time.Millisecond))
	b = binary.AppendUvarint(b, uint64(len(o.labels)))
	if len(o.labels) == 0 {
		return b
	}
	for _, k := range slices.Sorted(maps.Keys(o.labels)) {
		b = packText(packText(b, k), o.labels[k])
	}
	return b
}

// decodeMeta reads a head record. Of a wide one, the vector lacks the settled origins until [meta.loadSettled].
func decodeMeta(key, b []byte) (*meta, error) {
	p := packed{rest: b}
	version := p.byte()
	if version != metaVersion && version != metaVersionStubs {
		p.fail()
	}
	flags := p.uint()
	m := &meta{
		erased: flags&metaErased != 0, registers: flags&metaRegisters != 0, counters: flags&metaCounters != 0,
		sets: flags&metaSets != 0, edits: flags&metaEdits != 0, putAgain: flags&metaPutAgain != 0,
		texts: flags&metaTexts != 0, tools: flags&metaTools != 0, forgotten: flags&metaForgotten != 0,
		emptied: flags&metaEmptied != 0, unnamed: flags&metaUnnamed != 0, cleared: flags&metaCleared != 0,
		systems: flags&metaSystems != 0, repeats: flags&metaRepeats != 0, erasing: flags&metaErasing != 0,
		earlier: flags&metaEarlier != 0, holes: flags&metaHoles != 0, replacing: flags&metaReplacing != 0,
	}
	m.stubs = version == metaVersionStubs
	m.vector = p.vector()
	m.firsts = make([]uint64, 0, m.vector.Len()+1)
	for range m.vector.Len() {
		m.firsts = append(m.firsts, p.uint())
	}
	m.slots, m.purged, m.latest = p.uint(), p.uint(), p.stamp()
	if m.forgotten {
		m.known = p.vector()
	}
	if m.erased {
		return m, p.end(key)
	}
	m.updated, m.messages, m.bucket, m.look = p.stamp(), p.uint(), p.uint(), p.uint()
	for range p.count() {
		m.opens = append(m.opens, p.opening())
	}
	m.life = unpack(&p, conflict.DecodeLifecycle)
	if flags&metaOlder != 0 {
		m.line, m.older = unpack(&p, conflict.DecodeRecent), olderRuns{apart: true, stored: true}
	} else {
		m.line = unpack(&p, conflict.DecodeTimeline)
	}
	m.tail = tail{slot: p.uint(), id: p.text()}
	if flags&metaExpiry != 0 {
		m.expiry = &expiry{seen: p.vector(), live: p.vector()}
	}
	if flags&metaOver != 0 {
		m.over = p.uint()
	}
	if flags&metaOwner != 0 {
		m.owner = p.owner()
	}
	if m.topless = flags&metaTop == 0; !m.topless {
		m.top, m.lastClock = p.stamp(), p.uint()
	}
	if flags&metaDeadline != 0 {
		m.deadlines = p.deadlines()
	}
	if m.older.apart {
		m.older.last = p.uint()
	}
	if flags&metaWide != 0 {
		copy(m.wide.id[:], p.take(uint64(len(m.wide.id))))
		m.wide.recent, m.wide.followed = m.vector, p.vector()
	}
	if flags&metaRelabels != 0 {
		m.readRelabels(&p)
	}
	return m, p.end(key)
}

func (p *packed) opening() opening {
	o := opening{rank: conflict.Rank{Stamp: p.stamp(), Dot: p.dot()}, actor: p.text(), order: Order(p.byte())}
	o.ttl = time.Duration(p.uint()) * time.Millisecond
	n := p.count()
	if n > 0 {
		o.labels = make(map[string]string, n)
	}
	for range n {
		k := p.text()
		o.labels[k] = p.text()
	}
	return o
}

// metaAt reads the head record; an absent one gives nil.
func metaAt(r Reader, space, session string) (*meta, error) {
	key := metaKey(space, session)
	b, err := r.Get(key)
	if err != nil {
		return nil, fmt.Errorf("read session %s: %w", session, err)
	}
	if b == nil {
		return nil, nil
	}
	m, err := decodeMeta(key, b)
	if err == nil && m.wide.is() {
		err = m.loadSettled(r, space, session)
	}
	return m, err
}

// shownMeta reads the head record of a session that clients may see, or gives
// the refusal.
func shownMeta(r Reader, space, session string) (*meta, error) {
	m, err := metaAt(r, space, session)
	if err != nil {
		return nil, err
	}
	return m, m.refusal()
}

// refusal says why the session is not shown, nil if it is.
func (m *meta) refusal() error {
	switch {
	case m == nil:
		return ErrNoSession
	case m.gone():
		return ErrSessionErased
	case !m.opened():
		return ErrNoSession
	case m.expired():
		return ErrSessionExpired
	}
	return nil
}

// Vector gives the session's vector: the ops that are applied to it here. An
// unknown session has the empty vector, an erased one still has its own.
func Vector(r Reader, space, session string) (vclock.Vector, error) {
	m, err := metaAt(r, space, session)
	if err != nil || m == nil {
		return vclock.Vector{}, err
	}
	return m.vector, nil
}

// ShownVector is [Vector], but empty for a session that clients do not see.
func ShownVector(r Reader, space, session string) (vclock.Vector, error) {
	m, err := metaAt(r, space, session)
	if err != nil || m.refusal() != nil {
		return vclock.Vector{}, err
	}
	return m.vector, nil
}
