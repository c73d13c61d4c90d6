package peers

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Times and bounds of what edges of one site ask each other.
const (
	// AloneAfter is how long an edge is without a core node before it asks its
	// neighbours: most cuts are over by then.
	AloneAfter = time.Second
	// PullWait is how long a neighbour that has nothing new waits before it says so.
	PullWait     = 2 * time.Second
	stuckAfter   = 10 * time.Second       // how long a frame may go up without effect; an election takes less
	stuckFor     = 45 * time.Second       // and so long it counts; the pauses between attempts are shorter
	helpFor      = 5                      // such waits: an edge asks a neighbour so long that said that it is alone
	MaxPulls     = 8                      // neighbours that are asked at a time
	MaxPullers   = 64                     // questions of neighbours that wait here at a time
	pullGap      = 10 * time.Millisecond  // between two questions to one neighbour: what comes meanwhile comes together
	pullRetryMin = 250 * time.Millisecond // pause after a question that failed; doubles
	pullRetryMax = 10 * time.Second
)

// Neighbours decides which edges of the site an edge asks for ops, and when. One
// that has no core node, or a core that takes nothing, asks all of them. One that has a core node asks those that
// have none, which it learns from their questions: so it carries their ops to the
// core. When all have a core node nobody asks anybody.
//
// A neighbour without news answers after [PullWait], or as soon as it writes something itself. A feed that forked is
// not taken from neighbours: only the core can say what stands, and what it has.
type Neighbours struct {
	Wait time.Duration // PullWait, unless a simulation stretches it

	self       string
	rng        *rand.Rand
	core       bool
	since      protocol.Instant // that core is so
	stuckFeeds map[protocol.Feed]stuckFeed
	stuck      protocol.Instant // until then the core counts as away, since it takes nothing
	stalled    bool             // likewise, while its stores take nothing
	all        map[string]*neighbour
}

// stuckFeed is a feed that does not get on: from which number on, and since when.
type stuckFeed struct {
	from  vclock.Seq
	since protocol.Instant
}

type neighbour struct {
	there    bool             // it is a member of the site
	alone    protocol.Instant // it has no core node; believed until then
	asked    bool             // it has a question of ours
	began    protocol.Instant // when that was put
	pause    protocol.Instant // no question before
	failures int              // in a row
}

// NewNeighbours begins without a core node and without neighbours.
func NewNeighbours(self string, rng *rand.Rand) *Neighbours {
	return &Neighbours{
		Wait: PullWait, self: self, rng: rng, all: make(map[string]*neighbour), stuckFeeds: make(map[protocol.Feed]stuckFeed),
	}
}

// Meet says who the other edges of the site are.
func (n *Neighbours) Meet(names []string) {
	for name, p := range n.all {
		if p.there = slices.Contains(names, name); !p.there && !p.asked {
			delete(n.all, name)
		}
	}
	for _, name := range names {
		if n.all[name] == nil && name != n.self {
			n.all[name] = &neighbour{there: true}
		}
	}
}

// Core says whether the edge is attached to a core node.
func (n *Neighbours) Core(at protocol.Instant, attached bool) {
	if n.core != attached {
		n.core, n.since = attached, at
	}
}

// Unsettled says that a frame of a feed, from a number on, went up without effect. A core that
// has lost its quorum lets edges attach, and takes nothing.
func (n *Neighbours) Unsettled(at protocol.Instant, f protocol.Feed, from vclock.Seq) {
	v, ok := n.stuckFeeds[f]
	if !ok || v.from != from {
		v = stuckFeed{from, at}
		n.stuckFeeds[f] = v
	}
	if at >= v.since.Later(stuckAfter) {
		n.stuck = at.Later(stuckFor)
	}
}

// Stalled says whether the core's stores fail to take what the edge writes. The stream may take it all
// the same, but only a store passes it on.
func (n *Neighbours) Stalled(yes bool) { n.stalled = yes }

// Alone reports whether the edge has no core.
func (n *Neighbours) Alone(at protocol.Instant) bool { return !n.core || n.stalled || at < n.stuck }

// Heard says that a neighbour asked, and whether it is alone.
func (n *Neighbours) Heard(at protocol.Instant, name string, alone bool) {
	p := n.all[name]
	switch {
	case p == nil:
	case alone:
		p.alone = at.Later(helpFor * n.Wait)
	default:
		p.alone = 0
	}
}

// Next gives the neighbours to ask now; each counts as asked until
// [Neighbours.Done]. Wake is when to look again; zero: when something is said.
func (n *Neighbours) Next(at protocol.Instant) (ask []string, wake protocol.Instant) {
	later := func(t protocol.Instant) {
		if wake == 0 || t < wake {
			wake = t
		}
	}
	alone := n.Alone(at) && (n.core || at >= n.since.Later(AloneAfter))
	if !n.core && !alone {
		later(n.since.Later(AloneAfter))
	}
	room := MaxPulls
	for _, p := range n.all {
		if p.asked {
			room--
		}
	}
	for _, name := range n.around() {
		p := n.all[name]
		switch {
		case !p.there || p.asked || !alone && at >= p.alone:
		case at < p.pause:
			later(p.pause)
		case room > 0:
			p.asked, p.began = true, at
			ask = append(ask, name)
			room--
		}
	}
	return ask, wake
}

// around gives the neighbours in the order of their names, from our own on: of a big
// site each edge asks others, and all are reached over some.
func (n *Neighbours) around() []string {
	names := slices.Sorted(maps.Keys(n.all))
	i, _ := slices.BinarySearch(names, n.self)
	return slices.Concat(names[i:], names[:i])
}

// Outcome is what became of a question.
type Outcome uint8

// The outcomes.
const (
	Failed  Outcome = iota // no answer, or none that could be taken
	Nothing                // there was nothing new
	News
)

// Done says that a question to a neighbour is over.
func (n *Neighbours) Done(at protocol.Instant, name string, o Outcome) {
	p := n.all[name]
	if p == nil || !p.asked {
		return
	}
	p.asked = false
	switch o {
	case Failed:
		p.failures++
		most := min(pullRetryMax, pullRetryMin<<min(p.failures, 10))
		p.pause = at.Later(pullRetryMin/2 + time.Duration(n.rng.Int64N(int64(most))))
	case Nothing: // a neighbour that does not wait is not asked the more for it
		p.failures, p.pause = 0, p.began.Later(n.Wait/2)
	default:
		p.failures, p.pause = 0, p.began.Later(pullGap)
	}
}
