package session

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// SetExpiry says when the session expires, whatever is written to it until then: at a time,
// or after In. It takes the place of the idle time that the session was opened with.
type SetExpiry struct {
	At    time.Time // zero: In counts
	In    time.Duration
	Never bool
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

// NeverExpires is how a [CopiedChange] says that.
const NeverExpires = "never"

// CopiedDeadline reads what the change says of the expiry.
func CopiedDeadline(c *CopiedChange) (Deadline, error) {
	if c.Expiry == "" || c.Expiry == NeverExpires {
		return Deadline{Never: c.Expiry != ""}, nil
	}
	after, err := time.ParseDuration(c.Expiry)
	x := Deadline{After: after}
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

// StoredDeadline is a [Deadline] that no other one has seen.
type StoredDeadline struct {
	Dot     vclock.Dot
	Made    uint64 // milliseconds
	After   uint64 // likewise
	Never   bool
	Trusted bool // the author's clock was vouched for
}

// deadline gives the one that counts: of concurrent ones the latest; "never" is later than any time.
func (m *Head) deadline() (last StoredDeadline, ok bool) {
	for i, d := range m.Deadlines {
		if i == 0 || !last.Never && (d.Never || d.Made+d.After > last.Made+last.After) {
			last = d
		}
	}
	return last, len(m.Deadlines) > 0
}

func (m *Head) appendDeadlines(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(m.Deadlines)))
	for _, d := range m.Deadlines {
		b = binary.AppendUvarint(binary.AppendUvarint(PackDot(b, d.Dot), d.Made), d.After)
		b = append(b, byte(BoolNumber(d.Never)|BoolNumber(d.Trusted)<<1))
	}
	return b
}

func (p *Unpacker) deadlines() []StoredDeadline {
	var list []StoredDeadline
	for range p.Count() {
		d := StoredDeadline{Dot: p.Dot(), Made: p.Uint(), After: p.Uint()}
		flags := p.Byte()
		d.Never, d.Trusted = flags&1 != 0, flags&2 != 0
		list = append(list, d)
	}
	return list
}
