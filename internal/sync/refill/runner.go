package refill

import "github.com/causeway-sync/causeway/protocol"

// Host is what a [Runner] needs of its node.
type Host interface {
	Now() protocol.Instant
	// Filling says what the node still fetches from another core node; see [Refill.Incomplete].
	Filling(from string, feeds int, more bool)
}

// Runner connects a [Refill] to the clock and the uplink of a core node. A nil value stands for a node without peers.
type Runner struct {
	host   Host
	refill *Refill
	run    func()
}

// NewRunner returns nil if refill is nil. run steps the uplink, which then calls [Runner.Turn].
func NewRunner(host Host, refill *Refill, run func()) *Runner {
	if refill == nil {
		return nil
	}
	return &Runner{host: host, refill: refill, run: run}
}

// Turn is [Refill.Turn]. It also reports the progress to the host.
func (r *Runner) Turn(at protocol.Instant) (*protocol.LinkUp, protocol.Instant) {
	if r == nil {
		return nil, 0
	}
	move, wake := r.refill.Turn(at)
	from, feeds, spaces := r.refill.Incomplete(at)
	r.host.Filling(from, feeds, spaces > 0)
	return move, wake
}

// Meet says who the other core nodes are.
func (r *Runner) Meet(peers []string) {
	if r != nil {
		r.refill.Meet(r.host.Now(), peers)
		r.run()
	}
}

// CaughtUp says that the streams were read to where they ended at the start.
func (r *Runner) CaughtUp() {
	if r != nil {
		r.refill.CaughtUp(r.host.Now())
		r.run()
	}
}

// Doubt says that this node may lack what its peers hold.
func (r *Runner) Doubt() {
	if r != nil {
		r.refill.Doubt(r.host.Now())
		r.run()
	}
}

// Admits reports whether a node's attach may be granted; see [Refill.Admits].
func (r *Runner) Admits(node string) bool { return r == nil || r.refill.Admits(node) }

// Settled reports whether other core nodes were asked since the start.
func (r *Runner) Settled() bool { return r != nil && r.refill.Settled() }

// Asking is [Refill.Asking].
func (r *Runner) Asking() bool { return r != nil && r.refill.Asking() }

// Refilled is [Refill.Refilled].
func (r *Runner) Refilled() bool { return r != nil && r.refill.Refilled() }

// Observe is called after each step of the sync machine, with its input and its facts.
func (r *Runner) Observe(in protocol.EdgeInput, facts []protocol.Fact) {
	if r == nil {
		return
	}
	r.refill.Told(r.host.Now(), in)
	for _, f := range facts {
		r.refill.Note(r.host.Now(), f)
	}
}

// Refilling reports whether a core node may lack much of what its peers hold; see [Refill.Filling].
func (r *Runner) Refilling() bool { return r != nil && r.refill.Filling(r.host.Now()) }
