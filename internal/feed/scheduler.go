package feed

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
)

// dueEvery is how often the scheduler looks for spaces whose time has come.
const dueEvery = 250 * time.Millisecond

// scheduler gives the spaces of an [AllSpaces] turns of one page each. A space gets a turn when it has changed, or when it is due.
// Only the goroutine of run uses a scheduler.
type scheduler struct {
	*AllSpaces
	node  *Feed // see [AllSpaces.nodeClient]
	sink  *sharedSink
	pages chan struct{} // has a value for each page in memory, and is never closed

	spaces map[string]*spaceFeed
	queue  []*spaceFeed // the spaces that wait for a turn

	registration changefeed.Registration
	registered   time.Time // when the registration was last renewed
}

// spaceFeed is the feed of one space, with its place in the schedule.
type spaceFeed struct {
	// These belong to the goroutine of a turn while that runs.
	Feed
	begun bool // the feed has read its stored position

	active   bool      // it waits in the queue, or has its turn
	changed  bool      // the space may have changes that no turn has asked for
	placed   bool      // it has stored a position
	failures int       // turns in a row that have failed
	due      time.Time // of the next turn, if the space does not change; after a failure, also if it does
}

// turnResult is the outcome of [spaceFeed.takeTurn].
type turnResult struct {
	feed *spaceFeed
	more bool
	err  error
}

func (s *scheduler) add(space string) *spaceFeed {
	f := &spaceFeed{changed: true,
		API: s.API, Space: space, Name: s.Name, Sink: s.sink, Log: s.Log.With(slog.String("space", space)), SkipCheckpoints: s.SkipCheckpoints,
		Console: s.Console, shared: true, late: s.registration.Begun, pause: s.pause}
	s.spaces[space] = f
	return f
}

func (s *scheduler) run(ctx context.Context, listings <-chan spaceListing) error {
	var turns sync.WaitGroup
	defer turns.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	results := make(chan turnResult, workers) // has room for each running turn, and is never closed
	tick := time.NewTicker(cmp.Or(s.pause, dueEvery))
	defer tick.Stop()
	for running := 0; ; {
		for ; running < workers && len(s.queue) > 0; running++ {
			f := s.queue[0]
			s.queue, f.changed = s.queue[1:], false
			turns.Go(func() { results <- f.takeTurn(ctx, s.pages) })
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case found := <-listings:
			if err := s.takeListing(ctx, &found); err != nil {
				return err
			}
		case r := <-results:
			running--
			if ctx.Err() == nil {
				s.endTurn(r)
			}
		case now := <-tick.C:
			for _, f := range s.spaces {
				s.enqueueIfReady(f, now)
			}
		}
	}
}

func (s *scheduler) takeListing(ctx context.Context, found *spaceListing) error {
	now := time.Now()
	for _, space := range found.Spaces {
		f := s.spaces[space]
		if f == nil {
			f = s.add(space)
		}
		f.changed = f.changed || !found.whole
		s.enqueueIfReady(f, now)
	}
	if !found.whole {
		return nil
	}
	for space, f := range s.spaces {
		if _, listed := slices.BinarySearch(found.Spaces, space); !listed && !f.active {
			f.Log.Warn("the feed leaves a space that the node does not serve to it; the position stays")
			delete(s.spaces, space)
		}
	}
	return s.renewRegistration(ctx, found)
}

func (s *scheduler) enqueueIfReady(f *spaceFeed, now time.Time) {
	if !f.active && (f.changed && f.failures == 0 || now.After(f.due)) {
		f.active = true
		s.queue = append(s.queue, f)
	}
}

func (f *spaceFeed) takeTurn(ctx context.Context, pages chan struct{}) turnResult {
	if !f.begun {
		if err := f.loadPosition(ctx); err != nil {
			return turnResult{feed: f, err: err}
		}
		f.begun = true
	}
	select {
	case pages <- struct{}{}:
	case <-ctx.Done():
		return turnResult{feed: f, err: context.Cause(ctx)}
	}
	more, err := f.advance(ctx)
	<-pages
	err = errors.Join(err, f.storePositionIfDue(ctx))
	if client.IsCode(err, "session_not_found", "session_erased") { // the stored position is gone, as after a restore
		f.begun = false
	}
	return turnResult{f, more, err}
}

// endTurn decides when a space gets its next turn.
func (s *scheduler) endTurn(r turnResult) {
	f, now := r.feed, time.Now()
	f.active, f.placed = false, f.placed || f.begun
	if r.err != nil {
		f.failures++
		pause := backoff(f.failures)
		f.reportFailure(r.err, pause)
		f.due = now.Add(cmp.Or(s.pause, pause))
		return
	}
	if f.failures > 0 {
		f.Log.Info("the space goes on")
	}
	f.failures, f.changed, f.due = 0, f.changed || r.more, f.nextPositionWrite()
	for _, a := range f.awaited {
		if a.due.Before(f.due) {
			f.due = a.due
		}
	}
	s.enqueueIfReady(f, now)
}

// reportFailure logs why a turn has failed.
func (f *spaceFeed) reportFailure(err error, pause time.Duration) {
	if _, notTaken := errors.AsType[notTakenError](err); notTaken {
		f.Log.Warn("changes not taken; they are sent again", slog.Duration("in", pause), slog.Any("error", err))
		return
	}
	f.Log.Error("the space is stopped, and has skipped nothing; it is tried again", slog.Duration("in", pause), slog.Any("error", err))
}
