package rollout

import "cmp"

// Standing says how an edge counts for a version. It is empty for an edge outside the version's share.
type Standing string

// The standings of an edge.
const (
	Good     Standing = "good"
	Refused  Standing = "refused"
	Pending  Standing = "pending"  // it is here, and has no verdict yet
	Away     Standing = "away"     // it is away, and has no verdict yet
	Replaced Standing = "replaced" // it is away without a verdict, and a substitute counts in its place
)

// Tally counts the edges of a version's share.
type Tally struct {
	Edges   int `json:"edges" doc:"in the share, attached or not; without those that are replaced, retired or long absent"`
	Good    int `json:"good" doc:"whose application said that the version is good"`
	Refused int `json:"refused"`
	Away    int `json:"away,omitempty" doc:"that are away and have no verdict yet"`

	why              string // of one that refused it
	fleet, fleetHere int    // all edges that count, also outside the share, and those of them that are here
	size             int    // how many of them the step asks for
}

// Count counts the edges in the share of a version, and gives the standing of each edge. Where the share has more edges than
// its step asks for, those that are here stand in for those that are away.
func (v *Version) Count(rollout string, edges []Edge) (t Tally, standings []Standing) {
	standings = make([]Standing, len(edges))
	for i := range edges {
		e := &edges[i]
		if e.Gone {
			continue
		}
		t.fleet++
		if e.Here {
			t.fleetHere++
		}
		if v.Below < everybody && !v.Reaches(Place(rollout, e.Node)) {
			continue
		}
		t.Edges++
		switch {
		case e.Refused == v.ID:
			standings[i] = Refused
			t.Refused++
			t.why = cmp.Or(t.why, e.Node+": "+e.Why)
		case e.Version == v.ID && e.Good:
			standings[i] = Good
			t.Good++
		case e.Here:
			standings[i] = Pending
		default:
			standings[i] = Away
			t.Away++
		}
	}
	t.size = percentOf(t.fleet, v.Share())
	for i := range standings {
		if standings[i] == Away && t.Edges > t.size {
			standings[i] = Replaced
			t.Edges--
			t.Away--
		}
	}
	return t, standings
}

// Needed returns how many edges must call the version good before its step ends.
func (v *Version) Needed(t Tally) int {
	if v.Plan.Silent {
		return 0
	}
	return max(percentOf(t.Edges, v.Plan.Heard), 1)
}

// percentOf rounds up.
func percentOf(count, percent int) int { return (count*percent + 99) / 100 }
