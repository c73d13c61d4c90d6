package gate

import (
	"testing"
	"time"
)

// TestSightings: the clock of a core node that is wrong for a while does not last.
func TestSightings(t *testing.T) {
	t.Parallel()
	now := time.Unix(2_000_000_000, 0)
	s := &Sightings{at: map[string]int64{}}
	s.Note(now.Add(time.Hour), "a")
	s.Learn(map[string]int64{"a": now.Unix() - 5, "b": now.Unix() + 5}, now)
	if got := s.Last("a"); !got.Equal(now.Add(-5 * time.Second)) {
		t.Errorf("seen at %v, want 5 s before now", got)
	}
	s.Learn(map[string]int64{"a": now.Unix() - 9}, now)
	if got := s.Last("a"); !got.Equal(now.Add(-5*time.Second)) || !s.Last("b").IsZero() {
		t.Errorf("seen at %v and %v, want 5 s before now and never", got, s.Last("b"))
	}
}
