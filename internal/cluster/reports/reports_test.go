package reports

import (
	"context"
	"testing"

	"github.com/causeway-sync/causeway/protocol"
)

// An edge that is forgotten while the store takes nothing does not keep the reports of others from
// being written down.
func TestReportsAfterAFailedTry(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	for _, name := range []string{"till-7", "till-8"} {
		data, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: name})
		if err != nil {
			t.Fatal(err)
		}
		f.reports.take(protocol.ReportSubject(name), "", data)
	}
	gone := func(name string) bool { return name == "till-8" }
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := f.reports.keep(ended, gone); err == nil {
		t.Fatal("reports were written down for nobody")
	}
	if err := f.reports.keep(t.Context(), gone); err != nil {
		t.Fatal(err)
	}
	again, err := openReports(f.node, f.log)
	if err != nil || len(again.heard) != 1 || again.heard["till-7"].Node != "till-7" {
		t.Errorf("written down is %v, %v, want the report of till-7", again.heard, err)
	}
}
