package loop

import (
	"hash/fnv"
	"time"

	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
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
		err := s.Host.View(func(r session.Reader) error {
			more, err := drive.Checkpoints(r, s.Node, changed, s.Wide, s.Host.Cutoff())
			due = append(due, more...)
			return err
		})
		if err != nil {
			s.putOff(err)
		}
	}
	if len(due) > 0 && !s.Host.Level() { // a node that is behind would write one for each step of its way
		then()
		return
	}
	s.checkpointed = ran
	covered := ran
	each(due, func(cmd session.Command, next func()) {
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
