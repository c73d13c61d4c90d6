package reports

import (
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

func TestLaggingEdges(t *testing.T) {
	t.Parallel()
	const since = 1_000_000_000
	for name, c := range map[string]struct {
		report      protocol.NodeReport
		at          uint64
		lags, asked bool
	}{
		"heard since":             {protocol.NodeReport{Core: "c"}, since + 1, false, false},
		"connected, and silent":   {protocol.NodeReport{Core: "c"}, since - 1, true, true},
		"noticed as gone since":   {protocol.NodeReport{}, since + 1, true, false},
		"off, in the space":       {protocol.NodeReport{Spaces: "default,shop-1"}, 1, true, false},
		"off, in other spaces":    {protocol.NodeReport{Spaces: "default,shop-10"}, 1, false, false},
		"with older writes":       {protocol.NodeReport{Core: "c", Backlog: 1, BacklogSince: since - 1}, since + 9, true, false},
		"with newer writes":       {protocol.NodeReport{Core: "c", Backlog: 1, BacklogSince: since + 1}, since + 9, false, false},
		"with an unsent import":   {protocol.NodeReport{Core: "c", Backlog: 1}, since + 9, true, false},
		"has not got the new ops": {protocol.NodeReport{Core: "c", Behind: true}, since + 9, true, false},
	} {
		r := Reports{heard: map[string]health.Heard{"till": {NodeReport: c.report, At: c.at}}, asked: map[string]time.Time{}}
		lagging, ask := r.lagging("shop-1", moment(since), moment(since+10))
		if len(lagging) > 0 != c.lags || len(ask) > 0 != c.asked {
			t.Errorf("%s: %v lag, and %v are asked", name, lagging, ask)
		}
		if _, ask := r.lagging("shop-1", moment(since), moment(since+20)); len(ask) > 0 {
			t.Errorf("%s: the edge is asked again at once", name)
		}
	}
}

// A writer without a report holds up its space until it reports, or for 90 days that a restart does not prolong.
func TestWritersWithoutReport(t *testing.T) {
	t.Parallel()
	writers := map[string][]string{"shop": {"core-2", "till"}, "office": {"core-2"}}
	cfg := Config{Node: "core-1", Store: runStore(t), Log: slog.New(slog.DiscardHandler)}
	cfg.Writers = func(space string) ([]string, error) {
		if space == "damaged" {
			return nil, errors.New("unreadable")
		}
		return writers[space], nil
	}
	var r *Reports
	open := func() {
		t.Helper()
		var err error
		if r != nil {
			err = r.keep(t.Context(), func(string) bool { return false })
		}
		if err == nil {
			r, err = Open(cfg)
		}
		if err != nil {
			t.Fatal(err)
		}
		r.learn(roster{Core: "core-2"}, time.Now())
	}
	now := time.Now()
	since, longAgo := now.Add(-time.Minute), now.Add(-health.ReportKept-time.Hour)
	open()
	if r.HeardSince("shop", since) || r.HeardSince("damaged", since) || !r.HeardSince("office", since) {
		t.Error("only the office must count as heard")
	}
	r.heard["till"] = health.Heard{Node: "till", Core: "core-2", At: uint64(now.UnixMilli())}
	if !r.HeardSince("shop", since) {
		t.Error("the till holds up the shop after its report")
	}

	r.heard["till"] = health.Heard{At: uint64(longAgo.UnixMilli())}
	r.writersWithoutReport("shop", []string{"kiosk"}, longAgo)
	open()
	edges := []string{"kiosk", "new", "till"}
	if got := r.writersWithoutReport("shop", edges, now); !slices.Equal(got, []string{"new"}) {
		t.Errorf("after 90 days and a restart, %v are awaited", got)
	}
	cfg.Restored = true
	open()
	if got := r.writersWithoutReport("shop", edges, now); !slices.Equal(got, edges) {
		t.Errorf("after a restore, only %v are awaited", got)
	}
}
