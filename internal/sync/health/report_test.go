package health_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

// An edge tells the core what has changed, and says now and then that nothing has.
func TestReportsDue(t *testing.T) {
	t.Parallel()
	idle := protocol.NodeReport{Node: "edge-1", BytesFree: 100 << 30}
	busy, full := idle, idle
	busy.Backlog, full.BytesFree = 7, 80<<30
	var r health.Reports
	var at protocol.Instant
	for i, c := range []struct {
		after time.Duration
		core  string
		now   protocol.NodeReport
		want  bool
	}{
		{0, "core-1", idle, true}, {health.ReportEvery, "core-1", idle, false}, {health.ReportEvery, "core-1", busy, true},
		{health.ReportEvery, "core-1", idle, true}, {health.ReportEvery, "core-1", full, true}, {health.ReportEvery, "core-2", full, true},
		{health.ReportAnyway - time.Second, "core-2", full, false}, {time.Second, "core-2", full, true},
	} {
		at = at.Later(c.after)
		if got := r.Due(at, c.core, c.now); got != c.want {
			t.Errorf("%d: due %v, want %v", i, got, c.want)
		}
	}
	free := idle
	free.BytesFree -= 1 << 20
	if health.Alike(idle, busy) || !health.Alike(idle, free) {
		t.Error("want a backlog to count as a change, and a megabyte of 100 GB not to")
	}
}

func TestTokensCauseNoReport(t *testing.T) {
	t.Parallel()
	report := func(state string, tokens uint64) protocol.NodeReport {
		return protocol.NodeReport{Models: []protocol.ModelUse{{State: state, InputTokens: tokens, OutputTokens: tokens}}}
	}
	if !health.Alike(report("fallback", 1), report("fallback", 2)) || health.Alike(report("fallback", 1), report("standby", 1)) {
		t.Error("want the state of a model server to count as a change, and its tokens not to")
	}
}

func TestReportsKept(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "core-1")
	want := []health.Heard{{protocol.NodeReport{Node: "edge-1", Version: "v1", Degraded: []protocol.Mode{{Name: "disk_low", Since: 5}}}, 7},
		{protocol.NodeReport{Node: "edge-2"}, 8}}
	p.MustUpdate(func(tx session.Tx) error {
		if err := health.KeepReports(tx, append(want, health.Heard{protocol.NodeReport{Node: "edge-3"}, 9})); err != nil {
			return err
		}
		return health.DropReports(tx, []string{"edge-3"})
	})
	p.MustUpdate(func(tx session.Tx) error { return tx.Put(health.ReportKey("edge-4"), []byte("no report")) })
	p.MustView(func(r session.Reader) error {
		got, err := health.ReportsKept(r)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("ReportsKept = %+v, %v, want %+v", got, err, want)
		}
		return nil
	})
}
