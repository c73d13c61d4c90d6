package reports

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// deafBus delivers nothing.
type deafBus struct{ Bus }

func (deafBus) Publish(string, []byte) error { return nil }

// An edge that does not answer is not known to be in sync, but one that is behind stays so.
func TestExamineSilentEdge(t *testing.T) {
	t.Parallel()
	r, err := Open(Config{Node: "core-1", Store: runStore(t), Bus: deafBus{}, Wall: time.Now, Revoked: func() map[string]bool { return nil },
		Owed:     func() map[string]time.Duration { return map[string]time.Duration{"slow": time.Hour} },
		Attached: func() map[string]bool { return map[string]bool{"slow": true, "level": true} }})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"slow": "behind", "level": "unknown"} {
		synctest.Test(t, func(t *testing.T) {
			report, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: name, Core: "core-1", Absence: []byte("{}")})
			if err != nil {
				t.Fatal(err)
			}
			r.take("", "", report)
			r.ownEdges(time.Now())
			x, err := r.Examine(t.Context(), name)
			if err != nil || !strings.Contains(x.Unanswered, "no answer within") {
				t.Fatalf("Examine(%s) = %+v, %v, want no answer", name, x, err)
			}
			if e := x.Edge; e.Sync != want || e.Condition != want || (e.BehindSince != nil) != (want == "behind") || !e.Stale {
				t.Errorf("Examine(%s) shows %+v, want it stale and %s", name, e, want)
			}
		})
	}
}
