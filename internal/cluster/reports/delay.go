package reports

import (
	"time"

	"github.com/causeway-sync/causeway/internal/service"
)

// noteOwed takes what an edge's core node says that it still owes the edge; r.mu is held.
func (r *Reports) noteOwed(name string, owed time.Duration, now time.Time) {
	h := r.heard[name]
	r.delays[name] = r.delays[name].Next(owed, h.Behind || h.LacksFiles, now)
}

// measured reports whether silence about a delay means that an edge has none; r.mu is held.
func (r *Reports) measured(e *service.EdgeStatus, now time.Time) bool {
	return e.Core == r.cfg.Node || now.Sub(r.rosters[e.Core]) < rosterLost
}
