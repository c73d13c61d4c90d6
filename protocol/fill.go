package protocol

// Fill says whether a core node has all that its region is meant to have. As an input, it has the core half tell the
// attached nodes.
type Fill uint8

// The values of [Fill]. Zero says neither: another region is silent or ahead.
const (
	Filling Fill = 1 // the region has lost data, and is getting it back
	Filled  Fill = 2 // no other core node or region has more, and no edge is still expected
)

func (Fill) isCoreInput() {}

func (c *Core) setFill(at Instant, fill Fill, out *CoreOutput) {
	if c.fill != fill {
		c.fill = fill
		c.tellAll(at, 0, out)
	}
}

// hearFill attaches anew when a refill begins or ends, because only the answer to an attach says what the edge lacks.
func (e *Edge) hearFill(at Instant, fill Fill, out *EdgeOutput) {
	if (fill == Filling) != (e.down.fill == Filling) {
		e.rejoin(at, out)
		return
	}
	e.down.fill = fill
}

// givesUpHistory reports whether the dropped messages of a feed count as lost: the core lacks them, and no other node has
// brought them in the time that an edge takes to attach again. The messages of another edge are left to that edge.
func (e *Edge) givesUpHistory(at Instant, f *upFeed) bool {
	if e.down.fill != Filled || f.next > f.reached+1 { // others are still bringing ops
		f.dropped = 0
	}
	return f.dropped != 0 && at >= f.dropped.Later(e.cfg.BackoffMax) && (f.own || e.stores[f.Origin.Node()] != nil)
}
