package excerpt

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// Range is a range of dates. Both ends belong to it, and a zero end is open.
type Range struct{ From, Until time.Time }

// IsOpen reports whether the range has all dates.
func (r Range) IsOpen() bool { return r.From.IsZero() && r.Until.IsZero() }

// Has reports whether a time lies in the range.
func (r Range) Has(at time.Time) bool {
	return !at.Before(r.From) && (r.Until.IsZero() || !at.After(r.Until))
}

// Cut reduces the whole copy of a session to the messages in the range. It reports whether the export has the session,
// which it does if a message is left or the range is open. shared says that [ForLabel] has taken messages out already.
//
// So that the rest can be imported, a message whose parent is left out gets the message before it as its parent.
func (r Range) Cut(whole *session.Copy, shared bool) bool {
	if r.IsOpen() && !shared {
		return true
	}
	kept, before := map[string]bool{}, ""
	for i := range whole.Messages {
		m := &whole.Messages[i].Message
		if r.Has(m.At) {
			kept[m.ID] = true
		}
	}
	keepMessages(whole, kept, true)
	for i := range whole.Messages {
		m, record := &whole.Messages[i].Message, &whole.Messages[i].Record
		if m.Parent != "" && !kept[m.Parent] {
			m.Parent = before
		}
		if record.Call != "" && !kept[session.CallerOf(record.Call)] {
			record.Call = "-"
		}
		before = m.ID
	}
	return r.IsOpen() || len(kept) > 0
}
