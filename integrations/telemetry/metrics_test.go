package telemetry

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/ntptest"
	"github.com/causeway-sync/causeway/protocol/peers"
)

const (
	rules = "../../configs/prometheus-alerts.yaml"
	board = "../../configs/grafana-dashboard.json"
)

// expressions gives those of all panels and alert rules, by where they stand. Both files are read as strictly as their
// owners read them.
func expressions(t *testing.T) map[string]string {
	t.Helper()
	all := map[string]string{}
	groups, errs := rulefmt.ParseFile(rules, false, model.UTF8Validation, parser.NewParser(parser.Options{}), slog.New(slog.DiscardHandler))
	if len(errs) > 0 {
		t.Fatal(errors.Join(errs...))
	}
	for _, g := range groups.Groups {
		for _, r := range g.Rules {
			all["alert "+r.Alert] = r.Expr
		}
	}
	text, err := os.ReadFile(board)
	if err != nil {
		t.Fatal(err)
	}
	var strict dashboard.Dashboard
	if err := strict.UnmarshalJSONStrict(text); err != nil && err.Error() != "" { // it is a list, and may be empty
		t.Errorf("%s: %v", board, err)
	}
	var d struct {
		Panels []struct {
			Title   string
			Targets []struct{ RefID, Expr string }
		}
	}
	if err := json.Unmarshal(text, &d); err != nil {
		t.Fatal(err)
	}
	for _, p := range d.Panels {
		for _, q := range p.Targets {
			all[fmt.Sprintf("panel %s %s", p.Title, q.RefID)] = strings.ReplaceAll(q.Expr, "$__rate_interval", "1m")
		}
	}
	return all
}

// cluster runs a core node with a source of time and two edges, one of which was moved to another disk, and gives the
// addresses of the nodes when the core has heard of that.
func cluster(t *testing.T) []string {
	t.Helper()
	c := e2etest.NewCluster(t, 2)
	c.Core.End(t)
	c.CoreConfig.Clock.Servers = []string{(&ntptest.Server{}).Start(t)}
	c.StartCore()
	s := c.Sites[1]
	s.Run.End(t)
	identity := filepath.Join(s.Dir, "identity")
	text, err := os.ReadFile(identity)
	if err == nil {
		err = errors.Join(os.WriteFile(identity+".copy", text, 0o600), os.Rename(identity+".copy", identity))
	}
	if err != nil {
		t.Fatal(err)
	}
	c.StartSite(s)
	sessions := c.Sites[0].URL + "/v1/spaces/default/sessions"
	e2etest.Call(t, "POST", sessions, map[string]string{"id": "hello"}, 201, nil)
	e2etest.Call(t, "POST", sessions, map[string]string{"id": "gone"}, 201, nil)
	e2etest.Call(t, "DELETE", sessions+"/gone", nil, 200, nil)
	for until := time.Now().Add(e2etest.Timeout); ; <-time.After(50 * time.Millisecond) {
		text := e2etest.Page(t, c.CoreURL+"/metrics")
		if strings.Contains(text, `causeway_edge_degraded{mode="store_moved",node="edge-2"} 1`) &&
			strings.Contains(text, `causeway_edge_behind_seconds{node="edge-1"}`) &&
			strings.Contains(text, `causeway_erasures_total{node="edge-1"} 1`) &&
			strings.Contains(text, `causeway_edge_clock_offset_seconds{node="edge-1"}`) {
			return c.URLs()
		}
		if time.Now().After(until) {
			t.Fatalf("the core does not tell how its edges are:\n%s", text)
		}
	}
}

// withSecondRegion gives the address of a core node in whose cluster a node of another region and an edge have joined.
// Neither of the two runs.
func withSecondRegion(t *testing.T) string {
	t.Helper()
	c := e2etest.NewFounded(t, 0)
	e2etest.AwaitReady(t, c.CoreURL)
	if _, err := link.Administer(t.Context(), c.CoreConfig.Data, trust.AdminAsk{Secure: true}); err != nil {
		t.Fatal(err)
	}
	grants, err := trust.ParseGrants("default")
	if err != nil {
		t.Fatal(err)
	}
	for _, invited := range []trust.Invited{{Role: peers.Core, Node: "us-1", Region: "us"}, {Role: peers.Edge, Node: "till-9", Spaces: grants}} {
		invited.Uses, invited.Until = 1, time.Now().Add(time.Hour)
		told, err := link.Administer(t.Context(), c.CoreConfig.Data, trust.AdminAsk{Invite: &invited})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := link.Join(t.Context(), t.TempDir(), told.Invitations[0], ""); err != nil {
			t.Fatal(err)
		}
	}
	return c.CoreURL
}

