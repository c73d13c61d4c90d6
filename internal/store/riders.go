package store

import "context"

// ridersMax is how many Updates can wait for another's commit. A further one begins a commit, and takes them along.
const ridersMax = 64

type riderKey struct{}

// WithNextCommit returns a context whose Updates cost no sync of their own: they wait for the next commit, and run
// first in it. When until is closed, they begin a commit as other Updates do.
func WithNextCommit(ctx context.Context, until <-chan struct{}) context.Context {
	return context.WithValue(ctx, riderKey{}, until)
}

// board leaves a request for the next commit, if ctx asks for that. It reports whether it did.
func (s *Store) board(ctx context.Context, r *request) (until <-chan struct{}, rides bool) {
	until, rides = ctx.Value(riderKey{}).(<-chan struct{})
	if !rides {
		return nil, false
	}
	select {
	case s.riders <- r:
		return until, true
	default:
		return nil, false
	}
}

// nextRider returns a request that waits for the next commit, or nil.
func (s *Store) nextRider() *request {
	select {
	case r := <-s.riders:
		return r
	default:
		return nil
	}
}
