package uplink

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/protocol"
)

// InRegion returns the input that tells the machine of an edge which region it uses. issuer has invited the edge.
func InRegion(placed *region.Map, at, issuer string) protocol.InRegion {
	return protocol.InRegion{Name: at, Admits: func(space string) bool { return placed.Admits(at, issuer, space) }}
}

// Situation fills in what the uplink knows for a [region.Chooser].
func (u *Uplink) Situation(s *region.Situation) {
	s.Working, s.Unsent = u.machine.Working(), u.machine.Unsent()
	for _, space := range s.Spaces {
		if s.Working && u.Availability.CatchUp(space).Level {
			s.Current = append(s.Current, space)
		}
	}
	for _, f := range u.machine.Unconfirmed() { // only a region that holds the space can take or confirm these ops
		if !slices.Contains(s.Unsent, f.Space) && (u.cfg.ReadOnly == nil || !u.cfg.ReadOnly(f.Space)) {
			s.Unsent = append(s.Unsent, f.Space)
		}
	}
}
