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
		case v.Below < everybody && Place(rollout, node) >= v.Below:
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

// Edge is what an edge reports of a rollout that is used there.
type Edge struct {
	Node    string
	Here    bool   // it is attached, or was some minutes ago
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
		if !tries && (e.Version != complete.ID || e.Refused == complete.ID) {
			nodes = append(nodes, e.Node)
		}
	}
	return complete, nodes
}

// Tally counts the edges of a version's share that are here.
type Tally struct {
	Edges   int `json:"edges" doc:"to which the version has come, and that are attached or were some minutes ago"`
	Good    int `json:"good" doc:"whose application said that the version is good"`
	Refused int `json:"refused"`

	why string // of one that refused it
}

// Count counts the edges in the share of a version.
func (v *Version) Count(rollout string, edges []Edge) (t Tally) {
	for i := range edges {
		e := &edges[i]
		if !e.Here || Place(rollout, e.Node) >= v.Below {
			continue
		}
		t.Edges++
		switch {
		case e.Refused == v.ID:
			t.Refused++
			t.why = cmp.Or(t.why, e.Node+": "+e.Why)
		case e.Version == v.ID && e.Good:
			t.Good++
		}
	}
	return t
}

// Next decides what becomes of the newest version, given all edges whose applications use the rollout; nil: it stays
// as it is. Edges that are away neither help nor block, and silence is no success.
func Next(rollout string, list []Version, edges []Edge, now time.Time) *Change {
	if len(list) == 0 || !list[len(list)-1].Running() {
		return nil
	}
	v := &list[len(list)-1]
	if v.Begun == 0 && !v.Paused {
		return v.begin(1, rollout, edges, now)
	}
	t := v.Count(rollout, edges)
	if t.Refused > 0 && t.Refused*100 > v.Plan.Bad*t.Edges {
		return &Change{ID: v.ID, Back: fmt.Sprintf("%d of %d edges refused it; %s", t.Refused, t.Edges, t.why)}
	}
	if v.Paused {
		return nil
	}
	over := !now.Before(v.At.Add(v.hold()))
	if now.Before(v.At) || t.Edges == 0 && v.missesAll(rollout, edges, over) { // at first: the clock was ahead when the step began
		return v.begin(v.Begun, rollout, edges, now)
	}
	good := v.Plan.Silent || t.Good > 0 && t.Good*100 >= v.Plan.Heard*t.Edges
	if !good || !over {
		return nil
	}
	return v.begin(v.Begun+1, rollout, edges, now)
}

// missesAll reports whether others have to try a version, as there is nobody in its share, or all there are away until the step is over.
func (v *Version) missesAll(rollout string, edges []Edge, over bool) bool {
	others, some := false, false
	for i := range edges {
		if Place(rollout, edges[i].Node) < v.Below {
			some = true
		} else {
			others = others || edges[i].Here
		}
	}
	return others && (over || !some)
}

// begin begins a step; the one behind the last completes the version. The share is one of all known edges. If all of it are
// away, the first one that is here tries the version too.
func (v *Version) begin(step int, rollout string, edges []Edge, now time.Time) *Change {
	c := &Change{ID: v.ID, Begun: step, Below: everybody, At: now, All: step >= len(v.Plan.Steps)}
	share := v.Plan.Steps[min(step, len(v.Plan.Steps))-1].Share
	if share == 100 {
		return c
	}
	c.Below = everybody / 100 * uint64(share)
	var places []uint64
	first := uint64(everybody) // of those that are here
	for i := range edges {
		place := Place(rollout, edges[i].Node)
		places = append(places, place)
		if edges[i].Here {
			first = min(first, place)
		}
	}
	if n := len(places); n > 0 {
		slices.Sort(places)
		c.Below = places[(n*share+99)/100-1] + 1
	}
	if first < everybody {
		c.Below = max(c.Below, first+1)
	}
	c.Below = max(c.Below, v.Below)
	return c
}
