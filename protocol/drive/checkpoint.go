package drive

import (
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Checkpoints gives the commands for the checkpoints that are due in a space: of the space itself, and of those of its
// sessions that have changed. See [session.Checkpoints.Due] for wide and now.
func Checkpoints(r session.Reader, node string, changed Changed, wide int, now uint64) ([]session.Command, error) {
	held, err := replica.Vector(r, changed.Space)
	if err != nil || held.Len() < wide { // no session has more origins than its space
		return nil, err
	}
	var due []session.Command
	known := session.CheckpointsOf(r, changed.Space)
	look := func(id string, v vclock.Vector) error {
		x, is, err := known.Due(id, v, wide, now)
		if is && id == "" {
			x.Chains, err = chainsOf(r, changed.Space, x.Held)
		}
		if is && err == nil {
			due = append(due, session.Command{Space: changed.Space, Session: session.CheckpointSession, Actor: node, Do: x})
		}
		return err
	}
	if err := look("", held); err != nil {
		return nil, err
	}
	for _, id := range changed.Sessions {
		v, err := session.ShownVector(r, changed.Space, id)
		if err == nil {
			err = look(id, v)
		}
		if err != nil {
			return due, err
		}
	}
	return due, nil
}

// chainsOf gives the chains of feeds at the counters of a vector.
func chainsOf(r session.Reader, space string, v vclock.Vector) (chains [][32]byte, err error) {
	for origin, seq := range v.All() {
		chain, _, err := replica.ChainAt(r, protocol.Feed{Space: space, Origin: origin}, seq)
		if err != nil {
			return nil, err
		}
		chains = append(chains, chain)
	}
	return chains, nil
}
