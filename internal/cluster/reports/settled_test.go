package reports

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

// However fresh its report is, an edge holds up a pruning until it says that it has applied the op.
func TestPruningWaitsForEachEdgeToApplyIt(t *testing.T) {
	t.Parallel()
	now := time.Now()
	r := Reports{heard: map[string]health.Heard{}, questions: map[protocol.Feed]*settledAnswers{}}
	for name, report := range map[string]protocol.NodeReport{
		"till": {}, "elsewhere": {Spaces: "office"}, "excluded": {},
	} {
		report.Core = "core-1"
		r.heard[name] = health.Heard{NodeReport: report, At: uint64(now.UnixMilli())}
	}
	op := protocol.FeedSeq{Space: "shop", Origin: "office~a", Seq: 7}
	for _, step := range []struct {
		what           string
		after          time.Duration
		answer         protocol.FeedSeq
		settled, asked bool
	}{
		{what: "the first look", asked: true},
		{what: "at once again"},
		{what: "much later", after: time.Hour, asked: true},
		{what: "the op before", after: time.Minute, answer: protocol.FeedSeq{Feed: op.Feed, Seq: 6}, asked: true},
		{what: "the op", after: time.Minute, answer: op, settled: true},
	} {
		now = now.Add(step.after)
		r.noteSettled(&protocol.NodeReport{Node: "till", Settled: []protocol.FeedSeq{step.answer}})
		settled, asks := r.checkSettled(op, map[string]bool{"excluded": true}, now)
		asked := len(asks) == 1 && asks[0].Node == "till" && slices.Equal(asks[0].Settled, []protocol.FeedSeq{op})
		if settled != step.settled || asked != step.asked || len(asks) > 0 != asked {
			t.Errorf("%s: unsettled() = %v, %+v", step.what, settled, asks)
		}
	}
}

func TestRevokedEdgeSendsNothing(t *testing.T) {
	t.Parallel()
	r := Reports{cfg: Config{Revoked: func() map[string]bool { return map[string]bool{"stolen": true} }}}
	if r.MaySend("stolen", sweep.FreeingWait{}) || !r.MaySend("till", sweep.FreeingWait{}) {
		t.Error("want the core to wait for the till, and not for the revoked edge")
	}
}
