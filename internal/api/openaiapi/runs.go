package openaiapi

import (
	"container/list"
	"crypto/sha256"
	"net/http"
	"sync"

	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

// runKey names the run of a response.
type runKey struct {
	space string
	at    ref
}

// retryKey is equal for the attempts of one request.
type retryKey struct {
	credential, actor, space string
	request                  [sha256.Size]byte
}

// runs are the runs that requests can find: those in progress, and finished ones that are kept for a while.
type runs struct {
	room int // bytes for finished runs

	mu       sync.Mutex // guards what follows
	byKey    map[runKey]*run
	latest   map[retryKey]*run
	active   map[string]int // by credential
	finished list.List      // of *run, oldest first
	bytes    int            // of finished
	closed   bool
}

func newRuns(room int) *runs {
	return &runs{room: room, byKey: map[runKey]*run{}, latest: map[retryKey]*run{}, active: map[string]int{}}
}

func (s *runs) find(key runKey) *run {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.byKey[key]
}

func (s *runs) latestOf(key retryKey) *run {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.latest[key]
}

// enter adds a run and returns it, or returns the run that its request is to join. last is what [Endpoint.repeated] gave.
func (s *runs) enter(r *run, last *run) (*run, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if same := s.byKey[r.key]; same != nil && same.read(0).err == nil {
		if same.retry.request != r.retry.request {
			return nil, session.ErrKeyReused
		}
		return same, nil
	}
	if last != nil {
		return last, nil
	}
	if s.closed {
		return nil, refusal.ErrStopping
	}
	if s.active[r.retry.credential] >= MaxRuns {
		return nil, refuse(http.StatusTooManyRequests, "too_many_responses", "", "a token may have %d responses in progress", MaxRuns)
	}
	s.active[r.retry.credential]++
	s.byKey[r.key], s.latest[r.retry] = r, r
	return r, nil
}

// keep counts a run as finished, and drops the oldest finished runs that nobody reads if there is no room.
func (s *runs) keep(r *run, size int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.active[r.retry.credential]--; s.active[r.retry.credential] == 0 {
		delete(s.active, r.retry.credential)
	}
	r.place, r.keptBytes = s.finished.PushBack(r), size
	s.bytes += size
	for next := s.finished.Front(); next != nil && s.bytes > s.room; {
		old := next.Value.(*run)
		if next = next.Next(); old.readers.Load() == 0 {
			s.unlist(old)
			old.drop(errNotKept)
		}
	}
}

func (s *runs) remove(r *run) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unlist(r)
}

// unlist needs mu.
func (s *runs) unlist(r *run) {
	if s.byKey[r.key] == r {
		delete(s.byKey, r.key)
	}
	if s.latest[r.retry] == r {
		delete(s.latest, r.retry)
	}
	if r.place != nil {
		s.finished.Remove(r.place)
		r.place, s.bytes = nil, s.bytes-r.keptBytes
	}
}

func (s *runs) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for _, r := range s.byKey {
		r.drop(refusal.ErrStopping)
	}
}
