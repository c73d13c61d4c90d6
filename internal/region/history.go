package region

import (
	"maps"
	"slices"
)

// Version names a signed map. One process signs its maps one after the other, so each of them knows the earlier ones.
type Version struct {
	Signer string `json:"signer,omitempty"` // names the process; empty for release 0.3.0
	Number int    `json:"number"`
}

// SignedBy returns the map as a process signs it: with what that process knew, and with the version of each changed rule.
func (m *Map) SignedBy(signer string) *Map {
	signed := m.withVersions(Version{signer, m.Number})
	signed.Knows = map[string]int{}
	maps.Copy(signed.Knows, m.Knows)
	signed.Knows[signer] = m.Number
	return signed
}

// withVersions returns a copy in which the rules without a version have this one.
func (m *Map) withVersions(v Version) *Map {
	next := *m
	next.Rules = slices.Clone(m.Rules)
	for i := range next.Rules {
		if next.Rules[i].Set == (Version{}) {
			next.Rules[i].Set = v
		}
	}
	return &next
}

// presumes reports whether m counts as knowing a number in the past of another map although nothing says so. A map that
// lacks a removal cannot have known the map with that removal.
func (m *Map) presumes(other *Map, number int) bool {
	for removed := range other.Heirs { // in any order: all must hold
		if m.Heirs[removed] == "" {
			return false
		}
	}
	return number <= m.Presumes
}

// knowsRule reports whether the signer of m knew a rule of another map.
func (m *Map) knowsRule(other *Map, r *Rule) bool {
	return r.Set.Number <= m.Knows[r.Set.Signer] || m.presumes(other, r.Set.Number)
}

// follows reports whether the signer of m knew another map.
func (m *Map) follows(other *Map) bool {
	if m.Number <= other.Number {
		return false
	}
	knows := len(other.Knows) > 0
	for signer, number := range other.Knows { // in any order: all must hold
		knows = knows && number <= m.Knows[signer]
	}
	return knows || m.presumes(other, other.Number)
}

// History adds up the signed maps that a node has. The order in which they are added does not matter. The zero value has none.
type History struct {
	all    []namedMap // without their rules
	latest []namedMap // those that no other map follows, the prevailing one first
	merged *Map
}

type namedMap struct {
	*Map
	name string
}

// Add takes a signed map. Its name must differ from those of all other maps.
func (h *History) Add(name string, m *Map) {
	if len(m.Knows) == 0 { // release 0.3.0 has signed it
		m = m.withVersions(Version{Number: m.Number})
		m.Presumes = m.Number
	}
	before := len(h.latest)
	h.latest = slices.DeleteFunc(h.latest, func(other namedMap) bool { return m.follows(other.Map) })
	outdated := slices.ContainsFunc(h.all, func(other namedMap) bool { return other.follows(m) })
	h.all = append(h.all, namedMap{&Map{Number: m.Number, Heirs: m.Heirs, Knows: m.Knows, Presumes: m.Presumes}, name})
	if !outdated {
		h.latest = append(h.latest, namedMap{m, name})
	} else if len(h.latest) == before {
		return
	}
	slices.SortFunc(h.latest, prevails)
	h.merged = merge(h.latest)
}

// Map returns the placement in force; nil if there is no map. The pointer changes only when the placement does.
func (h *History) Map() *Map { return h.merged }

// Latest names the maps of which the placement in force is made, the prevailing one first.
func (h *History) Latest() (names []string) {
	for _, m := range h.latest {
		names = append(names, m.name)
	}
	return names
}

// Removal names the first map without a region that was removed; empty if there is none.
func (h *History) Removal(region string) (name string) {
	if !h.merged.Removed(region) { // of two regions that have removed each other, one stays
		return ""
	}
	number := 0
	for _, m := range h.all {
		if m.Heirs[region] != "" && (name == "" || m.Number < number) {
			name, number = m.name, m.Number
		}
	}
	return name
}
