package delivery

import "github.com/causeway-sync/causeway/internal/region"

// Placement implements [protocol.Placement] for a core node.
type Placement struct {
	Region string
	Map    func() *region.Map // the newest one
	// Stranded reports whether the new regions of a space that has moved lack something that this node has. That must get
	// to the node of this region from which they pull.
	Stranded func(space string) bool
}

// Shares leaves out a space that has moved away, or core nodes would give each other back what they have just deleted.
func (p *Placement) Shares(issuer, space string) bool {
	if issuer != "" {
		return p.Map().Admits(p.Region, issuer, space)
	}
	return p.Map().Holds(p.Region, space) || p.Stranded(space)
}
