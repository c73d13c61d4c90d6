package store

import "github.com/causeway-sync/causeway/internal/session"

// Prepare is [Store.Update] for a store whose committer does not run yet: what a node must settle
// before it starts. As in class [Bulk], the size has no limit. Afterwards it returns [ErrRunning].
func (s *Store) Prepare(fn func(tx session.Tx) error) error {
	if s.running.Load() {
		return ErrRunning
	}
	r := &request{fn: s.space.withinAddresses(fn), bulk: true, done: make(chan error, 1)}
	s.serve(r)
	return <-r.done
}
