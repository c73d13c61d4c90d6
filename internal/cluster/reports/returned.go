package reports

import (
	"time"

	"github.com/causeway-sync/causeway/internal/sync/health"
)

// askAgainEach, times the number of edges that are asked, is the pause between two requests for the report of one edge.
const askAgainEach = 10 * time.Millisecond

// ReturnProgress tells a restored core node how far the edges have sent their data back. done has an entry for each edge that
// has a report. The entry is true if the edge has reported since this node's start that it has nothing more to send
// back. returning lists the attached edges that are still sending.
func (r *Reports) ReturnProgress() (done map[string]bool, returning []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	done = make(map[string]bool, len(r.heard))
	for name, h := range r.heard {
		fresh := r.contacts[name].current && !moment(h.At).Before(r.started.Truncate(time.Millisecond))
		done[name] = fresh && hasReturned(h, r.started)
		if fresh && !done[name] {
			returning = append(returning, name)
		}
	}
	return done, returning
}

// hasReturned reports whether an edge has given back its trust records, and has sent all ops from before a moment.
func hasReturned(h health.Heard, since time.Time) bool {
	return !h.Comparing && (h.Backlog == 0 || moment(h.BacklogSince).After(since))
}

// RequestReports asks edges for their reports, which would otherwise come after [health.ReportEvery]. It asks many
// edges less often than few.
func (r *Reports) RequestReports(edges []string) {
	now, pause := time.Now(), time.Duration(len(edges))*askAgainEach
	var ask []string
	r.mu.Lock()
	for _, name := range edges {
		if now.Sub(r.asked[name]) > pause {
			r.asked[name], ask = now, append(ask, name)
		}
	}
	r.mu.Unlock()
	r.askForReports(ask)
}
