package regionlink

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
)

func TestOutageIsUncertainForANewRegion(t *testing.T) {
	t.Parallel()
	in := func(name string) *region.Map {
		return &region.Map{Regions: []string{"eu", "us"}, Rules: []region.Rule{{Pattern: "*", Regions: []string{name}}}}
	}
	for what, c := range map[string]struct {
		report  Report
		lag     Lag
		certain bool
	}{
		"fetches, and has not reported yet": {Report{}, Lag{Counting: true}, false},
		"has stopped fetching":              {Report{}, Lag{Counting: true, Silent: AwayAfter}, true},
		"has never fetched":                 {Report{}, Lag{}, true},
		"has stopped reporting":             {Report{Map: 1}, Lag{Counting: true}, true},
	} {
		list := Standings{{Region: "eu", Report: Report{Lags: map[string]Lag{"us": c.lag}}}, {Region: "us", Report: c.report, Away: true, Silent: time.Hour}}
		if why, certain := list.Outage(in("eu"), in("us"), "*"); why == "" || certain != c.certain {
			t.Errorf("a region that %s: %q, certain: %t", what, why, certain)
		}
	}
}
