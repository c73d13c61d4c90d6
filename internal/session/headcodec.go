package session

import (
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/conflict"
)

const (
	headVersion = 2
	// A release that does not know stubs would miss their ids and keys. It takes a head of this version for damaged, and
	// so applies nothing before it has fetched all ops and rebuilt the session.
	headVersionStubs = 3

	headErased     = 1 << 0
	headExpiry     = 1 << 1
	headCounters   = 1 << 2
	headSets       = 1 << 3
	headRegisters  = 1 << 4
	headEdits      = 1 << 5
	headPutAgain   = 1 << 6
	headTexts      = 1 << 7
	headTools      = 1 << 8
	headOver       = 1 << 9
	headForgotten  = 1 << 10
	headOwner      = 1 << 11
	headEmptied    = 1 << 12
	headTop        = 1 << 13
	headUnnamed    = 1 << 14
	headCleared    = 1 << 15
	headDeadline   = 1 << 16
	headSystems    = 1 << 17
	headOlder      = 1 << 18
	headRepeats    = 1 << 19
	headWide       = 1 << 20
	headErasing    = 1 << 21
	headRelabels   = 1 << 22
	headEarlier    = 1 << 23
	headHoles      = 1 << 24
	headReplacing  = 1 << 25
	headRemovals   = 1 << 26
	headLasting    = 1 << 27
	headBesideKeys = 1 << 28
	headListing    = 1 << 29
	headDefaults   = 1 << 34

	headHearsay       = 1 << 40
	headOnItsWay      = 1 << 41
	headOnlySettled   = 1 << 42
	headContested     = 1 << 44
	headConflictIndex = 1 << 45
	headKnew          = 1 << 46
)

