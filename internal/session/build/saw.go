package build

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// planSawOps plans [session.Saw] ops ahead of the command's messages, if the client had seen ops that this node lacks.
func (w *Builder) planSawOps(env Env, bodies []session.Body) error {
	isPut := func(body session.Body) bool {
		_, puts := body.(session.Put)
		return puts
	}
	if w.Cmd.Saw == nil && !w.Cmd.SawEarlier || !slices.ContainsFunc(bodies, isPut) {
		return nil
	}
	lacked, err := w.unrecordedVersion()
	if err != nil {
		return err
	}
	var saws []session.Saw
	for part := range slices.Chunk(session.DotsOf(lacked), partWidth) {
		saws = append(saws, session.Saw{Version: vclock.Of(part...)})
	}
	if w.Cmd.SawEarlier {
		saws = append(saws, session.Saw{Earlier: true})
	}
	for _, saw := range saws {
		// The op has no actor, so no removal has to empty it.
		l := &w.Deps
		op := session.Op{Dot: l.Next, Space: w.Cmd.Space, Session: w.Cmd.Session, Body: saw, Deps: l.Seen}
		if l.narrow {
			op.Deps = session.Restrict(l.Seen, []vclock.Dot{l.Next}).Merge(l.always)
		}
		if err := w.planAhead(env, op); err != nil {
			return err
		}
	}
	return nil
}

// unrecordedVersion returns the part of the client's version that neither the session nor one of its [session.Saw] ops has.
func (w *Builder) unrecordedVersion() (vclock.Vector, error) {
	if w.Cmd.Saw == nil {
		return vclock.Vector{}, nil
	}
	lacked := w.Cmd.Saw.Beyond(w.Head.Vector)
	if !lacked.Covers(w.Deps.Next) { // only a node that was resumed from a memory snapshot can lack ops of its own origin
		lacked = lacked.Without(w.Deps.Next.Origin)
	}
	if lacked.IsEmpty() {
		return lacked, nil
	}
	saws, err := (&session.Source{Reader: w.Tx, Space: w.Cmd.Space, Session: w.Cmd.Session, Head: w.Head}).Saws()
	for i := range saws {
		for origin, seq := range saws[i].Version.All() {
			if lacked.At(origin) == seq { // a higher number may be false, and then says nothing about later messages
				lacked = lacked.Without(origin)
			}
		}
	}
	return lacked, err
}
