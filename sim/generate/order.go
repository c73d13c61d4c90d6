package generate

// addSeenVersionsAndParents has clients send what they have seen at other nodes, and name the parents of some messages.
func (d *generator) addSeenVersionsAndParents() {
	l := d.plan.Workload
	if l == nil {
		return
	}
	l.After = 1
	if d.oneIn(4) { // some programs send no version
		l.After = 0.5
	}
	if !d.oneIn(4) {
		l.Reply = 0.4 * d.rng.Float64()
	}
}
