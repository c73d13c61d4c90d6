package regions

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/service"
)

// The home of a space decides about its rollouts, by what the edges of all regions report.

const (
	edgesEvery = 3 * time.Second
	pageUses   = 512
)

type edgeUses struct {
	Node  string               `json:"node"`
	Core  string               `json:"core,omitempty"`
	Heard time.Time            `json:"heard"`
	Uses  []service.RolloutUse `json:"uses"`
}

type edgesTold struct {
	Edges []edgeUses `json:"edges,omitempty"`
	Next  string     `json:"next,omitempty"` // empty: this is the last page
	// Legacy says why the cluster must not write removals within a session; empty: it may. Releases before 0.5.0 leave it out.
	Legacy *string `json:"legacy,omitempty"`
}

// tellEdges lists the edges after a name that use rollouts of a space which the other region holds.
func (s *Service) tellEdges(to, after string) (told edgesTold) {
	placed, count := s.cfg.Own.Map(), 0
	if s.cfg.Legacy != nil {
		told.Legacy = new(s.cfg.Legacy())
	}
	for _, e := range s.cfg.Edges() {
		uses := slices.DeleteFunc(slices.Clone(e.Rollouts), func(u service.RolloutUse) bool { return !placed.Holds(to, u.Space) })
		if e.Node <= after || len(uses) == 0 {
			continue
		}
		told.Edges = append(told.Edges, edgeUses{e.Node, e.Core, e.Heard, uses})
		if count += len(uses); count >= pageUses {
			told.Next = e.Node
			break
		}
	}
	return told
}

func (p *peer) pollEdges(ctx context.Context) error {
	var edges []service.EdgeStatus
	placed := p.s.cfg.Own.Map()
	for after := ""; ; {
		told, err := request[edgesTold](ctx, p, edgesSubject, after)
		if err != nil {
			return err
		}
		for _, e := range told.Edges {
			uses := slices.DeleteFunc(e.Uses, func(u service.RolloutUse) bool { return !placed.Holds(p.name, u.Space) })
			edges = append(edges, service.EdgeStatus{Node: e.Node, Core: e.Core, Heard: e.Heard, Rollouts: uses})
		}
		if told.Next <= after {
			p.edges.Store(&edges)
			p.legacy.Store(cmp.Or(told.Legacy, new("a core node has a release before 0.5.0")))
			return nil
		}
		after = told.Next
	}
}

// Edges lists the edges of this region, and those of other regions that use rollouts. Of an edge that has changed its
// region, the latest report counts.
func (s *Service) Edges() []service.EdgeStatus {
	all := s.cfg.Edges()
	for _, name := range s.cfg.Own.Map().Others(s.region) {
		p := s.peer(name)
		if p == nil || p.edges.Load() == nil {
			continue
		}
		away := s.standing(name).Away
		for _, e := range *p.edges.Load() {
			if away {
				e.Core = ""
			}
			all = append(all, e)
		}
	}
	slices.SortFunc(all, func(a, b service.EdgeStatus) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), b.Heard.Compare(a.Heard))
	})
	return slices.CompactFunc(all, func(a, b service.EdgeStatus) bool { return a.Node == b.Node })
}

// Legacy returns why another region keeps the cluster from writing removals, or "". silent is a region that has not said so yet.
func (s *Service) Legacy() (reason, silent string) {
	for _, name := range s.cfg.Own.Map().Others(s.region) {
		var nodes int
		s.cfg.Ledger.Read(func(b *trust.Ledger) { nodes = len(b.CoreNodes(name)) })
		switch p := s.peer(name); {
		case p != nil && p.legacy.Load() != nil:
			if told := *p.legacy.Load(); told != "" {
				return "in region " + name + ", " + told, ""
			}
		case nodes > 0:
			silent = name
		}
	}
	return "", silent
}

// nodesWait is how long a region may take to ask its core nodes who is connected.
const nodesWait = 3 * time.Second

// Connected asks the other regions which nodes are connected there, and returns the answers that came, by region.
func (s *Service) Connected(ctx context.Context) map[string]map[string]bool {
	return askOthers[map[string]bool](ctx, s, nodesWait, nodesSubject, struct{}{})
}
