package protocol

import (
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// InRegion says which region an edge uses from now on, or that the placement of spaces has changed. In a cluster that has
// always had one region it is never given.
type InRegion struct {
	Name string
	// Admits reports whether a space may be named in the region. Feeds of other spaces stay in the outbox.
	Admits func(space string) bool
}

func (InRegion) isEdgeInput() {}

// Placement tells both halves of a core node which spaces belong to "everything".
type Placement interface {
	// Shares reports whether a space goes to an edge that the region issuer has invited. With an empty issuer it
	// reports whether the core nodes of the region compare the space and fill each other's stores with it.
	Shares(issuer, space string) bool
}

func (c *Core) withholds(a *attachment, space string) bool {
	return a.everything && c.cfg.Placement != nil && !c.cfg.Placement.Shares(a.issuer, space)
}

// compares reports whether an attach lists a space, and what the other side lacks of it goes up.
func (e *Edge) compares(space string) bool {
	return e.admitted(space) && (e.cfg.Placement == nil || e.cfg.Placement.Shares("", space))
}

// regional is what an edge half knows of its region.
type regional struct {
	InRegion
	fresh bool // the region has not answered an attach since the edge came there
	// owed is, by space, how far the edge had the feeds of which the region lacked a part at that attach.
	owed map[string]map[vclock.Origin]vclock.Seq
}

func (e *Edge) inRegion(at Instant, in InRegion, out *EdgeOutput) {
	if in.Name != e.region.Name { // one store of each region is no majority
		e.region = regional{fresh: true, owed: map[string]map[vclock.Origin]vclock.Seq{}}
		clear(e.stores)
		for _, f := range e.order {
			f.counts, f.claims = nil, nil
			f.forget()
		}
	}
	e.region.InRegion = in
	e.rejoin(at, out)
}

func (e *Edge) admitted(space string) bool { return e.region.Admits == nil || e.region.Admits(space) }

// owe notes a feed that goes up because the region lacks it. Not the feed that is written now: its receipts come in order.
func (e *Edge) owe(f *upFeed) {
	if !e.region.fresh || f.carry == 0 || f.Origin == e.cfg.Origin {
		return
	}
	if e.region.owed[f.Space] == nil {
		e.region.owed[f.Space] = map[vclock.Origin]vclock.Seq{}
	}
	e.region.owed[f.Space][f.Origin] = f.carry
}

// paid notes that a store of the region has a feed up to a number.
func (e *Edge) paid(f Feed, seq vclock.Seq) {
	if owed := e.region.owed[f.Space]; seq >= owed[f.Origin] {
		delete(owed, f.Origin)
	}
}

// Owes reports whether the region may still lack ops of a space that the edge has brought from another region.
func (e *Edge) Owes(space string) bool { return e.region.fresh || len(e.region.owed[space]) > 0 }

// Working reports whether the edge is attached to a core node that reaches a majority.
func (e *Edge) Working() bool { return e.down.state == joined && !e.down.cutOff }

// Unsent lists the spaces in which the outbox is not empty.
func (e *Edge) Unsent() (spaces []string) {
	for _, f := range e.busy {
		if f.own && f.released < f.head.Seq {
			spaces = append(spaces, f.Space)
		}
	}
	return slices.Compact(spaces)
}
