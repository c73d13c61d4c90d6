package store

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// request is one Update on its way through the committer.
type request struct {
	fn    func(tx session.Tx) error
	bulk  bool        // its size has no limit
	taken atomic.Bool // by the committer, or by the caller who gave up
	ours  bool        // taken by the committer; owned by it
	err   error       // what fn returned
	done  chan error  // holds one; written by the committer
}

// Update runs fn in a transaction and returns nil after its writes are durable
// together. An error of fn is returned to this caller only, and nothing that it
// wrote remains. Reads in fn see the writes of earlier Updates of the group.
//
// fn may run twice, so it must have no outside effect before Update returned
// nil; it runs on the committer's goroutine and must not block. If ctx ends
// before fn was begun, fn never runs and the cause is returned; afterwards
// Update waits for the outcome. It needs [Store.Run]. Updates whose contexts
// stand in one line ([lifecycle.Line]) are carried out in the order of the line.
// A context of [WithNextCommit] has the Update wait for another commit.
//
// Errors: [ErrReserve], [ErrShort], [ErrTooBig], [ErrClosed] say that nothing was written;
// [ErrFailed] that the outcome is unknown.
func (s *Store) Update(ctx context.Context, class Class, fn func(tx session.Tx) error) error {
	if err := s.failure(); err != nil {
		return err
	}
	if err := s.space.admit(class); err != nil {
		return err
	}
	switch class {
	case Erase:
		if !s.Admits(Sync) {
			if err := s.space.lend(); err != nil {
				return disk.Short(err)
			}
		}
		fn = s.space.erasing(fn)
	case Bulk:
		fn = s.space.withinAddresses(fn)
	case Intake, Sync:
	}
	return s.submit(ctx, class == Bulk, fn)
}

// submit is Update without regard to the disk's reserve.
func (s *Store) submit(ctx context.Context, bulk bool, fn func(tx session.Tx) error) error {
	if ctx.Err() != nil { // else the committer could take the request before the select below sees that
		return context.Cause(ctx)
	}
	r := &request{fn: fn, bulk: bulk, done: make(chan error, 1)}
	queued := r
	if until, rides := s.board(ctx, r); rides {
		select {
		case err := <-r.done:
			return err
		case <-until:
		case <-ctx.Done():
		case <-s.stopped:
		}
		// No commit has come by, so an empty request begins one.
		queued = &request{fn: func(session.Tx) error { return nil }, done: make(chan error, 1)}
	}
	if err := s.enqueue(ctx, queued); err != nil {
		withdrawn := r.taken.CompareAndSwap(false, true) // else another commit has taken r along, and its outcome counts
		if withdrawn {
			return err
		}
	}
	s.wake()
	select {
	case err := <-r.done:
		return err
	case <-s.stopped:
		if r.taken.CompareAndSwap(false, true) {
			return ErrClosed
		}
	case <-ctx.Done():
		if r.taken.CompareAndSwap(false, true) {
			return context.Cause(ctx)
		}
	case <-s.broken:
	}
	return s.outcome(r)
}

// outcome waits for the committer's answer; not for ever once the store has failed, as
// Badger may not end the commit then.
func (s *Store) outcome(r *request) error {
	select {
	case err := <-r.done:
		return err
	case <-s.broken:
	}
	select {
	case err := <-r.done:
		return err
	case <-time.After(closeMax):
		return s.failure()
	}
}

// enqueue hands a request to the committer, in its place in the line of ctx;
// see [lifecycle.Line].
func (s *Store) enqueue(ctx context.Context, r *request) error {
	pass, err := lifecycle.EnterLine(ctx)
	if err != nil {
		return err
	}
	defer pass()
	select {
	case s.queue <- r: // a select of one channel does not lock those that all writers share
		return nil
	default:
	}
	select {
	case s.queue <- r:
		return nil
	case <-s.stopped:
		return ErrClosed
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Run is the committer: it makes all writes, until ctx ends. Then it carries
// out what was waiting and returns nil; later Updates get [ErrClosed]. A commit that
// Badger does not end is left to itself then.
func (s *Store) Run(ctx context.Context) error {
	if !s.running.CompareAndSwap(false, true) {
		return ErrRunning
	}
	defer close(s.ended)
	go s.work(ctx)
	<-ctx.Done()
	if !s.awaitEnd(s.stopped) {
		s.log.Warn("a commit does not end; the next start reads the logs")
	}
	return nil
}

// work serves requests until ctx ends.
func (s *Store) work(ctx context.Context) {
	defer close(s.stopped)
	s.holdBallast()
	ended := ctx.Done()
	if s.opt.CollectEvery > 0 {
		collected := make(chan struct{})
		ended = collected // the collector writes until it has ended
		go func() {
			defer close(collected)
			s.collect(ctx)
		}()
	}
	for {
		var landed chan struct{}
		if s.flight != nil {
			landed = s.flight.done
		}
		select {
		case r := <-s.queue:
			s.serve(r)
		case <-landed:
			s.land(&group{})
		case do := <-s.turns:
			s.awaitLanding()
			do()
		case <-ended:
			s.drain()
			return
		}
	}
}

// drain serves what is waiting now.
func (s *Store) drain() {
	for {
		select {
		case r := <-s.queue:
			s.serve(r)
		default:
			s.awaitLanding()
			return
		}
	}
}

// awaitLanding waits until no commit is under way.
func (s *Store) awaitLanding() {
	if s.flight != nil {
		<-s.flight.done
		s.land(&group{})
	}
}
