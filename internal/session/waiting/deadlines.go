package waiting

import (
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
)

// Deadline says when an open approval closes by itself.
type Deadline struct {
	At      time.Time
	Session string
	AskedAt string // the node that stored the request
	Expiry  session.RecordApproval
}

// Deadlines returns the deadlines of the open approvals in some sessions of a space. Without ids it reads all sessions that have
// the label of approvals. A damaged session hides no other: the list comes with its error.
func Deadlines(r session.Reader, space string, ids []string) (list []Deadline, failed error) {
	if ids == nil {
		ids, failed = Approval.sessions(r, space)
	}
	for _, id := range ids {
		m, err := session.HeadAt(r, space, id)
		failed = errors.Join(failed, err)
		if m == nil || !m.Visible() {
			continue
		}
		for a, err := range approvals.RecordOf(&session.Source{Reader: r, Space: space, Session: id, Head: m}, time.Time{}).Open() {
			failed = errors.Join(failed, err)
			if a != nil && !a.ExpiresAt().IsZero() {
				list = append(list, Deadline{a.ExpiresAt(), id, a.AskedAtNode(), a.Expiry()})
			}
		}
	}
	return list, failed
}

// sessions returns the stored ids of the sessions of a space that have the label of the reason. With an error it returns those
// that it could read.
func (r Reason) sessions(stored session.Reader, space string) (ids []string, _ error) {
	prefix := session.LabelPrefix(space, r.hash())
	for e, err := range stored.Scan(prefix, nil, false) {
		if err != nil {
			return ids, fmt.Errorf("scan labels: %w", err)
		}
		ids = append(ids, string(e.Key[len(prefix):]))
	}
	return ids, nil
}
