// Package region decides which regions hold a space, and which region an edge uses. It does no IO.
//
// A region is a core with its own JetStream. The [Map] of a cluster lists its regions and its placement rules. Package
// regionlink copies spaces between regions, and package trust signs the map.
package region

import (
	"slices"
	"strings"
	"time"
)

// Main is the name of the region whose core nodes were given none.
const Main = "main"

// Map is the placement of a cluster's spaces. A Map is never changed: each change makes one with a higher number. A [History]
// merges maps that were signed without knowledge of each other.
//
// A cluster that never had a second region has no map. The methods that answer questions take nil for that, and then
// say that every space is everywhere.
type Map struct {
	Number  int      `json:"number"`
	Regions []string `json:"regions"` // in the order in which they were added
	// Heirs names, for each region that was removed, the region that has taken over its edges.
	Heirs map[string]string `json:"heirs,omitempty"`
	Rules []Rule            `json:"rules"` // ascending by pattern, so "*" is the first

	// Knows has, for each signer, the number of its last map that this one is or follows; see [Version].
	Knows map[string]int `json:"knows,omitempty"`
	// Presumes is the number of the last map of release 0.3.0 that this one is or follows. That release does not say what
	// it knew, so its maps count as following those with lower numbers.
	Presumes int `json:"presumes,omitempty"`
	// Conflict describes the maps of which this one is the merge. It is empty in a signed map.
	Conflict string `json:"conflict,omitempty"`
}

// Rule places the spaces that match a pattern.
type Rule struct {
	// Pattern is the name of a space, or the beginning of names with "*" behind it. The longest match counts.
	Pattern string `json:"pattern"`
	// Regions serve the spaces. The first one is their home.
	Regions []string `json:"regions"`
	// Joining regions are being filled. They serve nobody yet.
	Joining []string `json:"joining,omitempty"`
	// Former regions have held the spaces. They may still hand over what they have, and are sent nothing.
	Former []string `json:"former,omitempty"`
	// Left are those of Former that served the spaces until the rule was set.
	Left []string `json:"left,omitempty"`
	// Pinned spaces are open only to edges and tokens that one of the regions has issued.
	Pinned bool `json:"pinned,omitempty"`
	// Contested regions were named by a concurrent pin that has lost. They keep their copies until the spaces are unpinned,
	// and neither serve nor send them.
	Contested []string `json:"contested,omitempty"`
	// Handover is the last change of the home; zero if there was none.
	Handover Handover `json:"handover,omitzero"`
	// Set is the map in which an administrator placed the spaces last; zero until that map is signed.
	Set Version `json:"set,omitzero"`
}

// Handover says when a home took over.
type Handover struct {
	From   string    `json:"from"`
	Number int       `json:"number"` // of the map
	At     time.Time `json:"at"`
}

// Holders lists the regions that store the spaces. In a fork, the content of the earlier one stands.
func (r *Rule) Holders() []string { return slices.Concat(r.Regions, r.Joining) }

func (r *Rule) holds(region string) bool {
	return slices.Contains(r.Regions, region) || slices.Contains(r.Joining, region)
}

// Past lists the regions that may have a copy of the spaces, and are not to store them.
func (r *Rule) Past() []string { return slices.Concat(r.Former, r.Contested) }

func (r *Rule) sameAs(other *Rule) bool {
	return r.Pinned == other.Pinned && slices.Equal(r.Regions, other.Regions) && slices.Equal(r.Joining, other.Joining) &&
		slices.Equal(r.Contested, other.Contested)
}

// Rule returns the rule for a space. For a pattern it returns the rule that its spaces follow unless they have a longer one.
func (m *Map) Rule(space string) *Rule {
	best := &m.Rules[0]
	for i := range m.Rules {
		r := &m.Rules[i]
		if r.Pattern == space {
			return r
		}
		if head, open := strings.CutSuffix(r.Pattern, "*"); open && len(r.Pattern) > len(best.Pattern) && strings.HasPrefix(space, head) {
			best = r
		}
	}
	return best
}

// Has reports whether a region belongs to the cluster.
func (m *Map) Has(region string) bool { return m != nil && slices.Contains(m.Regions, region) }

// Removed reports whether a region was taken out of the cluster.
func (m *Map) Removed(region string) bool { return m != nil && m.Heirs[region] != "" }

// Others lists the regions beside one.
func (m *Map) Others(region string) []string {
	if m == nil {
		return nil
	}
	return without(m.Regions, region)
}

