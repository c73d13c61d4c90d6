package session

import (
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// Head is the record of a session that every read and write starts from. A slot is a position in the session's log at this node.
//
// Invariant: Firsts has one entry for each origin of [Head.listed], in its order; every op that Vector covers has a slot in 1 … Slots.
type Head struct {
	Erased       bool
	Emptied      bool // emptied ops have arrived, so the session is erased and the erasure will follow
	HasRegisters bool // false means that no such records exist, which saves a lookup; likewise below
	HasCounters  bool
	HasSets      bool
	HasEdits     bool
	PutAgain     bool
	HasRepeats   bool // several ops of one request have written items; see merge/repeat.go
	Replacing    bool // the session has an undated [Replacement]
	BesideKeys   bool // the context has records outside [KeysMember]
	HasTexts     bool
	HasStubs     bool
	HasTools     bool
	HasContested bool // there is a [ContestedKey]
	HasHearsay   bool // there may be something for package copies to settle
	HasHoles     bool // ops were applied without their causes; see [merge.Holes]
	Unnamed      bool // there is no RecMessage record; false if an earlier release wrote the head
	Incomplete   bool // an earlier release wrote the head, and kept no Top or no [SystemKey]; only until migration 14
	Vector       vclock.Vector
	Firsts       []uint64 // slot of the first op of each origin
	wide         wideHead // set if most origins of Vector are in a separate record
	Slots        uint64   // last slot used
	Purged       uint64   // slots that Purge has emptied
	Messages     uint64
	Updated      clocksync.Stamp // latest stamp of an op other than an expiry
	Latest       clocksync.Stamp // latest [Op.Made]
	Top          clocksync.Stamp // highest rank of an op
	LastClock    uint64          // latest wall time of an [Op.Clock]; 0 if there is none
	Lasting      uint64          // latest wall time of an op with [Op].Lasting; 0 if there is none
	Bucket       uint64          // position in the activity index; 0: not listed
	ExpiryIndex  uint64          // position in the expiry index; 0: not listed
	Opens        []Opening       // by rank, smallest first; the first one decides
	Life         conflict.Lifecycle
	Line         conflict.Timeline // perhaps without its older runs
	Older        olderRuns
	Listing      Listing
	Owner        OwnerState
	Removals     Removals
	Tail         Tail
	Expiry       *ExpiryState
	OverIndex    uint64           // position in the index of sessions that are over; 0: not listed
	Forgotten    bool             // erased only by [Erase.Forget]
	Deadlines    []StoredDeadline // by dot
	Relabels     []LabelValue     // current values from label changes; see [LabelValue.Compare]
	LostDefaults []LostDefault    // by key and dot
	Earlier      bool             // with Erased: so are all earlier sessions of the name
	Erasing      bool             // with Forgotten: more parts of the erasure will follow; see [Erase.More]
	Cleared      bool             // with Forgotten: the next session of the name continues this one
	Known        vclock.Vector    // with Forgotten, until the purge: the ops that the erasure covers; others are late

	InConflictIndex bool // the label index has the session under [ConflictsHash]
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

	// Knew is a copy from the op, for the case that the op is lost; see [Recall]. It is zero in a head of release 0.7.0.
	Knew KnownErasures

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
	if m.Unused() {
		m.Deadlines = nil
	}
	m.follow(op.Deps)
	m.Cover(op.Dot)
	m.Latest = LaterStamp(m.Latest, op.Made())
	m.Top = HigherStamp(m.Top, op.Stamp)
	return m.Slots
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

func PutHead(tx Tx, space, session string, m *Head) error {
	if err := PutEncoded(tx, HeadKey(space, session), m.Append); err != nil {
		return fmt.Errorf("store head of session %s: %w", session, err)
	}
	return nil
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

// Active returns the time of the last write other than an expiry.
func (m *Head) Active() clocksync.Stamp {
	return LaterStamp(m.Updated, clocksync.Stamp{Wall: m.LastClock})
}
