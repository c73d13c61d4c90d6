// Package keyexpiry decides when a Redis key ends before its session. A string, hash or set stays in the session's context
// until the key is written again, so the Redis endpoint and all other readers must leave it out. list.go does that for a list. See
// internal/session/keydeadline.go for the deadlines that spare a session.
//
// Deadlines are milliseconds since 1970. A part is the member of the context, below "redis", that has one key.
package keyexpiry

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
)

const partsPath = "/" + session.KeysMember + "/"

// valueFields are the fields of a part that have the key's value. The others have its name, its deadline and marks.
var valueFields = []string{"string", "added", "hash", "sums", "names", "set"}

// PartDeadline returns the deadline of a part that has a value, or 0 if the session's deadline applies. stored is the
// part's field "until", or 0. alone reports whether the session has no other part.
func PartDeadline(src *session.Source, part string, stored int64, alone func() (bool, error)) (int64, error) {
	d, spares := src.Head.SparingDeadline()
	if !spares && (stored == 0 || src.Head.Lasting == 0) {
		return stored, nil
	}
	until, given := int64(d.Made+d.After), d.Made
	if stored != 0 {
		op, err := writerOf(src, part, "until")
		if err != nil {
			return 0, err
		}
		until, given = stored, op.Made().Wall
	}
	value, err := writerOf(src, part, "string")
	if err != nil || value.Made().Wall <= given {
		return until, err
	}
	lasts := value.Lasting
	if !lasts && src.Head.Lasting > given {
		lasts, err = alone()
	}
	if lasts {
		return 0, err
	}
	return until, err
}

func fieldOf(src *session.Source, part, field string) (_ conflict.Value, shown bool, _ error) {
	key := session.NamedKey(src.Space, src.Session, session.RecRegister, partsPath+part+"/"+field)
	reg, _, err := session.ReadNamed(src.Reader, key, conflict.DecodeRegister)
	v, shown := reg.Shown()
	return v, shown, err
}

// writerOf returns the op whose value a field of a part shows, or the zero op.
func writerOf(src *session.Source, part, field string) (op session.Op, _ error) {
	v, shown, err := fieldOf(src, part, field)
	if shown {
		op, _, err = session.OutlineAt(src.Reader, src.Space, v.Dot)
	}
	return op, err
}

// Clock is the time by which keys expire.
type Clock struct {
	Now   time.Time
	Doubt time.Duration // how much later it may be
	Past  bool          // Now is an earlier moment, so a key that has lapsed since does not count as expired
}

// ClockAt returns the earlier of a node's times. dispute is [timesync.Dispute].
func ClockAt(system time.Time, dispute time.Duration) Clock {
	return Clock{Now: system.Add(min(dispute, 0)), Doubt: dispute.Abs()}
}

// Check finds the values of expired keys in one session. It serves one read of the store.
type Check struct {
	Source *session.Source
	Clock  Clock

	expired   map[string]bool // by part
	list      *ExpiredList
	listKnown bool
}

// Hides reports whether a path of the context is in the value of an expired key.
func (c *Check) Hides(path string) (bool, error) {
	rest, inKeys := strings.CutPrefix(path, partsPath)
	part, rest, _ := strings.Cut(rest, "/")
	field, _, _ := strings.Cut(rest, "/")
	if !inKeys || !slices.Contains(valueFields, field) {
		return false, nil
	}
	if expired, known := c.expired[part]; known {
		return expired, nil
	}
	d, err := c.deadlineOf(part)
	if err != nil {
		return false, err
	}
	expired := d.At != 0 && d.End(c.Clock.Now, c.Clock.Doubt) <= c.Clock.Now.UnixMilli()
	if d.At != 0 && !expired && !c.Clock.Past {
		lapsed, _, err := fieldOf(c.Source, part, "lapsed") // a node has seen the deadline come, whatever the clock says now
		if err != nil {
			return false, err
		}
		expired = numberIn(lapsed.Data) == d.At
	}
	session.Assign(&c.expired, part, expired)
	return expired, nil
}

func (c *Check) deadlineOf(part string) (d timesync.Deadline, _ error) {
	until, _, err := fieldOf(c.Source, part, "until")
	if err != nil {
		return d, err
	}
	if d.At, err = PartDeadline(c.Source, part, numberIn(until.Data), c.hasOnePart); err != nil || d.At == 0 {
		return d, err
	}
	doubt, _, err := fieldOf(c.Source, part, "doubt")
	var fields [3]json.RawMessage
	if json.Unmarshal(doubt.Data, &fields) == nil && numberIn(fields[0]) == d.At { // otherwise it is that of an earlier deadline
		d.Set, d.Doubt = numberIn(fields[1]), numberIn(fields[2])
	}
	return d, err
}

// numberIn returns the integer in a JSON string. Any client may write to the context, so all other values count as 0.
func numberIn(value []byte) int64 {
	var text string
	if json.Unmarshal(value, &text) != nil {
		return 0
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0
	}
	return n
}
