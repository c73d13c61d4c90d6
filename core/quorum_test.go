package core

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/bus"
)

// TestNoQuorumSince: the status tells since when there is no quorum, not when it was asked.
func TestNoQuorumSince(t *testing.T) {
	t.Parallel()
	c := &Core{ingests: make([]*ingest, 2)}
	at := func(minute int) time.Time { return time.Date(2026, 12, 20, 0, minute, 0, 0, time.UTC) }
	led := []bus.StreamStatus{{Leader: "core-1"}, {Leader: "core-2"}}
	for _, step := range []struct {
		minute  int
		streams []bus.StreamStatus
		want    time.Time
	}{
		{1, led, time.Time{}},
		{2, []bus.StreamStatus{{Leader: "core-1"}, {}}, at(2)},
		{30, nil, at(2)},
		{31, led, time.Time{}},
		{40, led[:1], at(40)},
	} {
		if got := c.noQuorumSince(step.streams, at(step.minute)); !got.Equal(step.want) {
			t.Errorf("minute %d: %v, want %v", step.minute, got, step.want)
		}
	}
}
