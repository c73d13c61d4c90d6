package feed

import (
	"context"
	"sync"
	"time"
)

// sharedSink lets the feeds of all spaces send to one sink, one at a time. After a failure it makes all of them pause, so
// that a receiver which is down does not get a request for each space.
type sharedSink struct {
	Sink
	sleep func(context.Context, time.Duration) error

	mu       sync.Mutex // held during a send and the pause before it; guards what follows
	failures int        // in a row, without those that the batch itself has caused
	resume   time.Time  // of the next send
}

func (s *sharedSink) Send(ctx context.Context, changes []Change) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if pause := time.Until(s.resume); pause > 0 {
		if err := s.sleep(ctx, pause); err != nil {
			return err
		}
	}
	err := s.Sink.Send(ctx, changes)
	if err == nil {
		s.failures, s.resume = 0, time.Time{}
		return nil
	}
	pause := firstPause // the receiver may take the changes of other spaces
	if why := failureOf(err); !why.lasting && why.smaller == noHelp {
		s.failures++
		pause = max(backoff(s.failures), min(why.wait, longestAsked))
	}
	s.resume = time.Now().Add(pause)
	return err
}
