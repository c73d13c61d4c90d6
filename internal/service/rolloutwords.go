package service

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/rollout"
)

// This file puts the state of a rollout into words, so that all programs that show it say the same.

func (shown *RolloutVersion) summary(v *rollout.Version) string {
	text := shown.State
	if shown.Share > 0 {
		text += fmt.Sprintf(" at %d %%", shown.Share)
	}
	if t := shown.Count; t != nil && shown.Share > 0 {
		text += fmt.Sprintf("; %d edges: %d good, %d refused", t.Edges, t.Good, t.Refused)
		if t.Away > 0 {
			text += fmt.Sprintf(", %d away", t.Away)
		}
		if needed := v.Needed(*t); v.Running() && t.Good < needed {
			text += fmt.Sprintf("; the step needs %d good", needed)
		}
	}
	if len(shown.Behind) > 0 {
		text += "; not in use at " + firstNames(shown.Behind)
	}
	if shown.Why != "" {
		text += ": " + shown.Why
	}
	return text
}

// firstNames lists the first few names, and counts the rest.
func firstNames(names []string) string {
	const most = 5
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}

// describeEdges fills the texts about the edges. behind names those that lack the complete version.
func (r *Rollout) describeEdges(behind []string) {
	lacks := make(map[string]bool, len(behind))
	for _, name := range behind {
		lacks[name] = true
	}
	troubled, longAbsent := map[string]int{}, 0
	for i := range r.Edges {
		e := &r.Edges[i]
		waits := r.Name == rollout.Models && e.Refused == "" && e.Why != "" // in other rollouts, a reason without a refusal is an old one
		switch {
		case len(r.Versions) > 0 && e.Refused == r.Versions[0].ID:
			e.Trouble = "refused"
		case waits:
			e.Trouble = "waits"
		case lacks[e.Node]:
			e.Trouble = "behind"
		}
		e.Summary = e.summary(waits)
		troubled[e.Trouble]++
		if e.LongAbsent {
			longAbsent++
		}
	}
	r.Groups = groupsOf(r.Edges)
	if troubled[""] < len(r.Edges) {
		r.Trouble = fmt.Sprintf("in trouble: %d refused the newest version, %d wait, %d more lack the complete version",
			troubled["refused"], troubled["waits"], troubled["behind"])
	}
	if longAbsent > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("edges that have been away for a week, and do not count: %d", longAbsent))
	}
	if r.Others > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("edges that do not follow this rollout: %d; each needs the space and model_settings", r.Others))
	}
}

func (e *RolloutEdge) summary(waits bool) string {
	if e.Unheard {
		return "not heard yet"
	}
	text := cmp.Or(e.Version, "none")
	if e.OK {
		text += "  good"
	}
	switch {
	case e.LongAbsent:
		text += "  long absent"
	case e.Standing == rollout.Replaced:
		text += "  away, has a substitute"
	case !e.Here:
		text += "  away"
	case e.Standing == rollout.Pending:
		text += "  no verdict yet"
	}
	if e.Refused != "" {
		text += "  refused " + e.Refused + ": " + e.Why
	}
	if waits {
		text += "  " + e.Why
	}
	return text
}

// groupsOf counts the edges of each version, the largest group first.
func groupsOf(edges []RolloutEdge) (groups []RolloutGroup) {
	using, good, away := map[string]int{}, map[string]int{}, map[string]int{}
	for i := range edges {
		e := &edges[i]
		using[e.Version]++
		if e.OK {
			good[e.Version]++
		}
		if !e.Here {
			away[e.Version]++
		}
	}
	largestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(using[b], using[a]), cmp.Compare(a, b)) }
	for _, v := range slices.SortedFunc(maps.Keys(using), largestFirst) {
		groups = append(groups, RolloutGroup{v, fmt.Sprintf("in use at %d: %d good, %d away", using[v], good[v], away[v])})
	}
	return groups
}
