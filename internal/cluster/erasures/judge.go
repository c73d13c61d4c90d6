package erasures

import (
	"maps"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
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
	told.Partial, told.Also = s.crowded, len(ask.Also)
	s.mu.Unlock()
	now, placed := time.Now().UnixMilli(), s.cfg.Map()
	others, replaced := s.candidates(edges, now), s.cfg.Replaced()
	err = s.cfg.Store.View(func(r session.Reader) error {
		j, err := erasure.NewJudge(r, ask)
		if err != nil {
			return err
		}
		for _, old := range replaced {
			entitled := func(space string) erasure.Access {
				return erasure.Access{Granted: old.Reads(space) && placed.Entitles(old.Region, space)}
			}
			if j.Grants(rightsOf(&old, entitled)) {
				told.Nodes = append(told.Nodes, erasure.Replaced(old.Name, trust.KeyID(old.Certificate), placed.Owner(old.Region)))
			}
		}
		for name, c := range others {
			n, concerned, err := j.Edge(c.Node, new(edges[name]), c.Rights)
			if err != nil {
				return err
			}
			if concerned {
				told.Nodes = append(told.Nodes, n)
			}
		}
		own := erasure.Node{Name: s.cfg.Node, Core: true, Region: s.cfg.Region, Connected: true, Heard: now, Stated: now}
		own, err = j.Own(own, func(space string) (bool, error) {
			if placed.Holds(s.cfg.Region, space) {
				return false, nil
			}
			return deleted(r, space)
		})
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
	erasure.Rights
}

func rightsOf(m *trust.Node, to func(space string) erasure.Access) erasure.Rights {
	named := m.Named()
	return erasure.Rights{To: to, Named: named, Limited: m.Role != peers.Core && len(named) == len(m.Spaces)}
}

// candidates lists the nodes that this region has heard, and those whose certificates lead them here. It leaves out the core
// nodes that are asked.
func (s *Service) candidates(edges map[string]erasure.Edge, now int64) map[string]*candidate {
	placed, here, all := s.cfg.Map(), s.cfg.Region, map[string]*candidate{}
	anywhere := erasure.Rights{To: func(string) erasure.Access { return erasure.Access{Granted: true} }}
	heard := func(name string, at int64) *candidate {
		if all[name] == nil {
			all[name] = &candidate{erasure.Node{Name: name, Region: here}, anywhere}
		}
		all[name].Heard = max(all[name].Heard, at)
		return all[name]
	}
	for name, e := range edges {
		heard(name, e.Heard)
	}
	for _, e := range s.cfg.Edges() {
		heard(e.Node, e.Heard.UnixMilli()).Old = e.State == service.EdgeTooOld
	}
	for name := range s.cfg.Attached() {
		heard(name, now).Connected = true
	}
	for _, m := range s.cfg.Members() {
		unheard := all[m.Name] == nil
		if unheard && !Expects(placed, here, &m) {
			continue
		}
		c := heard(m.Name, 0)
		c.Core, c.Revoked = m.Role == peers.Core, m.Revoked
		c.Rights = rightsOf(&m, func(space string) erasure.Access {
			return erasure.Access{Stranger: unheard && !placed.Entitles(m.Region, space), Granted: m.Reads(space), Barred: !placed.Admits(here, m.Region, space)}
		})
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
