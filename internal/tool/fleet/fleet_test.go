package main

import (
	"maps"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
)

// TestHoldsSeesALoss keeps the stage's judge honest: a run of the stage is too long for the landing tests.
func TestHoldsSeesALoss(t *testing.T) {
	t.Parallel()
	written := opCounts{"store-1": 5}
	for _, c := range []struct {
		name             string
		held             service.SpaceStatus
		atLeast, exactly bool
	}{
		{"all", service.SpaceStatus{Space: "store-1", Ops: 5}, true, true},
		{"an op is missing", service.SpaceStatus{Space: "store-1", Ops: 4}, false, false},
		{"the space is missing", service.SpaceStatus{Space: "store-2", Ops: 5}, false, false},
		{"an op too many", service.SpaceStatus{Space: "store-1", Ops: 6}, true, false},
		{"an op waits", service.SpaceStatus{Space: "store-1", Ops: 5, Waiting: 1}, true, false},
	} {
		for exactly, want := range map[bool]bool{false: c.atLeast, true: c.exactly} {
			err := holds([]service.SpaceStatus{c.held}, written, exactly)
			if (err == nil) != want {
				t.Errorf("%s: holds(exactly: %v) = %v, want a success: %v", c.name, exactly, err, want)
			}
		}
	}
}

func TestParseSockets(t *testing.T) {
	t.Parallel()
	const out = "0 0 127.0.0.1:7201 127.0.0.1:40000 cubic rto:204 bytes_sent:95 bytes_acked:90 bytes_received:70 send 1Gbps\n" +
		"0 0 127.0.0.1:7301 127.0.0.1:40002 cubic rto:204 bytes_received:5\n"
	want := map[string]socket{
		"127.0.0.1:7201 127.0.0.1:40000": {local: "127.0.0.1:7201", received: 70, sent: 90},
		"127.0.0.1:7301 127.0.0.1:40002": {local: "127.0.0.1:7301", received: 5},
	}
	got, err := parseSockets(out)
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("parseSockets = %v, %v, want %v", got, err, want)
	}
}
