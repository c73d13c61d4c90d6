package sweep

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

func TestSettling(t *testing.T) {
	t.Parallel()
	office, other, edge := syncfixture.NewPeer(t, "office"), syncfixture.NewPeer(t, "other"), syncfixture.NewPeer(t, "till")
	other.Must("thread", session.OpenSession{})
	office.TakeAll(other)
	office.Must("thread", session.PatchLabels{Set: map[string]string{"k": "v"}})
	op := []protocol.FeedSeq{{Feed: office.Feed(), Seq: 1}}

	var held vclock.Seq
	carries := false
	s := Settling{Node: "till", Carries: func(string) bool { return carries }, CoreHolds: func(_ string, d vclock.Dot) bool { return d.Seq <= held }}
	want := func(when string, asked, want []protocol.FeedSeq) {
		t.Helper()
		edge.MustView(func(r session.Reader) error {
			got, err := s.Answer(r, asked)
			if !slices.Equal(got, want) {
				t.Errorf("%s: Answer(%v) = %v, want %v", when, asked, got, want)
			}
			return err
		})
	}
	want("the edge does not use the space", op, op)
	carries = true
	want("the op has not arrived", op, nil)
	edge.MustIngest(office.Frame(office.Feed(), 1, 1))
	want("the op waits for its cause", op, nil)
	edge.Must("own", session.OpenSession{})
	edge.TakeAll(other)
	want("an earlier write is not sent", op, nil)
	edge.Must("later", session.OpenSession{})
	held = 1
	want("only a later write is not sent", nil, op)
	want("the answer was given", nil, nil)
}

func TestMaySend(t *testing.T) {
	t.Parallel()
	now := time.UnixMilli(1 << 40)
	heard := func(ago time.Duration, backlog uint64) health.Heard {
		return health.Heard{Core: "c", Backlog: backlog, BacklogSince: 1 << 41, At: uint64(now.Add(-ago).UnixMilli())}
	}
	minute := FreeingWait{Seen: time.Minute, Stored: time.Minute}
	for name, c := range map[string]struct {
		wait           FreeingWait
		heard          health.Heard
		reported, want bool
	}{
		"has sent everything since":   {minute, heard(time.Second, 0), true, false},
		"not heard since":             {minute, heard(time.Hour, 0), true, true},
		"a backlog and a fast clock":  {minute, heard(time.Second, 1), true, true},
		"the core's clock has leaped": {FreeingWait{Seen: time.Minute, Stored: 2 * health.ReportKept}, heard(time.Hour, 0), true, true},
		"no report":                   {minute, health.Heard{}, false, true},
		"no report for 90 days":       {FreeingWait{Stored: health.ReportKept + 1}, health.Heard{}, false, false},
	} {
		if got := c.wait.MaySend(c.heard, c.reported, now); got != c.want {
			t.Errorf("%s: MaySend() = %v, want %v", name, got, c.want)
		}
	}
}