// Serves reports whether clients and edges can use a space in a region.
func (m *Map) Serves(region, space string) bool {
	return m == nil || slices.Contains(m.Rule(space).Regions, region) && !m.Removed(region)
}

// Holds reports whether a region is to store a space.
func (m *Map) Holds(region, space string) bool { return m == nil || m.Rule(space).holds(region) }

// HoldsAny reports whether any rule places spaces in a region, or has done so. Without a map, the one region has all spaces.
func (m *Map) HoldsAny(region string) bool {
	return m == nil || slices.ContainsFunc(m.Rules, func(r Rule) bool { return r.holds(region) || slices.Contains(r.Past(), region) })
}

// OutOfReach returns the rules with copies that get no ops: those of a removed region's pin, and contested ones.
func (m *Map) OutOfReach() []Rule {
	if m == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(m.Rules), func(r Rule) bool { return m.Has(r.Regions[0]) && len(r.Contested) == 0 })
}

// Accepts reports whether ops and files of a space may go to one region from another one.
func (m *Map) Accepts(to, from, space string) bool {
	r := m.Rule(space)
	return r.holds(to) && (r.holds(from) || slices.Contains(r.Former, from))
}

// IsHome reports whether a region decides about a space what must be decided once.
func (m *Map) IsHome(region, space string) bool {
	return m == nil || m.Rule(space).Regions[0] == region
}

// Partners lists the other regions that serve a space.
func (m *Map) Partners(region, space string) []string {
	if m == nil {
		return nil
	}
	return without(m.Rule(space).Regions, region)
}

// Outranks reports whether the content of region a stands if a feed of a space has other content in region b.
func (m *Map) Outranks(a, b, space string) bool {
	for _, r := range m.Rule(space).Holders() {
		if r == a || r == b {
			return r == a
		}
	}
	return false
}

// Entitles reports whether certificates and tokens that a region has issued count for a space.
func (m *Map) Entitles(issuer, space string) bool {
	if m == nil {
		return true
	}
	r := m.Rule(space)
	return !r.Pinned || r.holds(issuer)
}

// Admits reports whether an edge that the region issuer has invited can use a space in a region.
func (m *Map) Admits(region, issuer, space string) bool {
	return m.Serves(region, space) && m.Entitles(issuer, space)
}

// Guards reports whether a region has or had pinned spaces for which the issuer's certificates and tokens do not count. These
// then give no right in that region that covers all spaces.
func (m *Map) Guards(region, issuer string) bool {
	return m != nil && region != issuer && slices.ContainsFunc(m.Rules, func(r Rule) bool {
		return r.Pinned && !r.holds(issuer) && (r.holds(region) || slices.Contains(r.Past(), region))
	})
}

// MayRenew reports whether an edge with these spaces takes a certificate of the region by in the place of one of issuer.
func (m *Map) MayRenew(by, issuer string, spaces []string) bool {
	return by == issuer || by == m.Owner(issuer) && !slices.ContainsFunc(spaces, func(s string) bool { return !m.Entitles(by, s) })
}

// Owner returns the region to which the edges belong that a region has invited.
func (m *Map) Owner(issuer string) string {
	if m.Removed(issuer) {
		return m.Heirs[issuer]
	}
	return issuer
}

// Usual returns the region that an edge uses while nothing has failed: its owner if that admits all its spaces, or else
// the first region that does. If none does, Usual returns the owner and false.
func (m *Map) Usual(issuer string, spaces []string) (string, bool) {
	owner := m.Owner(issuer)
	for _, r := range slices.Concat([]string{owner}, m.Others(owner)) {
		if !slices.ContainsFunc(spaces, func(space string) bool { return !m.Admits(r, issuer, space) }) {
			return r, true
		}
	}
	return owner, false
}

// ServedByEdge reports whether clients can use a space at an edge: one of those that the edge has by name, wherever they are
// placed, or another one that its usual region admits.
func (m *Map) ServedByEdge(issuer string, named []string, space string) bool {
	usual, _ := m.Usual(issuer, named)
	return slices.Contains(named, space) || m.Admits(usual, issuer, space)
}

// Qualified returns the name under which the nodes of a region form their NATS cluster and their gossip.
func Qualified(cluster, region string) string {
	if region == Main {
		return cluster
	}
	return cluster + "_" + region
}

func without(list []string, names ...string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(names, s) })
}
