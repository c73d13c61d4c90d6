package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// right is an edge's right to write the space default, as far as it decides who owns that space. The edge syncs the
// space with any of them, because the other workloads need that.
type right uint8

const (
	anySpace  right = iota // as one of all spaces, like an office
	byName                 // by its name
	withdrawn              // by its name, but an operator has withdrawn that, and the edge has not heard of it
	closed                 // the edge has heard of it, and runs no more executors
	givenUp                // the edge has sent everything, and has no right
)

// grants is what the operator has done about the space default.
type grants struct {
	certified bool             // otherwise edges say themselves that they name the space, and core stores have the statement
	rights    map[string]right // by the name of the edge
	handed    map[string]bool  // the edges from which a hand-over was asked for
	// The last statement of a cluster with certificates. It stands for the trust records, which no fault here loses.
	turn      uint64
	statement []byte
}

// planGrants gives the space to one edge in most runs. Later a spare may get it too, the first edge may lose it, and an
// operator may hand it over. first is nil if no edge has the space at the start.
func (w *world) planGrants(rng *rand.Rand) (first *node) {
	w.grants = grants{certified: len(w.cores) > 1 || rng.IntN(2) == 0, rights: map[string]right{}, handed: map[string]bool{}}
	var edges []*node
	for _, n := range w.nodes {
		if n.core == nil {
			edges = append(edges, n)
		} else if !slices.Contains(w.cores, n) { // the core will grow
			w.grants.certified = true
		}
	}
	if len(edges) == 0 || w.plan.ToolCalls == 0 {
		return nil
	}
	sometimes := func(oneIn int, do func()) {
		at := time.Duration(rng.Int64N(int64(max(w.plan.Length, 1))))
		if rng.IntN(oneIn) == 0 {
			w.after(at, do)
		}
	}
	till, spare := edges[rng.IntN(len(edges))], edges[rng.IntN(len(edges))]
	sometimes(2, func() { w.changeRight(spare, anySpace, byName) })
	if w.grants.certified {
		sometimes(3, func() { w.changeRight(till, byName, withdrawn) })
		sometimes(3, func() { w.handOver("", spare.name) })
		sometimes(4, func() { w.handOver("", till.name) })
		sometimes(6, func() { w.handOver(till.name, "") })
	}
	if rng.IntN(5) == 0 {
		return nil
	}
	w.grants.rights[till.name] = byName
	return till
}

// changeRight changes the right of an edge, if it is the expected one, and tells the edges that are attached.
func (w *world) changeRight(n *node, from, to right) {
	if w.grants.rights[n.name] != from {
		return
	}
	w.grants.rights[n.name] = to
	for _, e := range w.nodes {
		if e.up && e.owning.attached {
			e.run(e.hearOfGrants)
		}
	}
}

// hearOfGrants has an attached edge act on its right.
func (n *node) hearOfGrants() {
	if n.w.grants.rights[n.name] == withdrawn {
		n.w.grants.rights[n.name] = closed
		n.w.finishWithdrawal(n)
	}
	n.settleSpace()
}

// finishWithdrawal takes the right from an edge as soon as it has given the space up and has sent everything.
func (w *world) finishWithdrawal(n *node) {
	w.after(time.Second, func() {
		switch {
		case n.gone || w.now >= w.plan.Length:
		case n.owning.settled.Done() && !n.owning.settled.Own() && w.executing.writing[n] == 0 && n.allSent():
			w.facts["space_withdrawn"]++
			w.changeRight(n, closed, givenUp)
		default:
			w.finishWithdrawal(n)
		}
	})
}

// handOver has an operator ask for a hand-over at a core node, if one is there.
func (w *world) handOver(from, keeper string) {
	c := w.administrator(nil)
	if c == nil || keeper != "" && w.grants.rights[keeper] != byName {
		return
	}
	w.grants.handed[from] = true
	c.run(func() {
		c.spawn(func() {
			ask := protocol.ClaimAsk{Kind: protocol.AskHandOver, Space: "default", Session: "space", Key: "space", By: c.name, Strict: true,
				Author: from, Keeper: keeper}
			told := c.askClaim(ask)
			if told != nil && told.Space != 0 {
				w.facts["space_handed_over"]++
			}
		})
	})
}

// isOut reports whether a core node knows that an edge has no right to write the space default.
func (n *node) isOut(edge string) bool {
	e := n.w.byLane[edge]
	return n.w.grants.rights[edge] == givenUp || n.w.grants.certified && e != nil && !n.admits(e)
}
