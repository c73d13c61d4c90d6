package rollouts

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/service"
)

// fleet finds the edges of a rollout among the reports of all edges.
type fleet struct {
	users   map[string][]*service.RolloutReport // by [topic.name]
	unheard []*service.RolloutReport            // the edges that may use more than their reports say
}

func fleetOf(all []service.RolloutReport) fleet {
	f := fleet{users: map[string][]*service.RolloutReport{}}
	for i := range all {
		report := &all[i]
		if report.MayUse != nil {
			f.unheard = append(f.unheard, report)
		}
		for _, use := range report.Uses {
			name := topic{use.Space, use.Session}.name()
			if users := f.users[name]; len(users) == 0 || users[len(users)-1] != report {
				f.users[name] = append(users, report)
			}
		}
	}
	return f
}

// edges returns the edges that use a rollout, by name. If the rollout was erased and started again, an edge that has slept
// since then uses it too, but has said nothing of its versions.
func (f fleet) edges(at topic) []rollout.Edge {
	users := f.users[at.name()]
	edges := make([]rollout.Edge, 0, len(users))
	listed := make(map[string]bool, len(users))
	for _, report := range users {
		e := rollout.Edge{Node: report.Node, Here: report.Here, Gone: report.Gone}
		for _, use := range report.Uses {
			if (topic{use.Space, use.Session}) == at {
				e.Version, e.Good, e.Refused, e.Why = use.Version, use.Good, use.Refused, use.Why
			}
		}
		edges = append(edges, e)
		listed[e.Node] = true
	}
	for _, report := range f.unheard {
		if !listed[report.Node] && !report.Gone && report.MayUse(at.space) {
			edges = append(edges, rollout.Edge{Node: report.Node, Unheard: true})
		}
	}
	slices.SortFunc(edges, func(a, b rollout.Edge) int { return cmp.Compare(a.Node, b.Node) })
	return edges
}

// countOthers counts the edges that are known not to use a rollout. edges is the answer of [fleet.edges].
func countOthers(all []service.RolloutReport, edges []rollout.Edge) (count int) {
	for i := range all {
		_, uses := slices.BinarySearchFunc(edges, all[i].Node, func(e rollout.Edge, name string) int { return cmp.Compare(e.Node, name) })
		if !uses && all[i].MayUse == nil {
			count++
		}
	}
	return count
}
