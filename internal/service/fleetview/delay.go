package fleetview

import (
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/health"
)

// saidFor is how long an edge's own word that it lacks something must stand. An edge says so for a moment at each
// attach, and takes that back only with its next report.
const saidFor = 2 * health.ReportEvery

// Delay follows how late an edge gets what the core has. The zero value is that of an edge which lacks nothing.
type Delay struct {
	since time.Time // zero: nothing is late
	long  bool      // it is more than an ordinary delay
}

// Next returns the delay after one more look at an attached edge. owed is the age of the oldest op that its core node
// has for it and that it has not confirmed. says is whether the edge's last report says that it lacks something.
//
// The core node's count begins again at each attach. The edge's word bridges that, so a link that flaps hides nothing.
func (d Delay) Next(owed time.Duration, says bool, now time.Time) Delay {
	late := owed >= health.BehindAfter
	if !late && !says {
		return Delay{}
	}
	if from := now.Add(-owed); d.since.IsZero() || !d.long && from.Before(d.since) {
		d.since = from
	}
	d.long = d.long || late || now.Sub(d.since) >= saidFor
	return d
}

// Sync returns [service.EdgeStatus.Sync] and [service.EdgeStatus.BehindSince] of an edge whose state is decided.
// measured says that both the edge and its core node are of releases that tell what [Delay.Next] needs.
func (d Delay) Sync(e *service.EdgeStatus, measured bool) (sync string, since *time.Time) {
	switch {
	case e.State != service.EdgeConnected || e.Stale:
		return service.SyncUnknown, nil
	case d.long:
		return service.SyncBehind, new(d.since.UTC())
	case !measured:
		return service.SyncUnknown, nil
	}
	return service.SyncLevel, nil
}
