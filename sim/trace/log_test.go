package trace

import (
	"slices"
	"testing"
	"time"
)

func TestThinnedLog(t *testing.T) {
	t.Parallel()
	whole, thin := NewLog(false), NewLog(true)
	thin.Thin()
	events := append(slices.Repeat([]Event{{Kind: EvSend, At: time.Hour}}, wholeEvents+1),
		Event{Kind: EvCall, At: time.Hour}, Event{Kind: EvHeal, At: 2 * time.Hour},
		Event{Kind: EvSend, At: 2*time.Hour + aftermath}, Event{Kind: EvSend, At: 3 * time.Hour})
	for _, e := range events {
		whole.Add(e)
		thin.Add(e)
	}
	var kept []uint64
	for _, e := range thin.Events()[wholeEvents:] {
		kept = append(kept, e.Serial-wholeEvents)
	}
	if want := []uint64{2, 3, 4}; !slices.Equal(kept, want) || whole.Hash() != thin.Hash() {
		t.Errorf("kept the late events %v, want %v and the same hash", kept, want)
	}
}
