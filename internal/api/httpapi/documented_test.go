package httpapi_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
	"github.com/causeway-sync/causeway/internal/service"
)

var (
	// callNotListed matches the summaries of the calls that the page describes above its table.
	callNotListed = regexp.MustCompile(`^The same with since|^This description|causeway [a-z -]+ (calls|reads|sends) it$`)
	pageInSummary = regexp.MustCompile(`^(.*); see docs/(\S+)$`)
)

// calls is the table of calls in docs/reference/http.md.
func calls(t *testing.T) string {
	t.Helper()
	var b strings.Builder
	b.WriteString("| call | does | body |\n|---|---|---|\n")
	for _, c := range httpapi.Calls() {
		if callNotListed.MatchString(c.Summary) {
			continue
		}
		summary := pageInSummary.ReplaceAllString(c.Summary, "[$1](../$2)")
		if strings.HasPrefix(c.Path, "/v1/cluster/") {
			summary = strings.TrimSuffix(summary, "; only at a core node") // the page says that once
		}
		path := strings.Replace(c.Path, "/v1/spaces/{space}/sessions/{session}", "…", 1)
		if len(c.Query) > 0 {
			path += "?" + strings.Join(c.Query, "&")
		}
		fmt.Fprintf(&b, "| `%s %s` | %s | %s |\n", c.Method, path, summary, c.Members)
	}
	return b.String()
}

// TestExamples sends the example of each call: nothing in it is wrong. What it asks about need not be there.
func TestExamples(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	wrong := []string{"malformed_json", "unknown_field", "invalid_body", "bad_query", "bad_name", "bad_version", "bad_header", "batch_too_large",
		"invalid_value", "unsupported_parameter"}
	for _, c := range httpapi.Calls() {
		if c.Members != "" && c.Body == "" {
			t.Errorf("%s %s has no example of its body", c.Method, c.Path)
		}
		if c.Status == http.StatusSwitchingProtocols || strings.HasSuffix(c.Path, "/events") ||
			strings.Contains(c.Path, "/files") || strings.Contains(c.Path, "/uploads/") {
			continue // these go on; this service has no files
		}
		w := f.do(request(c.Method, strings.ReplaceAll(c.Example, "30s", "0s"), c.Body))
		var p struct {
			Code  string
			Error struct{ Code string } // in OpenAI's form
		}
		if w.Code >= 400 && json.Unmarshal(w.Body.Bytes(), &p) != nil || slices.Contains(wrong, p.Code+p.Error.Code) {
			t.Errorf("%s %s %s: %d %s", c.Method, c.Example, c.Body, w.Code, w.Body)
		}
		if w.Header().Get("Causeway-Ignored") != "" {
			t.Errorf("%s %s has parameters that are ignored", c.Method, c.Example)
		}
	}
}

// busy shows a status that has something of everything.
type busy struct{ service.Service }

func (b busy) Status(ctx context.Context) (service.Status, error) {
	st, err := b.Service.Status(ctx)
	moment := time.Now()
	st.Core, st.Retention, st.Guard = &service.CoreStatus{Erasures: map[string]uint64{"till-7": 1}}, &service.RetentionStatus{}, &service.GuardStatus{}
	st.Core.Unheard = []string{"till-8"}
	st.Store.ReadCache = &service.ReadCacheStatus{}
	st.Store.Compaction = &service.CompactionStatus{}
	st.Trust = &service.TrustStatus{WebCertificate: &service.WebValidity{Until: moment}}
	st.Gossip = &service.GossipStatus{Members: []service.Member{{State: "alive"}}, Refused: map[string]uint64{"forged": 1}}
	st.Edges = []service.EdgeStatus{{Node: "edge-1", Sync: service.SyncLevel, Condition: "degraded", Degraded: []service.EdgeMode{{Name: "link_down"}}}}
	st.Degraded, st.Spaces = []service.Degradation{{Name: "link_down"}}, []service.SpaceStatus{{Space: "default"}}
	st.Inventory, st.Disk = []service.Stock{{Kind: "ops"}}, map[string]uint64{"ops": 1}
	st.Region, st.Regions, st.Crossed = "eu", []region.Status{{Name: "us", Nodes: 1}}, &service.CrossedStatus{}
	st.InSync, st.Incomplete.List = new(false), []service.IncompleteSession{{Space: "default", Session: "s"}}
	st.Edges[0].Models = []service.EdgeModel{{Model: "assistant", Serves: "small", State: service.ModelAnswering}}
	st.Models = []service.ModelServer{{Model: "assistant", Serves: "small"}}
	live := map[string]uint64{"live": 1}
	st.Intake = service.IntakeStatus{Entered: live, Shed: live, Limited: map[string]uint64{"node": 1}}
	off := 1.0
	st.Clock.OffsetMS, st.Clock.BoundMS, st.Clock.Edges = &off, &off, []service.EdgeClock{{Node: "edge-1", OffsetMS: &off}}
	st.Clock.Sources = []service.ClockSource{{Name: "core-1", Verdict: "truechimer"}}
	return st, err
}

// TestDocumentedMetrics keeps the table of docs/reference/metrics.md equal to what nodes answer. UPDATE=1 writes it. The table
// leaves out the metrics of the process and of Go, which depend on the system and on the version of Go.
func TestDocumentedMetrics(t *testing.T) {
	t.Parallel()
	refusals := audit.New(audit.Options{})
	refusals.Refusal(audit.Line{}, "token_needed")
	server := httpapi.NewServer(busy{&httpapitest.Service{}}, httpapi.Options{Traces: new(telemetry.Tracer), Audit: refusals})
	server.HTTP.Handler.ServeHTTP(httptest.NewRecorder(), request("GET", "/healthz", ""))
	w := httptest.NewRecorder()
	server.HTTP.Handler.ServeHTTP(w, request("GET", "/metrics", ""))
	var b strings.Builder
	b.WriteString("| metric | labels | meaning |\n|---|---|---|\n")
	shown := map[string]bool{}
	family := regexp.MustCompile(`(?m)^# HELP (causeway_\S+) (.*)\n# TYPE \S+ (\S+)\n(.*)$`) // with its first series
	label := regexp.MustCompile(`(\w+)="`)
	for _, m := range family.FindAllStringSubmatch(w.Body.String(), -1) {
		var labels []string
		for _, l := range label.FindAllStringSubmatch(m[4], -1) {
			if l[1] != "le" {
				labels = append(labels, "`"+l[1]+"`")
			}
		}
		name, meaning, kind := m[1], m[2], m[3]
		if (kind == "counter") != strings.HasSuffix(name, "_total") {
			t.Errorf("%s is a %s, but the page says that the counters are the metrics that end in _total", name, kind)
		}
		if kind != "counter" && kind != "gauge" {
			meaning += " A " + kind + "."
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", name, strings.Join(labels, ", "), meaning)
		shown[name] = true
	}
	sources, err := filepath.Glob("metrics/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range sources {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`"(causeway_[a-z_]+)",`).FindAllSubmatch(source, -1) {
			if !shown[string(m[1])] && !strings.HasSuffix(file, "_test.go") {
				t.Errorf("%s has the metric %s, which this test does not see", file, m[1])
			}
		}
	}
	const path = "../../../docs/reference/metrics.md"
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	want := splice(t, text, "metrics", b.String())
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(text, want) {
		t.Errorf("%s differs from the code; run UPDATE=1 go test ./internal/api/httpapi and read the change", path)
	}
}
