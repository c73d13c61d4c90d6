package waiting

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/vclock"
)

// Summaries says, by space and stored id, what the open approvals of sessions mean for the count and the order of the list.
// A summary holds for one version of its session, so no write has to update it, and it never hides a session.
// Nobody changes the summaries that a list has returned.
type Summaries map[string]map[string]summary

// Each time of a summary is the earliest among the open approvals, or zero.
type summary struct {
	version vclock.Vector
	asked   time.Time
	failed  time.Time
	expires time.Time // the summary holds only until then
	// settled says that the label has outlasted its approvals: two sites have each closed one of two, or a redaction or a
	// deadline has closed the last one. A label that a client has set itself is never settled.
	settled bool
}

// keepOnly replaces the summaries of a space with a copy that has only those of some sessions.
func (all Summaries) keepOnly(space string, ids []string) {
	kept := map[string]summary{}
	for _, id := range ids {
		found, ok := all[space][id]
		if ok {
			kept[id] = found
		}
	}
	all[space] = kept
	if len(ids) == 0 {
		delete(all, space)
	}
}

// of returns the summary of a session that has the label of approvals. [Summaries.keepOnly] must have been called with the session.
func (all Summaries) of(src *session.Source, now time.Time) (summary, error) {
	sum, ok := all[src.Space][src.Session]
	if ok && sum.version.Compare(src.Head.Vector) == vclock.Equal && (sum.expires.IsZero() || now.Before(sum.expires)) {
		return sum, nil
	}
	sum = summary{version: src.Head.Vector}
	rec := approvals.RecordOf(src, now)
	for a, err := range rec.Open() {
		if err != nil {
			return summary{}, err
		}
		sum.asked, sum.expires = earlier(sum.asked, a.AskedAt), earlier(sum.expires, a.ExpiresAt())
		if a.Failure != nil {
			sum.failed = earlier(sum.failed, a.Failure.At)
		}
	}
	if !sum.asked.IsZero() {
		all[src.Space][src.Session] = sum
		return sum, nil
	}
	for _, write := range Approval.ranks(src.Head) {
		if wrote, err := rec.Wrote(write.Dot); !wrote {
			return sum, err
		}
	}
	sum.settled = true
	return sum, nil
}

// earlier returns the earlier of two times, of which the zero time is none.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
