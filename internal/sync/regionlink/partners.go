package regionlink

import (
	"math"
	"slices"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
)

// Partners says how a node stands with the other regions that take writes of a space; with "", of any space that it serves.
// The list is that of [Node.Standings].
func (list Standings) Partners(placed *region.Map, space string) (p completeness.Partners) {
	own := &list[0]
	if space != "" && !placed.Serves(own.Region, space) {
		return completeness.Partners{Elsewhere: true}
	}
	for i := range list[1:] {
		other := &list[i+1]
		if !other.writes(placed, own.Region, space) {
			continue
		}
		p.Unfilled = own.Unfilled
		switch lag := other.Report.Lags[own.Region]; {
		case !other.Away && lag.Counting && lag.Silent < linkPatience:
			served := lag.served()
			if p.Age, p.Short = max(p.Age, served.Age, lag.Silent), p.Short || served.Stale; served.Short {
				p.Age = math.MaxInt64
			}
		case other.Flows: // its reports wait behind its ops
			p.Short = true
		case !p.Unheard || other.Silent < p.Silent:
			p.Unheard, p.Silent = true, other.Silent
		}
	}
	return p
}

// writes reports whether the region may have writes of a space, or with "" of any space, that the region own serves.
func (s *Standing) writes(placed *region.Map, own, space string) bool {
	handedOver := s.Report.Map == placed.Number && s.Report.Leaving == 0
	under := func(r *region.Rule) bool {
		return slices.Contains(r.Regions, own) && (slices.Contains(r.Regions, s.Region) || !handedOver && slices.Contains(r.Former, s.Region))
	}
	if space != "" {
		return placed.Has(s.Region) && under(placed.Rule(space))
	}
	return placed.Has(s.Region) && slices.ContainsFunc(placed.Rules, func(r region.Rule) bool { return under(&r) })
}

// checkFilled ends [Config.Unfilled] when the region has what the other regions had after this node's start. Until then the
// node asks the other nodes of its region: one that has kept its disk has filled this one, also while a region is away.
func (n *Node) checkFilled() {
	if !n.unfilled {
		return
	}
	n.unfilled = slices.ContainsFunc(n.Standings()[1:], func(other Standing) bool {
		lag := other.Report.Lags[n.cfg.Region]
		return other.writes(n.placed, n.cfg.Region, "") && (other.Away || !lag.Counting || lag.served().Short || lag.Silent >= n.since(0))
	})
	if n.unfilled {
		n.emit(message{Filled: new(false)}, n.host.Share)
	}
}

// hearFilled takes what another node of this region says about its own store.
func (n *Node) hearFilled(filled bool) {
	switch {
	case !n.host.Ready():
	case filled:
		n.unfilled = false
	case !n.unfilled:
		n.emit(message{Filled: new(true)}, n.host.Share)
	}
}
