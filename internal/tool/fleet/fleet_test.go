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

func TestReportIsJudged(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, off, core, shop string // the node that is off, and the states of two nodes; an empty one is not listed
		sessions              int
		finished              bool
		early, complete       bool
	}{
		{"the shop is named", "shop", "finished", "not_heard", 2, false, false, true},
		{"the shop seems connected", "shop", "finished", "pending", 2, false, false, false},
		{"the shop is left out", "shop", "finished", "", 2, false, true, false},
		{"the shop counts as finished", "shop", "finished", "finished", 2, false, true, false},
		{"the shop counts as without a copy", "shop", "finished", "no_copy", 2, false, true, false},
		{"finished without the shop", "shop", "finished", "not_heard", 2, true, true, true},
		{"the core is pending", "shop", "pending", "not_heard", 2, false, false, false},
		{"all have finished", "", "finished", "finished", 2, true, false, true},
		{"a node is missing", "", "", "finished", 2, true, false, false},
		{"a session is missing", "", "finished", "finished", 1, true, false, false},
		{"only the nodes have finished", "", "finished", "finished", 2, false, false, false},
	} {
		report := &service.LabelReport{Sessions: c.sessions, Finished: c.finished}
		for name, state := range map[string]string{"core": c.core, "shop": c.shop} {
			if state != "" {
				report.Nodes = append(report.Nodes, service.ErasureNode{Node: name, State: state})
			}
		}
		if err := tooEarly(report, c.off); (err != nil) != c.early {
			t.Errorf("%s: tooEarly = %v, want an error: %v", c.name, err, c.early)
		}
		if err := incomplete(report, []string{"core", "shop"}, c.off, 2); (err == nil) != c.complete {
			t.Errorf("%s: incomplete = %v, want a success: %v", c.name, err, c.complete)
		}
	}
}

func TestTrialListIsJudged(t *testing.T) {
	t.Parallel()
	edges := []service.RolloutEdge{{Node: "a", Version: "new"}, {Node: "b", Version: "old"}}
	for _, c := range []struct {
		name   string
		trying []string
		users  int
		ok     bool
	}{
		{"the list is right", []string{"a"}, 2, true},
		{"a shop is not listed", []string{"a"}, 3, false},
		{"a shop uses the version unseen", []string{"a", "b"}, 2, false},
		{"a shop only seems to use it", nil, 2, false},
	} {
		if err := namesExactly(edges, "new", c.trying, c.users); (err == nil) != c.ok {
			t.Errorf("%s: namesExactly = %v, want a success: %v", c.name, err, c.ok)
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
