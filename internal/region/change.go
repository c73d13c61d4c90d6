package region

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// Limits of a [Map].
const (
	MaxRegions = 16
	MaxRules   = 256
)

var validName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,31}$`)

// CheckName returns an error if a text cannot name a region.
func CheckName(name string) error {
	if !validName.MatchString(name) {
		return fmt.Errorf("region %.40q: want 1 to 32 lower-case letters, digits and hyphens", name)
	}
	return nil
}

// Single returns the map of a cluster that has had only one region so far.
func Single(region string) *Map {
	return &Map{Regions: []string{region}, Rules: []Rule{{Pattern: "*", Regions: []string{region}}}}
}

// Check returns an error for a map that no change can have made.
func (m *Map) Check() error {
	if len(m.Regions) == 0 || len(m.Rules) == 0 || m.Rules[0].Pattern != "*" || slices.ContainsFunc(m.Rules, func(r Rule) bool { return len(r.Regions) == 0 }) {
		return errors.New("the placement leaves spaces without a region")
	}
	return nil
}

// CheckSigner returns an error unless a region may replace the map by next. Only the oldest region does, so that two regions
// which are apart cannot undo each other's pins. Any region may remove the oldest one.
func (m *Map) CheckSigner(region string, next *Map) error {
	if oldest := m.Regions[0]; region != oldest && next.Has(oldest) {
		return fmt.Errorf("regions and placement are changed in the oldest region; ask a core node of %s, or remove %[1]s if it is lost", oldest)
	}
	return nil
}

func (m *Map) next() *Map {
	return &Map{Number: m.Number + 1, Regions: slices.Clone(m.Regions), Heirs: maps.Clone(m.Heirs), Rules: slices.Clone(m.Rules),
		Knows: m.Knows, Presumes: m.Presumes}
}

// Add returns the map with one more region, which holds nothing yet.
func (m *Map) Add(region string) (*Map, error) {
	switch {
	case m.Has(region):
		return m, nil
	case m.Removed(region):
		return nil, fmt.Errorf("region %s was removed, and its name cannot be used again", region)
	case len(m.Regions) >= MaxRegions:
		return nil, fmt.Errorf("a cluster has at most %d regions", MaxRegions)
	}
	next := m.next()
	next.Regions = append(next.Regions, region)
	return next, CheckName(region)
}

// Remove returns the map without a region. The heir takes over its edges, and the spaces that were nowhere else. Pinned
// spaces that were nowhere else keep their rule, so no region serves them until they are placed again.
func (m *Map) Remove(region, heir string, now time.Time) (*Map, error) {
	switch {
	case m.Removed(region):
		return m, nil
	case !m.Has(region):
		return nil, m.unknown(region)
	case region == heir:
		return nil, fmt.Errorf("%s is the region of this node; ask a core node of another region", region)
	}
	next := m.next()
	next.Regions = m.Others(region)
	next.bequeath(region, heir)
	for i := range next.Rules {
		next.dropRemoved(&next.Rules[i], now)
	}
	return next, nil
}

// bequeath gives the edges of a region to its heir, with the edges that the region had taken over.
func (m *Map) bequeath(region, heir string) {
	heirs := map[string]string{region: heir}
	for removed, its := range m.Heirs { // in any order: each for itself
		if heirs[removed] = its; its == region {
			heirs[removed] = heir
		}
	}
	m.Heirs = heirs
}

// dropRemoved takes the regions that were removed out of a rule.
func (m *Map) dropRemoved(r *Rule, now time.Time) {
	removed := without(r.Holders(), m.Regions...)
	if len(removed) == 0 {
		return
	}
	r.Former, r.Joining = union(r.Former, removed), without(r.Joining, removed...) // their edges still have the spaces
	switch left := without(r.Regions, removed...); {
	case len(left) > 0:
		r.serve(left, m.Number, now)
	case len(r.Joining) > 0: // these have a part of the spaces
		r.serve(r.Joining, m.Number, now)
	case !r.Pinned:
		r.serve([]string{m.Owner(r.Regions[0])}, m.Number, now)
	}
}

// serve replaces the regions that serve the spaces, in the map with this number.
func (r *Rule) serve(regions []string, number int, now time.Time) {
	if regions[0] != r.Regions[0] {
		r.Handover = Handover{From: r.Regions[0], Number: number, At: now}
	}
	r.Regions, r.Joining = regions, without(r.Joining, regions...)
}

func (m *Map) unknown(region string) error {
	return fmt.Errorf("there is no region %.40q; the cluster has %s", region, strings.Join(m.Regions, ", "))
}

// Placing is what an administrator wants for the spaces of a pattern.
type Placing struct {
	Pattern string   `json:"pattern"`
	Regions []string `json:"regions"`
	Pin     bool     `json:"pin,omitempty"`
	Unpin   bool     `json:"unpin,omitempty"` // allows a change of pinned spaces
	Force   bool     `json:"force,omitempty"` // neither refuse nor wait because a region is away
}

// ErrOutage refuses a change that would take service away from clients.
var ErrOutage = errors.New("that would cause an outage; --force insists")

// Place returns the two maps that carry out a placing. Under filling, the regions that are new to the spaces get their
// copies. Then final takes its place. Each is the map before it if that step has nothing to change, so a placing that was
// interrupted can be repeated.
func (m *Map) Place(p Placing, now time.Time) (filling, final *Map, err error) {
	if err := m.checkPlacing(p); err != nil {
		return nil, nil, err
	}
	rule := *m.Rule(p.Pattern)
	rule.Pattern, rule.Joining = p.Pattern, without(p.Regions, rule.Regions...)
	if rule.Pinned = rule.Pinned || p.Pin; p.Unpin {
		rule.Contested = nil
	}
	if filling = m; len(rule.Joining) > 0 {
		filling = m.with(rule)
	}
	rule.Pinned = p.Pin
	rule.serve(p.Regions, filling.Number+1, now)
	if final = filling.with(rule); len(final.Rules) > max(MaxRules, len(m.Rules)) { // a merge may have more
		return nil, nil, fmt.Errorf("a cluster has at most %d placement rules; use patterns such as store-2*", MaxRules)
	}
	return filling, final, nil
}

func (m *Map) checkPlacing(p Placing) error {
	if p.Pattern != "*" && !session.ValidName(strings.TrimSuffix(p.Pattern, "*")) {
		return fmt.Errorf("pattern %.140q: want the name of a space, or its beginning with * at the end", p.Pattern)
	}
	if len(p.Regions) == 0 {
		return errors.New("a space needs at least one region")
	}
	for i, region := range p.Regions {
		if !m.Has(region) {
			return m.unknown(region)
		}
		if slices.Contains(p.Regions[:i], region) {
			return fmt.Errorf("region %s is named twice", region)
		}
	}
	r := m.Rule(p.Pattern)
	if r.Pinned && !p.Unpin && (!p.Pin || len(without(p.Regions, r.Holders()...)) > 0) {
		return fmt.Errorf("the rule %s pins these spaces to %s; to lift the pin or to add a region, use --unpin",
			r.Pattern, strings.Join(r.Regions, ", "))
	}
	return nil
}

// with returns the map with a rule. That is m itself if it has the rule already, and no conflict to settle.
func (m *Map) with(r Rule) *Map {
	i, found := slices.BinarySearchFunc(m.Rules, r.Pattern, func(r Rule, pattern string) int { return strings.Compare(r.Pattern, pattern) })
	next, was := m.next(), m.Rule(r.Pattern)
	r.Former, r.Set = without(union(was.Past(), was.Holders()), slices.Concat(r.Holders(), r.Contested)...), Version{}
	r.Left = without(was.Regions, r.Holders()...)
	if !found {
		next.Rules = slices.Insert(next.Rules, i, r)
		return next
	}
	if m.Rules[i].sameAs(&r) && m.Conflict == "" {
		return m
	}
	next.Rules[i] = r
	return next
}

// Exceptions returns the longer rules that keep a pattern's own rule from applying to some of its spaces, and differ from it.
func (m *Map) Exceptions(pattern string) (rules []Rule) {
	head, open := strings.CutSuffix(pattern, "*")
	for _, r := range m.Rules {
		if open && strings.HasPrefix(r.Pattern, head) && !r.sameAs(m.Rule(pattern)) {
			rules = append(rules, r)
		}
	}
	return rules
}

// Loses lists the regions that store a space under m, and not under next.
func (m *Map) Loses(next *Map, space string) []string {
	return slices.DeleteFunc(m.Rule(space).Holders(), func(name string) bool { return !m.Has(name) || next.Has(name) && next.Holds(name, space) })
}

// Affects reports whether an edge uses another region under next than under m. For an edge that roams, which may use any
// space, it also reports whether its region stops serving a space.
func (m *Map) Affects(next *Map, issuer string, named []string, roams bool) bool {
	before, had := m.Usual(issuer, named)
	after, has := next.Usual(issuer, named)
	return before != after || had && !has || roams && slices.ContainsFunc(next.Rules, func(r Rule) bool {
		return m.Admits(before, issuer, r.Pattern) && !next.Admits(after, issuer, r.Pattern)
	})
}

// CheckEdge returns an error if no region admits all the spaces of an edge. An edge has one link, so it needs such a region.
func (m *Map) CheckEdge(name, issuer string, spaces []string) error {
	if _, ok := m.Usual(issuer, spaces); ok {
		return nil
	}
	where := make([]string, len(spaces))
	for i, space := range spaces {
		r, how := m.Rule(space), "in"
		if r.Pinned {
			how = "pinned to"
		}
		where[i] = fmt.Sprintf("%s %s %s", space, how, strings.Join(r.Regions, ","))
	}
	return fmt.Errorf("no region would serve all spaces of edge %s, which %s invites: %s", name, issuer, strings.Join(where, "; "))
}