// Append appends the stored form of the head to b.
func (m *Head) Append(b []byte) []byte {
	version := byte(headVersion)
	if m.HasStubs {
		version = headVersionStubs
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
	if m.hasTop() {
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
	if m.Lasting != 0 {
		b = binary.AppendUvarint(b, m.Lasting)
	}
	if m.hasListing() {
		b = appendWaits(m.Listing.append(b), m.Line.Waits)
	}
	if m.HasRemovals() {
		b = m.Removals.append(b)
	}
	if len(m.LostDefaults) > 0 {
		b = m.appendLostDefaults(b)
	}
	if m.Relabelled() {
		b = m.AppendRelabels(b)
	}
	if m.hasKnownErasures() {
		for i := range m.Opens {
			b = m.Opens[i].Knew.append(b)
		}
	}
	return b
}

func (m *Head) hasKnownErasures() bool {
	return !m.Erased && slices.ContainsFunc(m.Opens, func(o Opening) bool { return o.Knew.Listed })
}

// hasTop reports whether the stored form has Top and LastClock.
func (m *Head) hasTop() bool { return !m.Incomplete || !m.Top.IsZero() }

func (m *Head) hasListing() bool {
	return !m.Erased && (m.Listing != Listing{} || len(m.Line.Waits) > 0)
}

func (m *Head) flags() uint64 {
	var f uint64
	set := func(bit uint64, on bool) {
		if on {
			f |= bit
		}
	}
	set(headErased, m.Erased)
	set(headExpiry, m.Expiry != nil && !m.Erased)
	set(headCounters, m.HasCounters)
	set(headSets, m.HasSets)
	set(headRegisters, m.HasRegisters)
	set(headEdits, m.HasEdits)
	set(headPutAgain, m.PutAgain)
	set(headRepeats, m.HasRepeats)
	set(headReplacing, m.Replacing)
	set(headTexts, m.HasTexts)
	set(headTools, m.HasTools)
	set(headOver, m.OverIndex != 0 && !m.Erased)
	set(headForgotten, m.Forgotten)
	set(headEmptied, m.Emptied)
	set(headOwner, m.Owner.Epoch != 0 && !m.Erased)
	set(headTop, m.hasTop() && !m.Erased)
	set(headUnnamed, m.Unnamed && !m.Erased)
	set(headSystems, !m.Incomplete && !m.Erased)
	set(headCleared, m.Cleared)
	set(headErasing, m.Erasing)
	set(headDefaults, len(m.LostDefaults) > 0)
	set(headRelabels, m.Relabelled())
	set(headRemovals, m.HasRemovals())
	set(headOnItsWay, m.Removals.Kind == RemovalOnItsWay)
	set(headOnlySettled, m.Removals.Kind == OnlySettled)
	set(headContested, m.HasContested)
	set(headConflictIndex, m.InConflictIndex)
	set(headKnew, m.hasKnownErasures())
	set(headHearsay, m.HasHearsay)
	set(headLasting, m.Lasting != 0)
	set(headBesideKeys, m.BesideKeys)
	set(headListing, m.hasListing())
	set(headHoles, m.HasHoles)
	set(headEarlier, m.Earlier)
	set(headWide, m.wide.is())
	set(headDeadline, len(m.Deadlines) > 0 && !m.Erased)
	set(headOlder, m.Older.Apart && !m.Erased)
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
	if version != headVersion && version != headVersionStubs {
		p.Fail()
	}
	flags := p.Uint()
	m := &Head{
		Erased: flags&headErased != 0, HasRegisters: flags&headRegisters != 0, HasCounters: flags&headCounters != 0,
		HasSets: flags&headSets != 0, HasEdits: flags&headEdits != 0, PutAgain: flags&headPutAgain != 0,
		HasTexts: flags&headTexts != 0, HasTools: flags&headTools != 0, Forgotten: flags&headForgotten != 0,
		Emptied: flags&headEmptied != 0, Unnamed: flags&headUnnamed != 0, Cleared: flags&headCleared != 0,
		HasRepeats: flags&headRepeats != 0, Erasing: flags&headErasing != 0,
		Earlier: flags&headEarlier != 0, HasHoles: flags&headHoles != 0, Replacing: flags&headReplacing != 0,
	}
	m.HasStubs = version == headVersionStubs
	m.HasHearsay = flags&headHearsay != 0
	m.HasContested, m.InConflictIndex = flags&headContested != 0, flags&headConflictIndex != 0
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
	if flags&headOlder != 0 {
		m.Line, m.Older = unpack(&p, conflict.DecodeRecent), olderRuns{Apart: true, stored: true}
	} else {
		m.Line = unpack(&p, conflict.DecodeTimeline)
	}
	m.Tail = Tail{Slot: p.Uint(), ID: p.Text()}
	if flags&headExpiry != 0 {
		m.Expiry = &ExpiryState{Seen: p.Vector(), Live: p.Vector()}
	}
	if flags&headOver != 0 {
		m.OverIndex = p.Uint()
	}
	if flags&headOwner != 0 {
		m.Owner = p.owner()
	}
	m.Incomplete = flags&headTop == 0 || flags&headSystems == 0
	if flags&headTop != 0 {
		m.Top, m.LastClock = p.stamp(), p.Uint()
	}
	if flags&headDeadline != 0 {
		m.Deadlines = p.deadlines()
	}
	if m.Older.Apart {
		m.Older.Last = p.Uint()
	}
	if flags&headWide != 0 {
		copy(m.wide.id[:], p.Take(uint64(len(m.wide.id))))
		m.wide.recent, m.wide.followed = m.Vector, p.Vector()
	}
	m.BesideKeys = flags&headBesideKeys != 0
	if flags&headLasting != 0 {
		m.Lasting = p.Uint()
	}
	if flags&headListing != 0 {
		m.Listing, m.Line.Waits = p.listing(), p.waits()
	}
	if flags&headRemovals != 0 {
		m.Removals = p.removals()
	}
	if flags&headDefaults != 0 {
		m.readLostDefaults(&p)
	}
	if flags&headOnItsWay != 0 {
		m.Removals.Kind = RemovalOnItsWay
	} else if flags&headOnlySettled != 0 {
		m.Removals.Kind = OnlySettled
	}
	if flags&headRelabels != 0 {
		m.readRelabels(&p)
	}
	if flags&headKnew != 0 {
		for i := range m.Opens {
			m.Opens[i].Knew = p.knownErasures()
		}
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

func (k *KnownErasures) append(b []byte) []byte {
	if !k.Listed {
		return append(b, 0)
	}
	b = binary.AppendUvarint(append(b, 1), k.Inherited)
	b = binary.AppendUvarint(b, uint64(len(k.IDs)))
	for _, id := range k.IDs {
		b = append(b, id[:]...)
	}
	return b
}

func (p *Unpacker) knownErasures() KnownErasures {
	if p.Byte() == 0 {
		return KnownErasures{}
	}
	k := KnownErasures{Listed: true, Inherited: p.Uint()}
	for range p.Count() {
		var id ErasureID
		copy(id[:], p.Take(uint64(len(id))))
		k.IDs = append(k.IDs, id)
	}
	return k
}
