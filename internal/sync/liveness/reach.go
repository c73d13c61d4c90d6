package liveness

import (
	"maps"
	"slices"
	"time"
)

// Times of a [Reach]. An election takes 4 s at least, so an edge has left a core node
// that is cut off by the time the others have a leader.
const (
	ReachEvery  = time.Second // between pings to all core nodes
	reachMissed = 3           // pings in a row without an answer: that node is not reached
)

// Reach tells which other core nodes a core node reaches, by their answers to pings. It counts
// pings and not time, because a process that was paused has not heard yet what came meanwhile.
type Reach struct {
	nodes  int
	pings  int            // sent so far
	missed map[string]int // pings since the last answer, of the nodes that are reached
}

// NewReach is for a core of so many nodes, this one included.
func NewReach(nodes int) *Reach { return &Reach{nodes: nodes, missed: make(map[string]int)} }

// Answered notes that another core node has answered a ping.
func (r *Reach) Answered(node string) { r.missed[node] = 0 }

// Ping is called before each ping. It lists the nodes that were reached until now, and are no more.
func (r *Reach) Ping() (lost []string) {
	r.pings++
	for _, node := range slices.Sorted(maps.Keys(r.missed)) {
		if r.missed[node]++; r.missed[node] > reachMissed {
			delete(r.missed, node)
			lost = append(lost, node)
		}
	}
	return lost
}

// CutOff reports whether this node and those that it reaches are no majority.
func (r *Reach) CutOff() bool { return r.pings > reachMissed && 1+len(r.missed) <= r.nodes/2 }
