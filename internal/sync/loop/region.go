package loop

import (
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// InRegion returns the input that tells the machine of an edge which region it uses. issuer has invited the edge.
func InRegion(placed *region.Map, at, issuer string) protocol.InRegion {
	return protocol.InRegion{Name: at, Admits: func(space string) bool { return placed.Admits(at, issuer, space) }}
}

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

// Situation fills in what the uplink knows for a [region.Chooser].
func (u *Uplink) Situation(s *region.Situation) {
	s.Working, s.Unsent = u.machine.Working(), u.machine.Unsent()
}

// acked tells the host that ops are at level core. After a change of region that waits until the new region has what it
// lacked of the space, because the ops may depend on that.
func (u *Uplink) acked(a protocol.FeedSeq) {
	if !u.machine.Owes(a.Space) {
		u.host.Acked(a)
		return
	}
	if u.withheld == nil {
		u.withheld = map[protocol.Feed]vclock.Seq{}
	}
	u.withheld[a.Feed] = max(u.withheld[a.Feed], a.Seq)
}

// ackWithheld tells the host what acked has held back, as far as the reason has ended.
func (u *Uplink) ackWithheld() {
	if len(u.withheld) == 0 {
		return
	}
	for _, f := range slices.SortedFunc(maps.Keys(u.withheld), protocol.Feed.Compare) {
		if !u.machine.Owes(f.Space) {
			u.host.Acked(protocol.FeedSeq{Feed: f, Seq: u.withheld[f]})
			delete(u.withheld, f)
		}
	}
}
