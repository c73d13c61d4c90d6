package erasures

import (
	"maps"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// judge says what this core node knows by itself: about its own store, and about the edges.
func (s *Service) judge(ask erasure.Ask) (told erasure.Told, err error) {
	s.mu.Lock()
	edges := maps.Clone(s.edges)
	told.Partial = s.crowded
	s.mu.Unlock()
	now := time.Now().UnixMilli()
	others := s.candidates(ask.Space, edges, now)
	placed := s.cfg.Map()
	for _, old := range s.cfg.Replaced() {
		if old.Reads(ask.Space) && placed.Entitles(old.Region, ask.Space) {
			told.Nodes = append(told.Nodes, erasure.Replaced(old.Name, trust.KeyID(old.Certificate), placed.Owner(old.Region)))
		}
	}
	err = s.cfg.Store.View(func(r session.Reader) error {
		j, err := erasure.NewJudge(r, ask)
		if err != nil {
			return err
		}
		for name, c := range others {
			if j.Edge(&c.Node, new(edges[name]), c.Access) {
				told.Nodes = append(told.Nodes, c.Node)
			}
		}
		own := erasure.Node{Name: s.cfg.Node, Core: true, Region: s.cfg.Region, Connected: true, Heard: now, Stated: now}
		if own.Finished, err = j.Own(); err == nil && !s.cfg.Map().Holds(s.cfg.Region, ask.Space) {
			own.NoCopy, err = deleted(r, ask.Space)
		}
		told.Nodes = erasure.Merge(append(told.Nodes, own))
		return err
	})
	return told, err
}

// deleted reports whether nothing is left of a space that has moved to other regions.
func deleted(r session.Reader, space string) (bool, error) {
	held, err := replica.Count(r, space)
	if err != nil || held.Ops > 0 {
		return false, err
	}
	left, err := purge.HasRemains(r, space, "")
	return !left, err
}

// candidate is a node that may have a copy of a space.
type candidate struct {
	erasure.Node
	erasure.Access
}

// candidates lists the nodes that this region has heard, and those whose certificates lead them here. It leaves out the core
// nodes that are asked.
func (s *Service) candidates(space string, edges map[string]erasure.Edge, now int64) map[string]*candidate {
	placed, here, all := s.cfg.Map(), s.cfg.Region, map[string]*candidate{}
	heard := func(name string, at int64) *candidate {
		if all[name] == nil {
			all[name] = &candidate{erasure.Node{Name: name, Region: here}, erasure.Access{Granted: true}}
		}
		all[name].Heard = max(all[name].Heard, at)
		return all[name]
	}
	for name, e := range edges {
		heard(name, e.Heard)
	}
	for _, e := range s.cfg.Edges() {
		heard(e.Node, e.Heard.UnixMilli())
	}
	for name := range s.cfg.Attached() {
		heard(name, now).Connected = true
	}
	for _, m := range s.cfg.Members() {
		if all[m.Name] != nil || Expects(placed, here, &m) && placed.Entitles(m.Region, space) {
			c := heard(m.Name, 0)
			c.Core, c.Revoked = m.Role == peers.Core, m.Revoked
			c.Access = erasure.Access{Granted: m.Reads(space), Barred: !placed.Admits(here, m.Region, space)}
		}
	}
	for _, name := range append(s.peers(), s.cfg.Node) {
		delete(all, name)
	}
	return all
}

// Expects reports whether a node was let into the cluster, and uses a region while nothing has failed.
func Expects(placed *region.Map, here string, m *trust.Node) bool {
	if placed == nil || m.Waiting {
		return !m.Waiting
	}
	usual, _ := placed.Usual(m.Region, m.Named())
	return usual == here
}