// TestOnlyRealMetrics: panels and rules name metrics and labels that nodes have.
func TestOnlyRealMetrics(t *testing.T) {
	have := map[string]map[string]bool{} // labels by metric
	for _, url := range append(cluster(t), withSecondRegion(t)) {
		res, err := http.Get(url + "/metrics")
		if err != nil {
			t.Fatal(err)
		}
		read := expfmt.NewTextParser(model.UTF8Validation)
		families, err := read.TextToMetricFamilies(res.Body)
		if err = errors.Join(err, res.Body.Close()); err != nil {
			t.Fatalf("%s: %v", url, err)
		}
		for name, f := range families {
			if have[name] == nil {
				have[name] = map[string]bool{"instance": true, "job": true}
			}
			for _, m := range f.Metric {
				for _, l := range m.Label {
					have[name][l.GetName()] = true
				}
				if m.Histogram != nil {
					have[name+"_bucket"] = maps.Clone(have[name])
					have[name+"_bucket"]["le"] = true
				}
			}
		}
	}
	all := expressions(t)
	for _, where := range slices.Sorted(maps.Keys(all)) {
		for _, wrong := range unreal(t, all[where], have) {
			t.Errorf("%s: %s in %s", where, wrong, all[where])
		}
	}
	if got := unreal(t, `sum by (mood) (causeway_link_down) > causeway_link_up{shop="1"}`, have); len(got) != 3 {
		t.Errorf("of three mistakes these are found: %q", got)
	}
}

// unreal names the metrics and labels of an expression that no node has.
func unreal(t *testing.T, expr string, have map[string]map[string]bool) (wrong []string) {
	t.Helper()
	tree, err := parser.NewParser(parser.Options{}).ParseExpr(expr)
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	var metrics []string
	parser.Inspect(tree, func(n parser.Node, _ []parser.Node) error {
		if v, ok := n.(*parser.VectorSelector); ok {
			metrics = append(metrics, v.Name)
			if have[v.Name] == nil {
				wrong = append(wrong, "no metric "+v.Name)
			}
			for _, m := range v.LabelMatchers {
				if m.Name != labels.MetricName && !have[v.Name][m.Name] {
					wrong = append(wrong, "no label "+m.Name)
				}
			}
		}
		return nil
	})
	parser.Inspect(tree, func(n parser.Node, _ []parser.Node) error {
		if a, ok := n.(*parser.AggregateExpr); ok {
			for _, l := range a.Grouping {
				if !slices.ContainsFunc(metrics, func(m string) bool { return have[m][l] }) {
					wrong = append(wrong, "no label "+l)
				}
			}
		}
		return nil
	})
	return wrong
}

// TestPromtool has Prometheus's own tool check the rules, their cases, and what nodes tell.
func TestPromtool(t *testing.T) {
	promtool := need.Tool(t, "promtool")
	for _, args := range [][]string{{"check", "rules", rules}, {"test", "rules", "testdata/alerts.yaml", "testdata/recorded.yaml"}} {
		out, err := exec.CommandContext(t.Context(), promtool, args...).CombinedOutput()
		t.Logf("promtool %s\n%s", strings.Join(args, " "), out)
		if err != nil {
			t.Error(err)
		}
	}
	for _, url := range append(cluster(t), withSecondRegion(t)) {
		check := exec.CommandContext(t.Context(), promtool, "check", "metrics")
		check.Stdin = strings.NewReader(e2etest.Page(t, url+"/metrics"))
		if out, err := check.CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("metrics of %s: %v\n%s", url, err, out)
		}
	}
}

// TestPanelsHaveData has Prometheus scrape a cluster, and asks it what Grafana would ask.
func TestPanelsHaveData(t *testing.T) {
	program := need.Tool(t, "prometheus")
	var targets []string
	for _, url := range cluster(t) {
		targets = append(targets, strings.TrimPrefix(url, "http://"))
	}
	dir := t.TempDir()
	where, err := filepath.Abs(rules)
	if err != nil {
		t.Fatal(err)
	}
	config, err := json.Marshal(map[string]any{
		"global":         map[string]any{"scrape_interval": "1s", "evaluation_interval": "1s"},
		"rule_files":     []string{where},
		"scrape_configs": []any{map[string]any{"job_name": "causeway", "static_configs": []any{map[string]any{"targets": targets}}}},
	})
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "prometheus.yml"), config, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	at := prometheus(t, program, dir)
	all := expressions(t)
	for _, expr := range slices.Sorted(maps.Keys(all)) {
		if strings.HasPrefix(expr, "alert ") || strings.HasSuffix(all[expr], "== 1") {
			continue // what is well gives none
		}
		for until := time.Now().Add(e2etest.Timeout); ; <-time.After(200 * time.Millisecond) {
			n, err := ask(at, all[expr])
			if n > 0 {
				break
			}
			if err != nil || time.Now().After(until) {
				t.Errorf("%s: no data for %s: %v", expr, all[expr], err)
				break
			}
		}
	}
}
