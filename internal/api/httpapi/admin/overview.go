package admin

import (
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/fleetview"
)

// overviewAnswer is all that the console's page Sites shows. It has no list of a whole large fleet.
type overviewAnswer struct {
	Fleet   fleetview.View    `json:"fleet" doc:"without a selection or a page: all edges of a small fleet, or the worst of a large one"`
	Unheard int               `json:"unheard" doc:"edges that have joined this region, and of which this core node has no report"`
	Gaps    []service.EdgeGap `json:"gaps,omitempty" doc:"the regions whose edges are missing, or are listed as they were earlier"`
	Members []service.Member  `json:"members" doc:"the nodes that gossip tells of; in a large fleet only the core nodes and the listed edges"`
	Status  service.Status    `json:"status" doc:"the brief status, but only with the spaces that have a backlog; in a large fleet it names only the listed edges"`
}

// overviewQuery has the parameters that select edges or a page.
var overviewQuery = []string{"condition", "release", "model", "degraded", "attached_to", "region", "search", "offset", "limit"}

func (a *Handlers) overview(w http.ResponseWriter, r *http.Request) error {
	q := parse.NewQuery(r)
	selection := fleetview.Query{Condition: q.OneOf("condition", append([]string{""}, fleetview.Conditions...)...),
		Release: q.String("release"), Model: q.String("model"), Mode: q.String("degraded"), Core: q.String("attached_to"),
		Region: q.String("region"), Search: q.String("search"), Offset: q.Offset(), Limit: q.Limit()}
	past := q.Flag("past")
	if q.Err != nil {
		return q.Err
	}
	s, err := a.svc.Status(service.WithAllEdges(service.WithBrief(r.Context())))
	if err != nil {
		return err
	}
	var view fleetview.View
	if slices.ContainsFunc(overviewQuery, q.Values.Has) {
		view = fleetview.Select(s.Edges, selection)
	} else {
		view = fleetview.FirstScreen(s.Edges)
	}
	if !past {
		dropPasts(view.Edges)
	}
	return exchange.Reply(w, http.StatusOK, overviewOf(s, view))
}

// overviewOf leaves out of a status what grows with the fleet.
func overviewOf(s service.Status, view fleetview.View) *overviewAnswer {
	listed := make(map[string]bool, len(view.Edges))
	for i := range view.Edges {
		listed[view.Edges[i].Node] = true
	}
	omitted := func(node string) bool { return view.Large && !listed[node] }
	answer := &overviewAnswer{Fleet: view, Gaps: s.EdgeGaps, Members: []service.Member{}}
	if s.Gossip != nil {
		answer.Members = without(s.Gossip.Members, func(m service.Member) bool { return m.Role != "core" && omitted(m.Node) })
	}
	if s.Core != nil {
		core := *s.Core
		core.Attached = without(core.Attached, omitted)
		s.Core, answer.Unheard = &core, len(core.Unheard)
	}
	s.Spaces = without(s.Spaces, func(space service.SpaceStatus) bool { return space.Backlog == 0 })
	s.Clock.Edges = without(s.Clock.Edges, func(c service.EdgeClock) bool { return omitted(c.Node) })
	s.Clock.History = nil
	answer.Status = s
	return answer
}

// without returns a new list, which is never nil.
func without[T service.Member | service.SpaceStatus | service.EdgeClock | string](list []T, drop func(T) bool) []T {
	return slices.DeleteFunc(append([]T{}, list...), drop)
}

func dropPasts(edges []service.EdgeStatus) {
	for i := range edges {
		edges[i].Past = nil
	}
}
