package metrics

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
)

var quiet = slog.New(slog.DiscardHandler)

// scrape returns a registry's answer, and fails the test if a line of the answer does not begin with each of want.
func scrape(t *testing.T, m *Registry, s *Snapshot, want ...string) string {
	t.Helper()
	w := httptest.NewRecorder()
	m.Serve(w, httptest.NewRequest("GET", "/metrics", nil), s)
	if media := w.Header().Get("Content-Type"); w.Code != 200 || !strings.HasPrefix(media, "text/plain; version=0.0.4") {
		t.Fatalf("the answer is %d %s: %s", w.Code, media, w.Body)
	}
	for _, line := range want {
		if !strings.Contains(w.Body.String(), "\n"+line) {
			t.Errorf("the metrics lack %s:\n%s", line, w.Body)
		}
	}
	return w.Body.String()
}

// TestRegistriesAreApart: two servers in one process count their own requests, and both show the Go runtime.
func TestRegistriesAreApart(t *testing.T) {
	t.Parallel()
	one, two := NewRegistry(quiet), NewRegistry(quiet)
	one.Route("GET", "/used").Done(204, time.Millisecond)
	two.Route("GET", "/used")
	scrape(t, one, &Snapshot{},
		`causeway_http_requests_total{class="2xx",method="GET",route="/used"} 1`,
		`causeway_http_request_seconds_bucket{method="GET",route="/used",le="0.0005"} 0`,
		`causeway_http_request_seconds_bucket{method="GET",route="/used",le="0.001"} 1`,
		`causeway_http_request_seconds_sum{method="GET",route="/used"} 0.001`)
	text := scrape(t, two, &Snapshot{}, "go_goroutines ", "go_memstats_heap_inuse_bytes ", "go_memstats_sys_bytes ", "process_cpu_seconds_total ")
	if strings.Contains(text, "/used") {
		t.Errorf("a route without requests has series:\n%s", text)
	}
}

// TestBadSeries: an edge that reports a mode twice, or one that is not UTF-8, does not spoil the scrape of its core node.
func TestBadSeries(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	edges := []service.EdgeStatus{{Node: "edge-1", Degraded: []service.EdgeMode{{Name: "\xff"}, {Name: "twice"}, {Name: "twice"}}}}
	text := scrape(t, NewRegistry(slog.New(slog.NewTextHandler(&log, nil))), &Snapshot{Status: service.Status{Edges: edges}},
		`causeway_edge_degraded{mode="twice",node="edge-1"} 1`, `causeway_edge_backlog_ops{node="edge-1"} 0`)
	if n := strings.Count(text, "\ncauseway_edge_degraded{"); n != 1 {
		t.Errorf("got %d series of causeway_edge_degraded, want 1", n)
	}
	if !strings.Contains(log.String(), "not valid UTF-8") {
		t.Errorf("the log does not name the bad label: %s", &log)
	}
}

// TestEdgesBehind: an edge of which nothing is known has no series that would say that it is in sync.
func TestEdgesBehind(t *testing.T) {
	t.Parallel()
	edges := []service.EdgeStatus{
		{Node: "quick", Version: "0.7.0", Sync: service.SyncLevel, Condition: "well"},
		{Node: "slow", Version: "0.6.0", Sync: service.SyncBehind, BehindSince: new(time.Now().Add(-10_000 * time.Second)), Condition: "behind"},
		{Node: "old", Version: "0.4.0", Sync: service.SyncUnknown, Condition: "unknown"},
	}
	text := scrape(t, NewRegistry(quiet), &Snapshot{Status: service.Status{Edges: edges}},
		`causeway_edge_behind_seconds{node="quick"} 0`+"\n", `causeway_edge_behind_seconds{node="slow"} 10`,
		`causeway_edge_info{node="old",version="0.4.0"} 1`, `causeway_edges{condition="behind"} 1`)
	if strings.Contains(text, `causeway_edge_behind_seconds{node="old"}`) {
		t.Errorf("an edge that is not known has a delay:\n%s", text)
	}
}

