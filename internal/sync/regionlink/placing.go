package regionlink

import (
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/region"
)

// Unfilled says what the joining regions of a placing still wait for. It is empty when each of them has what the serving
// regions had when they learned of the map. A serving region that is away is not waited for if the placing insists.
func (list Standings) Unfilled(placed *region.Map, p region.Placing) string {
	rule := placed.Rule(p.Pattern)
	for _, from := range rule.Regions {
		for _, to := range rule.Joining {
			switch lag := list.Of(from).Report.Lags[to]; {
			case !placed.Has(from) || !slices.Contains(p.Regions, to) || lag.Filled == placed.Number:
			case list.Of(from).Away && !list.Of(to).Away && p.Force:
			case list.Of(from).Away && !list.Of(to).Away:
				return fmt.Sprintf("%s does not answer; with --force, %s serves what it has and gets the rest later", from, to)
			case list.Of(to).Away:
				return fmt.Sprintf("%s and %s are not both ready and connected", from, to)
			case lag.Ops > 0:
				return fmt.Sprintf("%s lacks %d ops of %s", to, lag.Ops, from)
			default:
				return fmt.Sprintf("%s compares its spaces with %s", to, from)
			}
		}
	}
	return ""
}

// TakesBack reports whether a placing only undoes a rule that its regions never heard of, because they are away. The former
// regions then still have their copies, since nobody has confirmed them, and need not wait to be filled.
func (list Standings) TakesBack(placed *region.Map, p region.Placing) bool {
	rule := placed.Rule(p.Pattern)
	unaware := func(name string) bool {
		of := list.Of(name)
		return of.Away && 0 < of.Report.Map && of.Report.Map < rule.Set.Number
	}
	hadCopy := func(name string) bool { return slices.Contains(rule.Regions, name) || slices.Contains(rule.Left, name) }
	return all(rule.Regions, unaware) && all(p.Regions, hadCopy)
}

// Outage says why the step from one map to the next would leave the spaces of a pattern without a region that answers. It is
// empty if it would not, or if they have none now. certain is false while it is too early to know; see [Standings.down].
func (list Standings) Outage(now, next *region.Map, pattern string) (why string, certain bool) {
	away := func(name string) bool { return list.Of(name).Away }
	regions := next.Rule(pattern).Regions
	if !all(regions, away) || all(now.Rule(pattern).Regions, away) {
		return "", false
	}
	return fmt.Sprintf("%s would be served only by %s, which does not answer", pattern, strings.Join(regions, ", ")), all(regions, list.down)
}

// down reports whether a region has been silent for long enough to count as down. A region that has just joined may fetch
// its copy before its first report arrives, and is not down then.
func (list Standings) down(name string) bool {
	fetches := slices.ContainsFunc(list, func(from Standing) bool {
		lag := from.Report.Lags[name]
		return lag.Counting && lag.Silent < AwayAfter
	})
	of := list.Of(name)
	return of.Silent >= AwayAfter && (of.Report.Map != 0 || !fetches)
}

func all(names []string, holds func(string) bool) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !holds(name) })
}

// Step returns the next map of a placing. waits is empty if that is the last one. The error is [region.ErrOutage] for a placing
// that would cause an outage and does not insist.
func (list Standings) Step(placed, filling, final *region.Map, p region.Placing) (next *region.Map, waits string, _ error) {
	if list.TakesBack(placed, p) {
		p.Force = true
	}
	if waits = list.Unfilled(filling, p); waits != "" {
		return filling, waits, nil
	}
	switch why, certain := list.Outage(placed, final, p.Pattern); {
	case why == "" || p.Force:
		return final, "", nil
	case certain:
		return nil, "", fmt.Errorf("%s: %w", why, region.ErrOutage)
	default:
		return placed, why, nil
	}
}
