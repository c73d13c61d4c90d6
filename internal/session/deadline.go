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
	m, err := shownMeta(r, space, session)
	if err != nil || m.expiresAt() == 0 {
		return nil, false, err
	}
	_, fixed := m.deadline()
	return new(time.UnixMilli(int64(m.expiresAt())).UTC()), !fixed, nil
}

// neverExpires is how a [CopiedChange] says that.
const neverExpires = "never"

// deadline reads what the change says of the expiry.
func (c *CopiedChange) deadline() (Deadline, error) {
	if c.Expiry == "" || c.Expiry == neverExpires {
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

// body makes the op's body; present is the node's time.
func (do *SetExpiry) body(present clocksync.Stamp) Deadline {
	x := Deadline{After: do.In, Never: do.Never}
	if !do.At.IsZero() {
		x.After = do.At.Sub(present.Time())
	}
	x.After = max(x.After, 0).Truncate(time.Millisecond)
	if x.Never {
		x.After = 0
	}
	return x
}

// deadline is a [Deadline] that no other one has seen.
type deadline struct {
	dot     vclock.Dot
	made    uint64 // milliseconds
	after   uint64 // likewise
	never   bool
	trusted bool // the author's clock was vouched for
}

func (x Deadline) apply(a *applier) error {
	if len(a.m.deadlines) > 0 {
		if err := a.noteReplacement(); err != nil {
			return err
		}
	}
	var rest []deadline
	for _, d := range a.m.deadlines {
		if !a.op.Deps.Covers(d.dot) {
			rest = append(rest, d)
		}
	}
	made := a.op.Made()
	d := deadline{a.op.Dot, made.Wall, uint64(x.After / time.Millisecond), x.Never, made.Trust == clocksync.Synced}
	at := len(rest)
	for at > 0 && rest[at-1].dot.Compare(d.dot) > 0 {
		at--
	}
	a.m.deadlines = append(rest[:at:at], append([]deadline{d}, rest[at:]...)...)
	return nil
}

// deadline gives the one that counts: of concurrent ones the latest; "never" is later than any time.
func (m *meta) deadline() (last deadline, ok bool) {
	for i, d := range m.deadlines {
		if i == 0 || !last.never && (d.never || d.made+d.after > last.made+last.after) {
			last = d
		}
	}
	return last, len(m.deadlines) > 0
}

func (m *meta) appendDeadlines(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(m.deadlines)))
	for _, d := range m.deadlines {
		b = binary.AppendUvarint(binary.AppendUvarint(packDot(b, d.dot), d.made), d.after)
		b = append(b, byte(boolNumber(d.never)|boolNumber(d.trusted)<<1))
	}
	return b
}

func (p *packed) deadlines() []deadline {
	var list []deadline
	for range p.count() {
		d := deadline{dot: p.dot(), made: p.uint(), after: p.uint()}
		flags := p.byte()
		d.never, d.trusted = flags&1 != 0, flags&2 != 0
		list = append(list, d)
	}
	return list
}
