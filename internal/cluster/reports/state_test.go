package reports

import (
	"log/slog"
	"slices"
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
	if ask := r.learn(roster{Core: "core-2", Edges: []rosterEntry{{Node: "till"}}}, now); len(ask) != 1 {
		t.Errorf("after a missed report, %v are asked", ask)
	}
	want("missed a report", now, "connected", true)
	r.take("", "", report)
	now = r.contacts["till"].at.Add(time.Minute)
	r.learn(roster{Core: "core-2", Edges: []rosterEntry{{Node: "till", ReportMS: 60_000}}}, now)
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

// A refused edge is too old at each core node, also if it has never reported. Its upgrade ends that, and so does a long silence.
func TestEdgeIsTooOld(t *testing.T) {
	t.Parallel()
	nobody := func() map[string]bool { return nil }
	r, err := Open(Config{Node: "core-1", Cores: 2, Store: runStore(t), Attached: nobody, Revoked: nobody})
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	r.learn(roster{Core: "core-2", TooOld: "till"}, now)
	if list := r.Edges(); len(list) != 1 || list[0].State != "too_old" || list[0].Condition != "too_old" || !list[0].Heard.Equal(now) {
		t.Errorf("the edges are %+v, want till as too old", list)
	}
	if x, err := r.Examine(t.Context(), "till"); err != nil || !strings.Contains(x.Unanswered, "upgrade it") {
		t.Errorf("Examine = %+v, %v", x, err)
	}
	if e := r.edge("till", false, now.Add(tooOldFor)); e.State != "away" {
		t.Errorf("an edge that no longer tries is %s, want away", e.State)
	}
	report, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: "till", Core: "core-2"})
	if err != nil {
		t.Fatal(err)
	}
	r.take("", "", report)
	if e := r.edge("till", false, time.Now()); e.State != "connected" {
		t.Errorf("an upgraded edge is %s, want connected", e.State)
	}
}

// Each core node shows an edge as behind, wherever that edge is attached. What it cannot know is never in sync.
func TestEdgeIsBehind(t *testing.T) {
	t.Parallel()
	owed := map[string]time.Duration{"near": time.Second}
	r, err := Open(Config{Node: "core-1", Cores: 3, Store: runStore(t), Owed: func() map[string]time.Duration { return owed },
		Attached: func() map[string]bool { return map[string]bool{"near": true} }})
	if err != nil {
		t.Fatal(err)
	}
	for _, report := range []protocol.NodeReport{{Node: "near", Core: "core-1", Absence: []byte("{}")},
		{Node: "far", Core: "core-2", Absence: []byte("{}")}, {Node: "files", Core: "core-2", Absence: []byte("{}"), LacksFiles: true}} {
		data, err := protocol.AppendMessage(nil, report)
		if err != nil {
			t.Fatal(err)
		}
		r.take("", "", data)
	}
	start := time.Now()
	look := func(after, farOwed time.Duration, want map[string]string) {
		t.Helper()
		now := start.Add(after)
		own := r.ownEdges(now)
		if i := slices.IndexFunc(own, func(e rosterEntry) bool { return e.Node == "near" }); own[i].OwedMS != owed["near"].Milliseconds() {
			t.Errorf("after %v the roster says %+v, want %v", after, own[i], owed["near"])
		}
		age := after.Milliseconds()
		r.learn(roster{Core: "core-2", Edges: []rosterEntry{{Node: "far", ReportMS: age, OwedMS: farOwed.Milliseconds()},
			{Node: "files", ReportMS: age}}}, now)
		r.contacts["near"] = contact{core: "core-1", at: now, current: true}
		for name, sync := range want {
			e := r.edge(name, r.cfg.Attached()[name], now)
			if e.Sync != sync || e.Stale || (e.BehindSince != nil) != (sync == "behind") || e.BehindSince != nil && !e.BehindSince.Equal(start) {
				t.Errorf("after %v, %s is %s since %v, stale %t; want %s", after, name, e.Sync, e.BehindSince, e.Stale, sync)
			}
		}
	}
	for name, h := range r.heard { // however long the lines above have taken
		h.At = uint64(start.UnixMilli())
		r.heard[name] = h
	}
	look(0, time.Second, map[string]string{"near": "in_sync", "far": "in_sync", "files": "in_sync"})
	owed["near"] = 30 * time.Second
	look(30*time.Second, 30*time.Second, map[string]string{"near": "behind", "far": "behind", "files": "behind"})
	clear(owed)
	look(35*time.Second, 0, map[string]string{"near": "in_sync", "far": "in_sync", "files": "behind"})
	if e := r.edge("near", true, start.Add(35*time.Second+service.EdgeFreshFor)); e.Sync != "unknown" {
		t.Errorf("a silent edge is %s, want unknown", e.Sync)
	}
}

// The report after a quick second attach overtakes the news that the edge has left. The edge must not stay away for minutes.
func TestReportOvertakesLeaving(t *testing.T) {
	t.Parallel()
	attached := map[string]bool{"till": true, "never-reported": true}
	r, err := Open(Config{Node: "core-1", Store: runStore(t), Attached: func() map[string]bool { return attached }})
	if err != nil {
		t.Fatal(err)
	}
	report, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: "till", Core: "core-1"})
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	asks := func(when string, after time.Duration, want ...string) {
		t.Helper()
		if got := r.misplaced(now.Add(after)); !slices.Equal(got, want) {
			t.Errorf("%s: %v are asked for a report, want %v", when, got, want)
		}
	}
	r.take("", "", report)
	asks("reported", 0)
	r.left("", "", report)
	asks("overtaken", 0, "till")
	asks("just asked", rosterEvery)
	r.take("", "", report)
	asks("answered", time.Minute)
	r.left("", "", report)
	delete(attached, "till")
	asks("really gone", 2*time.Minute)
}

func TestGoldenMessages(t *testing.T) {
	t.Parallel()
	// Shim for 0.8.0: that release sends the member at the end, and does not read it.
	golden.JSON(t, map[string]any{"roster": roster{}, "Absence": service.Absence{}}, "roster.measures")
}
