package reports

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/golden"
	"github.com/causeway-sync/causeway/protocol"
)

// A core node follows an edge of another core node, through its own restart and several faults.
func TestStateOfAnEdge(t *testing.T) {
	t.Parallel()
	nobody := func() map[string]bool { return nil }
	cfg := Config{Node: "core-1", Cores: 2, Store: runStore(t), Attached: nobody, Revoked: nobody, Log: slog.New(slog.DiscardHandler)}
	r, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	report, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: "till", Core: "core-2",
		Degraded: []protocol.Mode{{Name: "disk_low", Detail: "7 bytes"}, {Name: "late_writes", Detail: "session ann"}}})
	if err != nil {
		t.Fatal(err)
	}
	want := func(when string, at time.Time, state string, stale bool) service.EdgeStatus {
		t.Helper()
		e := r.edge("till", false, at)
		if e.State != state || e.Stale != stale {
			t.Errorf("%s: got %s, stale %t, want %s, %t", when, e.State, e.Stale, state, stale)
		}
		return e
	}
	r.take("", "", report)
	now := r.contacts["till"].at
	want("reported", now, "connected", false)
	want("quiet at a core node without rosters", now.Add(time.Minute), "connected", true)
	if x, err := r.Examine(t.Context(), "till"); err != nil || !strings.Contains(x.Unanswered, "before 0.5.0") {
		t.Errorf("Examine of an old edge = %+v, %v", x, err)
	}
	if err := r.keep(t.Context(), func(string) bool { return false }); err != nil {
		t.Fatal(err)
	}
	if r, err = Open(cfg); err != nil {
		t.Fatal(err)
	}
	if d := want("restarted", now, "unknown", true).Degraded; d[0].Detail != "7 bytes" || d[1].Detail != "" {
		t.Errorf("stored are the reasons %+v, want only that of the disk", d)
	}
	now = now.Add(time.Minute)
	if ask := r.learn(roster{"core-2", []rosterEntry{{Node: "till"}}}, now); len(ask) != 1 {
		t.Errorf("after a missed report, %v are asked", ask)
	}
	want("missed a report", now, "connected", true)
	r.take("", "", report)
	now = r.contacts["till"].at.Add(time.Minute)
	r.learn(roster{"core-2", []rosterEntry{{Node: "till", ReportMS: 60_000}}}, now)
	want("idle", now, "connected", false)
	want("its core node is silent", now.Add(rosterLost), "unknown", true)
	r.learn(roster{Core: "core-2"}, now.Add(rosterLost))
	want("no longer in the roster", now.Add(rosterLost), "away", true)
	r.left("", "", report)
	if e := want("left", now, "away", true); !e.Contact.Equal(now) {
		t.Errorf("the last contact is %v, want %v", e.Contact, now)
	}
	r.heard["till"].Degraded[0].Name = "ingest_paused"
	want("left with a full disk", now, "stalled", false)
	r.takeDiagnosis("", "", report)
	want("connected, but not attached", moment(r.stalled["till"].At), "stalled", false)
}

func TestGoldenMessages(t *testing.T) {
	t.Parallel()
	golden.JSON(t, map[string]any{"roster": roster{}, "Absence": service.Absence{}})
}
