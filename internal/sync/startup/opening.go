package startup

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/sync/health"
)

// Opening is what the store found out about itself when it was opened.
type Opening struct {
	Lost        bool   // acknowledged commits may be gone
	Unconfirmed bool   // with Lost: the high-water file is unusable, so that this is not known
	Committed   uint64 // with Lost: the last commit that was acknowledged
	Found       uint64 // with Lost: the last commit that is there
	Moved       bool   // the data directory is a copy or was restored
	Foreign     bool   // an earlier version has written since this one did
}

// Doubt gives why the node may not go on writing under the origin that the store
// keeps: numbers could be used twice. The zero Problem says that it may. Why is
// the short form, for the log.
func (o Opening) Doubt() (p health.Problem, why string) {
	switch {
	case o.Lost && o.Unconfirmed:
		why = "the high-water file is missing or damaged"
		return health.Problem{Name: "high_water_unusable", Detail: why + ": whether commits were lost is not known"}, why
	case o.Lost:
		return health.Problem{Name: "store_lost_commits", Detail: fmt.Sprintf(
			"the store held %d commits at start, %d had been acknowledged; what the core has is fetched again",
			o.Found, o.Committed)}, "the store lost acknowledged commits"
	case o.Moved:
		why = "the data directory is a copy or was restored"
		return health.Problem{Name: "store_moved", Detail: why}, why
	default:
		return health.Problem{}, ""
	}
}
