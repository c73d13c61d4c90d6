package node

import (
	"context"
	"iter"
	"runtime"

	"github.com/causeway-sync/causeway/internal/session"
)

// slotRecords is how many records a read sees before it needs a slot, and between two looks
// whether others wait for it: some milliseconds. Most reads end before.
const slotRecords = 512

// readSlots has a slot for each long read that runs. Half of the processors are left to
// writes and to short reads.
type readSlots chan struct{}

func newReadSlots() readSlots { return make(readSlots, max(1, runtime.GOMAXPROCS(0)/2)) }

// slotReader takes a slot when it has seen some records, and keeps it to the end of the
// read. Now and then it gives it up for a moment, to others that wait.
type slotReader struct {
	session.Reader
	ctx     context.Context
	slots   readSlots
	records int
	inside  bool
}

func (s *slotReader) Get(key []byte) ([]byte, error) {
	if err := s.step(); err != nil {
		return nil, err
	}
	return s.Reader.Get(key)
}

func (s *slotReader) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range s.Reader.Scan(prefix, from, reverse) {
			if err == nil {
				err = s.step()
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

func (s *slotReader) step() error {
	s.records++
	if s.records%slotRecords != 0 {
		return nil
	}
	s.leave()
	select {
	case s.slots <- struct{}{}:
		s.inside = true
		return nil
	case <-s.ctx.Done():
		return context.Cause(s.ctx)
	}
}

func (s *slotReader) leave() {
	if s.inside {
		<-s.slots
		s.inside = false
	}
}
