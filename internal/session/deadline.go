package session

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// SetExpiry sets a fixed time of expiry, which later writes do not move. It replaces the idle time that the session was opened with.
type SetExpiry struct {
	At    time.Time // if zero, the session expires after In
	In    time.Duration
	Never bool
	// IfUnused has any later or concurrent write cancel the expiry; see [Deadline.Unused].
	IfUnused bool
	// OfKeys and Lifts are as in [Deadline].
	OfKeys, Lifts bool
}

func (SetExpiry) isAction() {}

// Expiry says when a session expires.
type Expiry struct {
	At   *time.Time // nil: never
	Idle bool       // At comes from the session's idle time, so each write moves it
	// Unsure is the span that ends at At, if the clock at its beginning may have been behind; otherwise 0. At may then be too
	// early, and only the sweep can tell when the span has passed.
	Unsure time.Duration
}

// ReadExpiry returns the expiry of a session without reading its context.
func ReadExpiry(r Reader, space, session string) (Expiry, error) {
	m, err := ShownHead(r, space, session)
	if err != nil || m.ExpiresAt() == 0 {
		return Expiry{}, err
	}
	d, fixed := m.deadline()
	x := Expiry{At: new(time.UnixMilli(int64(m.ExpiresAt())).UTC()), Idle: !fixed}
	if !fixed {
		if m.LastClock == m.Updated.Wall { // the last write has an [Op.Clock] that it did not need for its rank
			x.Unsure = m.Opens[0].TTL
		}
		return x, nil
	}
	if d.Trusted {
		return x, nil
	}
	clock, err := m.ClockOf(r, space, d.Dot) // a deadline has no rank, so it has a clock only if that is in doubt
	if !clock.IsZero() {
		x.Unsure = time.Duration(d.After) * time.Millisecond
	}
	return x, err
}

// ExpiryOf returns [Expiry.At] and [Expiry.Idle] of a session.
func ExpiryOf(r Reader, space, session string) (at *time.Time, idle bool, err error) {
	x, err := ReadExpiry(r, space, session)
	return x.At, x.Idle, err
}

// NeverExpires is the [CopiedChange.Expiry] of a session that never expires.
const NeverExpires = "never"

// CopiedDeadline parses [CopiedChange.Expiry].
func CopiedDeadline(c *CopiedChange) (Deadline, error) {
	if c.Expiry == "" || c.Expiry == NeverExpires {
		return Deadline{Never: c.Expiry != ""}, nil
	}
	after, err := time.ParseDuration(c.Expiry)
	x := Deadline{After: after, OfKeys: c.OfKeys}
	if err != nil || validBody(x) != nil {
		return x, fmt.Errorf("expiry is %.40q: %w", c.Expiry, ErrInvalid)
	}
	return x, nil
}

func (do *SetExpiry) check() error {
	if do.In < 0 || !do.At.IsZero() && (do.At.UnixMilli() <= 0 || do.At.UnixMilli() > clocksync.MaxWall) {
		return fmt.Errorf("time of expiry: %w", ErrInvalid)
	}
	return nil
}

// StoredDeadline is a [Deadline] that no later one has replaced.
type StoredDeadline struct {
	Dot      vclock.Dot
	Made     uint64 // milliseconds
	After    uint64 // milliseconds
	Never    bool
	Trusted  bool // the author's clock was synchronised
	IfUnused bool // see [Deadline.Unused]
	OfKeys   bool
}

// Unused reports whether the last op of the session is a deadline that the next op cancels. That deadline has replaced all others.
func (m *Head) Unused() bool { return len(m.Deadlines) == 1 && m.Deadlines[0].IfUnused }

// deadline returns the deadline in force: the latest of the concurrent ones. "Never" is later than any time.
func (m *Head) deadline() (last StoredDeadline, ok bool) {
	for _, d := range m.Deadlines {
		if !m.spares(d) && (!ok || !last.Never && (d.Never || d.Made+d.After > last.Made+last.After)) {
			last, ok = d, true
		}
	}
	return last, ok
}

func (m *Head) appendDeadlines(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(m.Deadlines)))
	for _, d := range m.Deadlines {
		b = binary.AppendUvarint(binary.AppendUvarint(PackDot(b, d.Dot), d.Made), d.After)
		b = append(b, byte(BoolNumber(d.Never)|BoolNumber(d.Trusted)<<1|BoolNumber(d.IfUnused)<<2|BoolNumber(d.OfKeys)<<3))
	}
	return b
}

func (p *Unpacker) deadlines() []StoredDeadline {
	var list []StoredDeadline
	for range p.Count() {
		d := StoredDeadline{Dot: p.Dot(), Made: p.Uint(), After: p.Uint()}
		flags := p.Byte()
		d.Never, d.Trusted, d.IfUnused, d.OfKeys = flags&1 != 0, flags&2 != 0, flags&4 != 0, flags&8 != 0
		list = append(list, d)
	}
	return list
}
