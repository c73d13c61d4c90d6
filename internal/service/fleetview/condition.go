package fleetview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
)

// The values of [service.EdgeStatus.Condition].
const (
	TooOld   = service.EdgeTooOld
	Stalled  = service.EdgeStalled
	Away     = service.EdgeAway
	Behind   = service.SyncBehind
	Lagging  = "lagging"
	Degraded = "degraded"
	Unknown  = service.EdgeUnknown
	Well     = "well"
)

// Conditions lists them, the worst first.
var Conditions = []string{TooOld, Stalled, Away, Behind, Lagging, Degraded, Unknown, Well}

// laggingAfter is the age from which a backlog is trouble. A report may be 15 s old, and a busy edge always has a backlog.
const laggingAfter = time.Minute

// Condition returns the worst that is true of an edge.
func Condition(e *service.EdgeStatus, now time.Time) string {
	switch {
	case e.State == service.EdgeTooOld:
		return TooOld
	case e.State == service.EdgeStalled:
		return Stalled
	case e.State == service.EdgeAway:
		return Away
	case e.State != service.EdgeConnected || e.Stale:
		return Unknown
	case e.Sync == service.SyncBehind:
		return Behind
	case e.BacklogSince != nil && now.Sub(*e.BacklogSince) >= laggingAfter:
		return Lagging
	case len(e.Degraded) > 0:
		return Degraded
	case e.Sync != service.SyncLevel:
		return Unknown
	}
	return Well
}

// worstFirst orders edges by their condition, then by how long that has lasted, then by name.
func worstFirst(a, b *service.EdgeStatus) int {
	if a.Condition != b.Condition {
		return cmp.Compare(slices.Index(Conditions, a.Condition), slices.Index(Conditions, b.Condition))
	}
	if order := began(a).Compare(began(b)); order != 0 {
		return order
	}
	return byName(a.Node, b.Node)
}

// began returns since when an edge is in its condition, or zero if the condition has no such time.
func began(e *service.EdgeStatus) time.Time {
	switch {
	case e.Condition == Away:
		return e.Contact
	case e.Condition == Behind && e.BehindSince != nil:
		return *e.BehindSince
	case e.Condition == Lagging && e.BacklogSince != nil:
		return *e.BacklogSince
	case (e.Condition == Degraded || e.Condition == Stalled) && len(e.Degraded) > 0:
		return slices.MinFunc(e.Degraded, func(a, b service.EdgeMode) int { return a.Since.Compare(b.Since) }).Since
	}
	return time.Time{}
}

// byName puts till-2 before till-10.
func byName(a, b string) int {
	const digits = "0123456789"
	return cmp.Or(strings.Compare(strings.TrimRight(a, digits), strings.TrimRight(b, digits)), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
}
