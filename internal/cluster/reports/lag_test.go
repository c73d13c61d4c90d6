package reports

import (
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
