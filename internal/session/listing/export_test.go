package listing

import "github.com/causeway-sync/causeway/internal/session"

// Private names that the external tests use.

const (
	RareLabel      = rareLabel
	RecentSessions = recentSessions
)

type Place = place

var CutHeadKey = cutHeadKey

// RecentOf returns a Recent that keeps n sessions.
func RecentOf(n int) Recent { return Recent{fewer: recentSessions - n} }

func (r *Recent) Len() int { return len(r.entries) }

func (q *ListQuery) Matches(m *session.Head) bool { return q.matches("", m) }
