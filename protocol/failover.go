package protocol

// A stream without a leader answers nothing, and neither does a core node that is cut off from
// the others. An edge finds that out by its timeouts, which must be long enough for thin links.
// Core nodes know sooner, and say it in heartbeats. These are only hints: without them, the
// same happens later.

type (
	// Elected says that the stream of a partition, one of so many, has a new leader that takes
	// frames. What was sent to the former leader may never be answered. An input of both
	// machines: the edge half sends again at once, the core half tells the attached nodes.
	Elected struct{ Partition, Partitions int }
	// CutOff says whether the core node reaches no majority of the core nodes, or is of no use to
	// edges because its disk is full. The core half tells the attached nodes.
	CutOff struct{ Is bool }
)

func (Elected) isEdgeInput() {}
func (Elected) isCoreInput() {}
func (CutOff) isCoreInput()  {}

// tellAll sends each attached node a heartbeat now, with elected as [Heartbeat.Elected].
func (c *Core) tellAll(at Instant, elected int, out *CoreOutput) {
	for _, a := range c.ring {
		m := c.heartbeat(a)
		m.Elected, a.lastSent = elected, at
		out.send(ToNode, a.node, m)
	}
}

func (c *Core) setCutOff(at Instant, is bool, out *CoreOutput) {
	if c.cutOff != is {
		c.cutOff = is
		c.tellAll(at, 0, out)
	}
}

// hearOfStreams takes what a heartbeat of the attachment says about the way to the streams.
func (e *Edge) hearOfStreams(at Instant, m Heartbeat, out *EdgeOutput) {
	if m.Elected > 0 {
		e.elected(at, Elected{Partition: m.Elected - 1, Partitions: e.down.partitions})
	}
	e.down.cutOff = m.CutOff
	e.noteCutOff(out)
}

// noteCutOff tells the driver if the core node is cut off: at each heartbeat, and at each
// attempt that fails, because the heartbeats of a quiet attachment are rare.
func (e *Edge) noteCutOff(out *EdgeOutput) {
	if e.down.cutOff {
		out.fact(CoreCutOff{Core: e.down.peer})
	}
}

// elected ends the attempts of a partition's feeds, and their pauses after failures. As after a
// timeout, the subject is asked before anything is published, and a late answer still counts.
func (e *Edge) elected(at Instant, in Elected) {
	for _, f := range e.work.busy.sorted() {
		if f.phase == idle && f.failures == 0 || in.Partitions < 1 || Partition(f.Space, in.Partitions) != in.Partition {
			continue
		}
		if f.phase == publishing {
			f.overdue = f.attempt
		}
		f.phase, f.expected, f.failures, f.hold = idle, false, 0, at
		e.touch(f)
	}
}
