package protocol

// InPlace says whether all nodes of the cluster apply removals within a session. As an input, it has the core half tell
// the attached nodes. As a fact, it says that the attached core node has changed its answer since [AttachGranted].
type InPlace struct{ Is bool }

func (InPlace) isCoreInput() {}
func (InPlace) isFact()      {}

func (c *Core) setInPlace(at Instant, is bool, out *CoreOutput) {
	if c.cfg.InPlace != is {
		c.cfg.InPlace = is
		c.tellAll(at, 0, out)
	}
}

func (e *Edge) hearInPlace(is bool, out *EdgeOutput) {
	if e.down.inPlace != is {
		e.down.inPlace = is
		out.fact(InPlace{is})
	}
}
