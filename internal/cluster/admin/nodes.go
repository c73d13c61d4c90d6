package admin

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol/peers"
)

const (
	seeEvery  = time.Minute // between looks who is connected
	tellsSeen = 10          // so many looks are between two questions to the other core nodes
)

// Retired says that a retired node has sent all that it wrote, so that it can be revoked. It does not wait.
func (s *Service) Retired(name string) {
	select {
	case s.leaving <- name:
	default: // the node says so again
	}
}

// WatchNodes notes who is connected, and revokes retired nodes that have sent all, until ctx ends.
func (s *Service) WatchNodes(ctx context.Context) error {
	tick := lifecycle.Ticks(ctx, seeEvery)
	for looks := 1; ; {
		select {
		case <-ctx.Done():
			s.keepSightings()
			return ctx.Err()
		case name := <-s.leaving:
			_, err := s.dismiss(ctx, trust.AdminAsk{Revoke: name})
			s.cfg.Audit.Act(audit.Line{By: name, Via: audit.Node, Call: "revoke-node", Target: &audit.Target{Name: name},
				Answer: audit.Answer(err)})
			if err != nil && ctx.Err() == nil {
				s.cfg.Log.Warn("retired node not revoked yet", slog.String("node", name), slog.Any("error", err))
			}
			continue
		case <-tick:
		}
		s.noteSeen(bus.CoreState{Node: s.name, Connected: s.cfg.Connected()})
		if looks++; looks%tellsSeen == 0 {
			if _, err := s.askMembers(ctx); err != nil && ctx.Err() == nil {
				s.cfg.Log.Debug("not heard whom other core nodes saw", slog.Any("error", err))
			}
			s.keepSightings()
		}
	}
}

func (s *Service) keepSightings() {
	known := make(map[string]bool)
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		for _, n := range b.Nodes() {
			known[n.Name] = true
		}
	})
	if err := s.cfg.Seen.Write(known); err != nil {
		s.cfg.Log.Warn("after a restart it is not known when nodes were seen last", slog.Any("error", err))
	}
}

// Connected names the nodes that are connected to the core nodes of this region: true for those with a certificate.
func (s *Service) Connected(ctx context.Context) (map[string]bool, error) {
	answers, err := s.askMembers(ctx)
	here := make(map[string]bool)
	for _, a := range answers {
		here[a.Node] = true
		for name, certified := range a.Connected {
			here[name] = here[name] || certified
		}
	}
	return here, err
}

// listNodes lists the nodes of the cluster; with unseen those that nobody has seen for so long,
// and that were not revoked.
func (s *Service) listNodes(ctx context.Context, unseen time.Duration) ([]trust.AdminNode, error) {
	var nodes []trust.Node
	var earlier map[string][]trust.EarlierDevice
	s.cfg.Ledger.Read(func(b *trust.Ledger) { nodes, earlier = b.Nodes(), b.EarlierDevices() })
	here, err := s.Connected(ctx)
	if err != nil {
		return nil, err
	}
	now := time.Now().UTC()
	edges := make(map[string]service.EdgeStatus)
	for _, e := range s.cfg.Edges() {
		edges[e.Node] = e
	}
	list := make([]trust.AdminNode, len(nodes))
	for i, n := range nodes {
		certified, connected := here[n.Name]
		delete(here, n.Name)
		list[i] = adminNode(n)
		list[i].Earlier = earlier[n.Name]
		list[i].Seen = s.cfg.Seen.Last(n.Name)
		if placed := s.cfg.Own.Map(); placed != nil && n.Role == peers.Core {
			list[i].Region = n.Region
		} else if placed != nil {
			list[i].Region = placed.Owner(n.Region)
		}
		switch {
		case list[i].State != "":
		case certified:
			list[i].State = "connected"
		case connected:
			list[i].State = "plain"
		case s.cfg.Own.Map().Owner(n.Region) != s.cfg.Own.Who.Region && (n.Role != peers.Core || !s.cfg.Standings().Of(n.Region).Away):
			list[i].State = "elsewhere"
		default:
			list[i].State = "away"
		}
		if connected && !n.Revoked {
			list[i].Seen = now
		}
		if e, reports := edges[n.Name]; reports {
			showEdge(&list[i], &e)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(here)) {
		list = append(list, trust.AdminNode{Name: name, Role: peers.Edge, State: "plain", Seen: now})
	}
	s.cfg.Ledger.Read(func(b *trust.Ledger) { list = append(list, b.Waiting(now)...) })
	if unseen > 0 {
		list = slices.DeleteFunc(list, func(n trust.AdminNode) bool { return !n.Unseen(now.Add(-unseen)) })
	}
	return list, nil
}

// lingers is the longest time for which a connection stays open after a silent cut.
const lingers = 10 * time.Minute

// showEdge gives a node the state that all other views show, because an open connection proves nothing. A closed one does.
func showEdge(n *trust.AdminNode, e *service.EdgeStatus) {
	if n.State == service.EdgeConnected || n.State == service.EdgeAway && e.State == service.EdgeUnknown {
		n.State = e.State
	}
	if e.Stale && n.Seen.Sub(e.Contact) < lingers {
		n.Seen = e.Contact
	}
}

// adminNode shows a node as the records have it.
func adminNode(n trust.Node) trust.AdminNode {
	shown := trust.AdminNode{Name: n.Name, Role: n.Role, Key: trust.KeyID(n.Certificate), Spaces: trust.FormatGrants(n.Spaces),
		Joined: n.Certificate.NotBefore, Erase: n.Erase, Leaving: n.Leaving}
	switch {
	case n.Revoked:
		shown.State = "revoked"
	case n.Waiting:
		shown.State = "waiting"
	case n.Retired:
		shown.State = "retired"
	}
	return shown
}
