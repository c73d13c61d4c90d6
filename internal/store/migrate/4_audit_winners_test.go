package migrate

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// The audit after an upgrade names a value that lost against one older than what its author had seen, until
// somebody writes there.
func TestAuditFindsMisrankedConflicts(t *testing.T) {
	t.Parallel()
	s := newAudited(t)
	set := func(origin vclock.Origin, wall uint64, trust clocksync.Trust, path string, seen ...vclock.Dot) vclock.Dot {
		t.Helper()
		op := session.Op{Dot: vclock.Dot{Origin: origin, Seq: 1}, Space: "shop", Session: "s", Stamp: clocksync.Stamp{Wall: wall, Trust: trust},
			Deps: vclock.Of(append(seen, vclock.Dot{Origin: "core~1", Seq: 1})...),
			Body: session.Set{Leaves: []session.Leaf{{Path: path, Value: []byte(`"` + origin + `"`)}}}}
		s.ingest(op)
		return op.Dot
	}
	older := set("desk~a", 2000, clocksync.Synced, "/y")
	set("bar~a", 3000, clocksync.Synced, "/x")
	newer := set("yard~a", 4000, clocksync.Synced, "/y", older)
	set("van~a", 5000, clocksync.Unsynced, "/x", older) // loses rightly
	s.update(resetMarkers)
	if s.audit() != "[]" {
		t.Error("a sound store is reported")
	}
	set("till~a", 5000, clocksync.Unsynced, "/x", older, newer)
	s.update(resetMarkers)
	for range 2 {
		if got := s.audit(); !strings.Contains(got, "conflicts_misranked") || !strings.Contains(got, `1 in all, first context "/x" of session s in space shop`) {
			t.Errorf("a wrong winner is reported as %q", got)
		}
	}
	s.write("s", session.PatchContext{Patch: []byte(`{"x":"bar~a"}`)})
	if first, second := s.audit(), s.audit(); first != "[]" || second != "" {
		t.Errorf("after a write there audits say %q and %q, want nothing, then no audit", first, second)
	}
}
