package waiting

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/vclock"
)

// Summaries says, by space and stored id, since when sessions have an open approval. The count and the order of the list need
// no more. A summary holds for one version of its session, so no write has to update it, and it never hides a session.
// Nobody changes the summaries that a list has returned.
type Summaries map[string]map[string]summary

type summary struct {
	version    vclock.Vector
	firstAsked time.Time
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

// firstAsked returns when the oldest open approval of a session was asked for, or the zero time. settled is that of
// [openApprovals]. [Summaries.keepOnly] must have been called with the session.
func (all Summaries) firstAsked(src *session.Source) (at time.Time, settled bool, _ error) {
	found, ok := all[src.Space][src.Session]
	if ok && found.version.Compare(src.Head.Vector) == vclock.Equal {
		return found.firstAsked, false, nil
	}
	open, settled, err := openApprovals(src)
	if len(open) == 0 || err != nil {
		return time.Time{}, settled, err
	}
	all[src.Space][src.Session] = summary{src.Head.Vector, open[0].AskedAt}
	return open[0].AskedAt, false, nil
}

// openApprovals returns the open approvals of a session that has their label. settled says that the label has outlasted its
// approvals: two sites have each closed one of two, or a redaction has closed the last one. A label that a client has set itself is
// never settled.
func openApprovals(src *session.Source) (open []approvals.Approval, settled bool, _ error) {
	rec := approvals.RecordOf(src)
	open, err := rec.Open()
	if len(open) > 0 || err != nil {
		return open, false, err
	}
	for _, write := range Approval.ranks(src.Head) {
		if wrote, err := rec.Wrote(write.Dot); !wrote {
			return nil, false, err
		}
	}
	return nil, true, nil
}
