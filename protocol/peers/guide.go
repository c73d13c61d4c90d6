package peers

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"time"
)

// way is one address of a core node.
type way struct {
	fixed    bool
	node     string        // that answered there, or is said to; may be empty
	trip     time.Duration // the shortest of late; zero: not known
	failures int           // rounds in a row without an answer
	load     uint32
	known    bool // the load is
	flapping bool
}

// Guide decides by which address an edge reaches the core: the nearest node that
// answers, and among near ones not the one with most to do.
//
// Configured addresses stay. Those that were heard of come and go: a few at a
// time, forgotten when nobody speaks of them any more, or when they are of no use.
type Guide struct {
	rng  *rand.Rand
	ways map[string]*way
	far  int // rounds in a row in which the present way was too long
}

// NewGuide makes a guide that knows the configured addresses.
func NewGuide(fixed []string, rng *rand.Rand) *Guide {
	g := &Guide{rng: rng, ways: make(map[string]*way)}
	for _, a := range fixed {
		g.ways[a] = &way{fixed: true}
	}
	return g
}

// Learn takes what is heard of core nodes, by the addresses at which this edge
// reaches them; it is all that is heard at present.
func (g *Guide) Learn(cores map[string]Member) {
	maps.DeleteFunc(g.ways, func(addr string, w *way) bool {
		_, heard := cores[addr]
		return !w.fixed && !heard
	})
	for _, addr := range pick(g.rng, slices.Sorted(maps.Keys(cores)), len(cores)) {
		if g.ways[addr] == nil && g.makeRoom() {
			g.ways[addr] = &way{}
		}
	}
	for _, w := range g.ways {
		w.known = false
	}
	for addr, m := range cores {
		for other, w := range g.ways {
			if other == addr || w.node == m.Node {
				w.node, w.load, w.known, w.flapping = m.Node, m.Load, m.State != Away, m.Flapping
			}
		}
	}
}

// makeRoom forgets a way that is of no use if there are too many, and reports
// whether there is room.
func (g *Guide) makeRoom() bool {
	if len(g.ways) < MaxWays {
		return true
	}
	for _, addr := range g.Ways() {
		if w := g.ways[addr]; !w.fixed && w.failures >= uselessAfter {
			delete(g.ways, addr)
			return true
		}
	}
	return false
}

// Ways lists all addresses, to be measured.
func (g *Guide) Ways() []string { return slices.Sorted(maps.Keys(g.ways)) }

// Measured notes that node answered at an address after trip. A trip of zero: nobody
// did.
func (g *Guide) Measured(addr, node string, trip time.Duration) {
	w := g.ways[addr]
	switch {
	case w == nil:
	case trip > 0:
		// One long trip says little, so the figure rises slowly.
		if w.trip > 0 {
			trip = min(trip, w.trip+w.trip/4+time.Millisecond)
		}
		w.trip, w.node, w.failures = trip, node, 0
	default:
		w.failures++
		if w.failures >= uselessAfter {
			w.trip = 0
		}
	}
}

// Trips gives the round trips to the core nodes that answered when they were
// last asked.
func (g *Guide) Trips() map[string]time.Duration {
	trips := make(map[string]time.Duration)
	for _, w := range g.ways {
		if w.trip > 0 && w.failures == 0 && (trips[w.node] == 0 || w.trip < trips[w.node]) {
			trips[w.node] = w.trip
		}
	}
	return trips
}

// HasOther reports whether another core node than the named one answered when it was last asked.
func (g *Guide) HasOther(node string) bool {
	trips := g.Trips()
	delete(trips, node)
	return len(trips) > 0
}

// Order lists the addresses in the order in which they are best tried.
func (g *Guide) Order() []string {
	near, mean := g.near()
	type choice struct {
		addr string
		rank int
		trip time.Duration
	}
	var list []choice
	for _, addr := range g.Ways() {
		w := g.ways[addr]
		c := choice{addr: addr, trip: w.trip}
		switch {
		case w.failures >= uselessAfter && !w.fixed:
			c.rank = 5
		case w.failures > 0:
			c.rank = 4
		case w.flapping:
			c.rank = 3
		case w.trip == 0 || w.trip > near:
			c.rank = 2
		case w.known && float64(w.load) > mean+loadSlack:
			c.rank, c.trip = 1, 0
		default:
			c.trip = 0 // near ones are alike: the draw below decides
		}
		list = append(list, c)
	}
	g.rng.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	slices.SortStableFunc(list, func(a, b choice) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.trip, b.trip))
	})
	out := make([]string, len(list))
	for i, c := range list {
		out[i] = c.addr
	}
	return out
}

// near gives the longest trip that counts as near, and the mean load of the near
// nodes whose load is known.
func (g *Guide) near() (limit time.Duration, mean float64) {
	var best time.Duration
	for _, w := range g.ways {
		if w.failures == 0 && w.trip > 0 && (best == 0 || w.trip < best) {
			best = w.trip
		}
	}
	limit = best*nearFactor + nearSlack
	loads := make(map[string]uint32) // by node: it may have several addresses
	for _, w := range g.ways {
		if w.known && w.failures == 0 && w.trip > 0 && w.trip <= limit {
			loads[w.node] = w.load
		}
	}
	for _, l := range loads {
		mean += float64(l) / float64(len(loads))
	}
	return limit, mean
}

// Move reports whether the edge, attached to node, should go where [Guide.Order]
// points. It is asked once a round of measurements. A node that is too far away
// three times in a row is left; one that has more to do than the others is left
// by as many of its edges as are too many, each of which draws for itself.
func (g *Guide) Move(node string) bool {
	near, mean := g.near()
	var here *way
	for _, addr := range g.Ways() {
		if w := g.ways[addr]; w.node == node && w.trip > 0 && (here == nil || w.trip < here.trip) {
			here = w
		}
	}
	if here == nil || node == "" {
		g.far = 0
		return false
	}
	if here.trip > near {
		g.far++
	} else {
		g.far = 0
	}
	if g.far >= moveRounds {
		g.far = 0
		return true
	}
	load := float64(here.load)
	return here.known && load > mean+loadSlack && g.rng.Float64() < (load-mean)/load
}
