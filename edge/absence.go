package edge

import (
	"cmp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
)

// absences remembers why the edge was last without the core.
type absences struct {
	unstored atomic.Bool // an attachment has ended because of the store, and the core has not been told

	mu       sync.Mutex // guards what follows
	since    time.Time  // zero while the edge is attached
	cause    string     // what began the absence
	obstacle string     // what last kept the edge from attaching
	last     service.Absence
}

// begin notes a loss of the core. The first cause counts.
func (a *absences) begin(now time.Time, cause string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.since.IsZero() {
		a.since, a.cause, a.obstacle = now, cause, ""
	}
}

// detached notes the end of an attachment.
func (a *absences) detached(now time.Time, f protocol.AttachmentLost) {
	if f.Reason == "ingest" {
		f.Reason = "the edge could not store what it received"
		a.unstored.Store(true)
	}
	a.begin(now, "the attachment to "+f.Core+" ended: "+f.Reason)
}

// hindered notes why an attempt to return has failed; empty: not known.
func (a *absences) hindered(why string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.obstacle = cmp.Or(why, a.obstacle)
}

// end notes an attach. The length of the absence is right even if the clock was set meanwhile.
func (a *absences) end(now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.since.IsZero() {
		return
	}
	why := a.cause
	if a.obstacle != "" {
		why += "; then " + a.obstacle
	}
	a.last = service.Absence{Since: now.Add(-now.Sub(a.since)).UTC().Truncate(time.Second), Until: now.UTC().Truncate(time.Second), Why: process.ScrubText(why)}
	a.since = time.Time{}
}

// latest returns the last absence that has ended, or the zero value.
func (a *absences) latest() service.Absence {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.last
}

// linkLoss words the error with which the link went down.
func linkLoss(err error) string {
	if err == nil {
		return "the edge closed the link to try another core node"
	}
	return "the link was lost: " + strings.Replace(err.Error(), "nats: stale connection", "the line went silent", 1)
}