// TestSeriesOfAShop counts the figures of the monitoring guide.
func TestSeriesOfAShop(t *testing.T) {
	t.Parallel()
	guide, err := os.ReadFile("../../../../docs/operate/monitoring.md")
	if err != nil {
		t.Fatal(err)
	}
	var st service.Status
	series := func() int { return strings.Count(scrape(t, NewRegistry(quiet), &Snapshot{Status: st}), "\ncauseway_") }
	costs := func(what string, add func()) int {
		t.Helper()
		before := series()
		add()
		n := series() - before
		if row := fmt.Sprintf("| %s | %d |", what, n); !bytes.Contains(guide, []byte(row)) {
			t.Errorf("the guide lacks the row %s", row)
		}
		return n
	}
	st.Core = &service.CoreStatus{}
	st.Edges = []service.EdgeStatus{{Node: "first", Sync: service.SyncLevel, Condition: "well"}}
	edge := costs("an edge", func() {
		st.Edges = append(st.Edges, service.EdgeStatus{Node: "till", Sync: service.SyncLevel, Condition: "well"})
		st.Clock.Edges = []service.EdgeClock{{Node: "till", OffsetMS: new(1.0)}}
	})
	space := costs("each space", func() { st.Spaces = []service.SpaceStatus{{Space: "shop"}} })
	server := costs("each model server of an edge", func() { st.Edges[1].Models = []service.EdgeModel{{Model: "assistant"}} })
	costs("each degraded mode of an edge", func() { st.Edges[1].Degraded = []service.EdgeMode{{Name: "disk_low"}} })
	costs("an edge that has erased sessions", func() { st.Core.Erasures = map[string]uint64{"till": 1} })
	shop := edge + space + 2*server
	for _, want := range []string{fmt.Sprintf("costs %d series", shop), fmt.Sprintf("%d,000 series", shop*2*3)} {
		if !bytes.Contains(guide, []byte(want)) {
			t.Errorf("the guide does not say %q", want)
		}
	}
}

// TestRegions: each direction has its own series, and only other regions that have nodes are peers.
func TestRegions(t *testing.T) {
	t.Parallel()
	status := service.Status{Region: "eu", Crossed: &service.CrossedStatus{Received: 7, Twice: 8, Overruled: 9}, Regions: []region.Status{
		{Name: "eu", Own: true, Nodes: 1}, {Name: "invited", Away: true},
		{Name: "us", Nodes: 1, Away: true, Silent: 6, Behind: region.Lag{Ops: 2, Seconds: 3}, Ahead: region.Lag{Ops: 4, Seconds: 5}},
	}}
	text := scrape(t, NewRegistry(quiet), &Snapshot{Status: status}, `causeway_region_info{name="eu"} 1`,
		`causeway_region_away{peer="us"} 1`, `causeway_region_last_heard_seconds{peer="us"} 6`,
		`causeway_region_behind_ops{peer="us"} 2`, `causeway_region_behind_seconds{peer="us"} 3`,
		`causeway_region_ahead_ops{peer="us"} 4`, `causeway_region_ahead_seconds{peer="us"} 5`,
		"causeway_region_crossed_ops_total 7", "causeway_region_crossed_twice_total 8", "causeway_region_forks_overruled_total 9")
	if strings.Count(text, "peer=") != strings.Count(text, `peer="us"`) {
		t.Errorf("us is not the only peer:\n%s", text)
	}
	if text := scrape(t, NewRegistry(quiet), &Snapshot{}); strings.Contains(text, "causeway_region") {
		t.Errorf("a cluster without regions has their metrics:\n%s", text)
	}
}

func TestCountingDoesNotAllocate(t *testing.T) {
	route := NewRegistry(quiet).Route("POST", "/messages")
	if n := testing.AllocsPerRun(100, func() { route.Done(201, time.Millisecond) }); n > 0 {
		t.Errorf("counting a request allocates %v times", n)
	}
}
