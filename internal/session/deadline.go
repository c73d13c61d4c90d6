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

// ExpiryOf returns when a session expires, or nil for never, without reading its context. idle
// reports that the time comes from the session's idle time, so that each write moves it.
func ExpiryOf(r Reader, space, session string) (at *time.Time, idle bool, err error) {
	m, err := ShownHead(r, space, session)
	if err != nil || m.ExpiresAt() == 0 {
		return nil, false, err
	}
	_, fixed := m.deadline()
	return new(time.UnixMilli(int64(m.ExpiresAt())).UTC()), !fixed, nil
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
