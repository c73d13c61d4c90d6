package protocol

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
	fresh bool // the region has not answered a whole list of heads since the edge came there
}

func (e *Edge) inRegion(at Instant, in InRegion, out *EdgeOutput) {
	if in.Name != e.region.Name { // one store of each region is no majority
		e.region = regional{fresh: true}
		clear(e.stores)
		for f := range e.work.used { // in any order: each for itself
			f.claims = nil
		}
		e.forgetConnection()
	}
	for _, f := range e.work.busy.sorted() { // other spaces may be admitted now
		e.touch(f)
	}
	e.region.InRegion = in
	e.rejoin(at, out)
}

// awaitsRegion reports whether the feeds wait for the first answer of a region that is new to the edge.
func (e *Edge) awaitsRegion() bool { return e.region.fresh && e.down.state != joined }

func (e *Edge) admitted(space string) bool { return e.region.Admits == nil || e.region.Admits(space) }

// Working reports whether the edge is attached to a core node that reaches a majority.
func (e *Edge) Working() bool { return e.down.state == joined && !e.down.cutOff }

// Unsent lists the spaces in which the outbox is not empty.
func (e *Edge) Unsent() (spaces []string) {
	for f := range e.work.busy {
		if f.own && f.released < f.head.Seq {
			spaces = append(spaces, f.Space)
		}
	}
	for f := range e.confirm.open { // released once, but a core has shown less since
		if f.Origin.Node() == e.cfg.Node {
			spaces = append(spaces, f.Space)
		}
	}
	return sortedNames(spaces)
}
