package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Using gives the version that a node uses, nil for none: the newest one if it has come to the node, else the last
// one that came to all edges. Nodes without a name do not try versions. refused tells which ones the node's application said
// no to. If it refused all, an old one is better than none.
func Using(rollout, node string, list []Version, refused func(id string) bool) *Version {
	var last *Version
	for i := len(list) - 1; i >= 0; i-- {
		v := &list[i]
		newest := i == len(list)-1
		switch {
		case v.Back != "", !newest && !v.Everywhere(), newest && node == "" && !v.Complete():
			continue
		case v.Below < everybody && !v.Reaches(Place(rollout, node)):
			continue
		}
		if !refused(v.ID) {
			return v
		}
		if v.Everywhere() {
			last = cmp.Or(last, v)
		}
	}
	return last
}

// LongAbsence is how long an edge may be away, or its applications may not ask for a version, and the edge still counts.
// It covers a shop that closes over a holiday.
const LongAbsence = 7 * 24 * time.Hour

// Edge is what the core knows of an edge that uses a rollout.
type Edge struct {
	Node    string
	Here    bool   // it is attached, or was some minutes ago
	Gone    bool   // it has been away for [LongAbsence], and counts for nothing
	Unheard bool   // the core has lost its report, so it is only presumed to use the rollout
	Version string // that it uses
	Good    bool   // the application said so of that version
	Refused string // version that the application refused last
	Why     string
}

// Behind gives the newest version that all edges are to use, and the edges that use neither it nor a newer one that is
// still spreading. The version is nil if none has come so far.
func Behind(list []Version, edges []Edge) (complete *Version, nodes []string) {
	newest := len(list) - 1
	for i := newest; i >= 0 && complete == nil; i-- {
		if list[i].Complete() || i < newest && list[i].Everywhere() {
			complete = &list[i]
		}
	}
	if complete == nil {
		return nil, nil
	}
	for i := range edges {
		e := &edges[i]
		tries := list[newest].Running() && e.Version == list[newest].ID
		if !tries && !e.Unheard && (e.Version != complete.ID || e.Refused == complete.ID) {
			nodes = append(nodes, e.Node)
		}
	}
	return complete, nodes
}

// Next decides what becomes of the newest version, given all edges whose applications use the rollout; nil: it stays
// as it is. Edges count whether they are here or not, and silence is no success.
func Next(rollout string, list []Version, edges []Edge, now time.Time) *Change {
	if len(list) == 0 || !list[len(list)-1].Running() {
		return nil
	}
	v := &list[len(list)-1]
	if v.Begun == 0 && !v.Paused {
		return v.beginStep(1, rollout, edges, now)
	}
	t, _ := v.Count(rollout, edges)
	if t.Refused > 0 && t.Refused*100 > v.Plan.Bad*t.Edges {
		return &Change{ID: v.ID, Back: fmt.Sprintf("%d of %d edges refused it; %s", t.Refused, t.Edges, t.why)}
	}
	if v.Paused {
		return nil
	}
	if now.Before(v.At) { // the clock was ahead when the step began
		return v.beginStep(v.Begun, rollout, edges, now)
	}
	over := !now.Before(v.At.Add(v.hold()))
	if 2*t.Edges <= t.size || over && t.Edges == t.Away { // half of the share has left the fleet, or nobody tries the version
		again := v.beginStep(v.Begun, rollout, edges, now)
		if t.fleet > 0 && (again.Below != v.Below || !slices.Equal(again.Also, v.Also)) {
			return again
		}
	}
	switch needed := v.Needed(t); {
	case !over:
		return nil
	case t.Good >= needed:
		return v.beginStep(v.Begun+1, rollout, edges, now)
	case t.Away > 0 && 2*t.fleetHere >= t.fleet: // while most edges sleep, substitutes would add to a share that is about to wake up
		return v.addSubstitutes(needed-(t.Edges-t.Away), rollout, edges, now)
	}
	return nil
}
