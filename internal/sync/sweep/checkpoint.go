package sweep

import (
	"hash/fnv"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/callback"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// checkpointEvery is the least time between two looks for checkpoints that are due.
const checkpointEvery = 2 * time.Second

// largeCheckpoint is less than the origins of any checkpoint that had to leave some to the next one.
const largeCheckpoint = 512

// checkpointPause differs from node to node, so that mostly one core node writes a checkpoint and the others find it.
func checkpointPause(node string) time.Duration {
	h := fnv.New32a()
	h.Write([]byte(node)) // a hash never returns an error
	return checkpointEvery + time.Duration(h.Sum32()%8)*checkpointEvery/2
}

// checkpoint is [Sweep.Checkpoint] after a pause.
func (s *Sweep) checkpoint(then func()) {
	if s.Host.Ran() < s.checkpointed+checkpointPause(s.Node) {
		then()
		return
	}
	s.Checkpoint(then)
}

// Checkpoint writes the checkpoints that are due in what has changed since it looked last. After one that could
// not be written, or that may have had no room for all origins, it looks at the same changes again.
func (s *Sweep) Checkpoint(then func()) {
	if s.Wide == 0 {
		then()
		return
	}
	ran := s.Host.Ran()
	var due []session.Command
	for _, changed := range s.Host.Changed(s.covered) {
		more := lookUp(s, func(r session.Reader) ([]session.Command, error) {
			return Checkpoints(r, s.Node, changed, s.Wide, s.Host.Cutoff())
		})
		due = append(due, more...)
	}
	if len(due) > 0 && !s.Host.Level() { // a node that is behind would write one for each step of its way
		then()
		return
	}
	s.checkpointed = ran
	covered := ran
	callback.Each(due, func(cmd session.Command, next func()) {
		s.Host.Write(cmd, func(err error) {
			if err != nil {
				s.putOff(err)
			}
			if x, _ := cmd.Do.(session.Checkpoint); err != nil || x.Held.Len() >= largeCheckpoint {
				covered = s.covered
			}
			next()
		})
	}, func() {
		s.covered = covered
		then()
	})
}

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
		if !is || err != nil {
			return err
		}
		steps, err := known.Steps(id, v, now)
		if err != nil {
			return err
		}
		for _, x := range append(steps, x) { // the steps first: none is due after the checkpoint
			due = append(due, session.Command{Space: changed.Space, Session: session.CheckpointSession, Actor: node, Do: x})
		}
		return nil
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
