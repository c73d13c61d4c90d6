package admin

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/service"
)

func (a *Handlers) status(w http.ResponseWriter, r *http.Request) error {
	ctx, q := r.Context(), parse.NewQuery(r)
	if q.Brief() {
		ctx = service.WithBrief(ctx)
	}
	if q.Err != nil && q.Values.Has("brief") { // the call without it takes any query
		return q.Err
	}
	s, err := a.svc.Status(ctx)
	if err != nil {
		return err
	}
	s.Clock.History = nil // that is for /v1/clock
	return exchange.Reply(w, http.StatusOK, &s)
}

func (a *Handlers) cluster(w http.ResponseWriter, r *http.Request) error {
	s, err := a.svc.Status(service.WithAllEdges(service.WithBrief(r.Context())))
	if err != nil {
		return err
	}
	answer := clusterAnswer{Cluster: s.Cluster, Node: s.Node, Role: s.Role, Link: s.Link, Core: s.Core, Members: []service.Member{},
		Edges: s.Edges, Gaps: s.EdgeGaps}
	if q := parse.NewQuery(r); q.OneOf("past", "false", "true") == "false" {
		dropPasts(answer.Edges)
	} else if q.Err != nil {
		return q.Err
	}
	if s.Core != nil {
		answer.Unheard = len(s.Core.Unheard)
	}
	if s.Gossip != nil {
		answer.Members, answer.Refused = s.Gossip.Members, s.Gossip.Refused
	}
	return exchange.Reply(w, http.StatusOK, &answer)
}

func (a *Handlers) examine(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("name")
	access.DetailsOf(r.Context()).Target = &audit.Target{Name: fmt.Sprintf("%.140s", name)}
	if a.examines == nil {
		return problem.New("not_found", "only core nodes examine edges")
	}
	found, err := a.examines(r.Context(), name)
	if errors.Is(err, service.ErrNoReport) {
		return problem.New("node_not_found", "%.140q: %v", name, err)
	} else if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return exchange.Reply(w, http.StatusOK, &found)
}

func (a *Handlers) clock(w http.ResponseWriter, r *http.Request) error {
	s, err := a.svc.Status(service.WithBrief(r.Context()))
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &s.Clock)
}

type clusterAnswer struct {
	Cluster string               `json:"cluster"`
	Node    string               `json:"node"`
	Role    string               `json:"role"`
	Link    *service.LinkStatus  `json:"link,omitempty"`
	Core    *service.CoreStatus  `json:"core,omitempty"`
	Members []service.Member     `json:"members" doc:"all nodes that gossip tells of, this one among them; empty without gossip"`
	Edges   []service.EdgeStatus `json:"edges,omitempty" doc:"at a core node: how each edge of every region is, those that are away included"`
	Unheard int                  `json:"unheard,omitempty" doc:"edges that have joined this region, and of which this core node has no report"`
	Gaps    []service.EdgeGap    `json:"gaps,omitempty" doc:"the regions whose edges are missing, or are listed as they were earlier"`
	// Refused are messages of gossip that were not believed.
	Refused map[string]uint64 `json:"gossip_refused,omitempty" doc:"what gossip told and was not believed, by reason"`
}

func (a *Handlers) adopt(w http.ResponseWriter, r *http.Request) error {
	if a.adopts == nil {
		return problem.New("not_found", "only core nodes adopt the id of a cluster")
	}
	ids, err := a.adopts(r.Context(), r.PathValue("id"))
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &ids)
}
