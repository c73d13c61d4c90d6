package region

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// prevails orders maps that were signed without knowledge of each other. The first one decides where no stronger rule does.
// It is the one with more removals, because the signer of the other one may have been removed.
func prevails(a, b namedMap) int {
	return cmp.Or(cmp.Compare(len(b.Heirs), len(a.Heirs)), cmp.Compare(b.Number, a.Number), cmp.Compare(b.name, a.name))
}

// merge joins maps of which none follows another, the prevailing one first. Each removal holds, and so does each pin that the
// other maps did not know. The number is the sum of the numbers, so it rises with each map that a node learns of.
func merge(list []namedMap) *Map {
	if len(list) == 1 {
		return list[0].Map
	}
	merged := &Map{Heirs: map[string]string{}, Knows: map[string]int{}}
	var patterns, numbers, disputed []string
	for _, m := range list {
		merged.Number, merged.Presumes = merged.Number+m.Number, max(merged.Presumes, m.Presumes)
		for signer, number := range m.Knows { // in any order: each for itself
			merged.Knows[signer] = max(merged.Knows[signer], number)
		}
		merged.Regions = union(merged.Regions, m.Regions)
		for _, removed := range slices.Sorted(maps.Keys(m.Heirs)) {
			// Of two regions that have removed each other, one must stay.
			if heir := merged.Owner(m.Heirs[removed]); merged.Heirs[removed] == "" && heir != removed {
				merged.bequeath(removed, heir)
			}
		}
		for i := range m.Rules {
			patterns = append(patterns, m.Rules[i].Pattern)
		}
		numbers = append(numbers, fmt.Sprint(m.Number))
	}
	merged.Regions = without(merged.Regions, slices.Collect(maps.Keys(merged.Heirs))...)
	slices.Sort(patterns)
	for _, pattern := range slices.Compact(patterns) {
		rule, differ := merged.mergeRule(list, pattern)
		if merged.Rules = append(merged.Rules, rule); differ {
			disputed = append(disputed, pattern)
		}
	}
	merged.Conflict = "the placements " + strings.Join(numbers, " and ") + " were signed without knowledge of each other"
	if len(disputed) > 0 {
		merged.Conflict += ", and differ in " + strings.Join(disputed, ", ")
	}
	return merged
}

// mergeRule returns the rule for a pattern, and whether the maps place its spaces differently. m has its regions and its number.
func (m *Map) mergeRule(list []namedMap, pattern string) (merged Rule, differ bool) {
	var all, standing []Rule
	for _, one := range list {
		r := *one.Rule(pattern)
		m.dropRemoved(&r, r.Handover.At)
		if all = append(all, r); !slices.ContainsFunc(list, func(other namedMap) bool {
			return other.Rule(pattern).Set != r.Set && other.knowsRule(one.Map, &r)
		}) {
			standing = append(standing, r)
		}
	}
	if len(standing) == 0 { // each map knew the rule of another one
		standing = slices.Clone(all)
	}
	slices.SortStableFunc(standing, func(a, b Rule) int {
		return cmp.Or(first(a.Pinned, b.Pinned), first(m.Has(a.Regions[0]), m.Has(b.Regions[0])), cmp.Compare(len(b.Pattern), len(a.Pattern)))
	})
	merged = standing[0]
	for i := range standing[1:] {
		merged.narrow(&standing[i+1])
	}
	merged.Pattern = pattern
	for i := range all {
		r := &all[i]
		merged.Former = union(merged.Former, r.Former, r.Holders(), r.Contested)
		if r.Regions[0] != merged.Regions[0] {
			merged.Handover.From, merged.Handover.Number = r.Regions[0], m.Number
		}
		differ = differ || !r.sameAs(&merged)
	}
	merged.Contested = slices.DeleteFunc(without(merged.Contested, merged.Holders()...), func(name string) bool { return !m.Has(name) })
	merged.Former = without(merged.Former, slices.Concat(merged.Holders(), merged.Contested)...)
	return merged, differ
}

// narrow makes r respect a concurrent rule that has lost. Of two pins, the regions count that both allow.
func (r *Rule) narrow(lost *Rule) {
	if r.Set != lost.Set {
		r.Set = Version{} // a map that knew only one of the two rules must not replace the result
	}
	if !lost.Pinned {
		return
	}
	r.Contested = union(r.Contested, lost.Contested)
	beyond := without(r.Holders(), lost.Holders()...)
	if both := without(r.Regions, beyond...); len(both) > 0 {
		r.Regions, r.Joining = both, without(r.Joining, beyond...)
	} else {
		r.Contested = union(r.Contested, lost.Holders())
	}
}

// first orders true before false.
func first(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// union returns the names of all lists, each once, in the order in which they first appear.
func union(lists ...[]string) (all []string) {
	for _, name := range slices.Concat(lists...) {
		if !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}
