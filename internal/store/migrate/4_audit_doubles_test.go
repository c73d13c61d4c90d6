package migrate

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// The audit after an upgrade names a message that two copies of a node made again, until it is redacted.
func TestAuditFindsDoubledMessages(t *testing.T) {
	t.Parallel()
	s := newAudited(t)
	say := func(origin vclock.Origin, wall uint64) {
		t.Helper()
		s.ingest(session.Op{Dot: vclock.Dot{Origin: origin, Seq: 1}, Space: "shop", Session: "s", Stamp: clocksync.Stamp{Wall: wall},
			Deps: vclock.Of(vclock.Dot{Origin: "core~1", Seq: 1}), Body: session.Put{Role: "user", Content: []byte(`"yes"`)}})
	}
	say("till~a", 2000)
	say("till~b", 2001) // said again
	say("desk~a", 2000) // by somebody else
	s.update(resetMarkers)
	if s.audit() != "[]" {
		t.Error("a sound store is reported")
	}
	say("till~c", 2000)
	s.update(resetMarkers)
	for range 2 {
		if got := s.audit(); !strings.Contains(got, "messages_doubled") || !strings.Contains(got, "1 in all, first till~c.1 of session s") {
			t.Errorf("a doubled message is reported as %q", got)
		}
	}
	s.write("s", session.RedactMessage{ID: "till~c.1"})
	if first, second := s.audit(), s.audit(); first != "[]" || second != "" {
		t.Errorf("after the redaction audits say %q and %q, want nothing, then no audit", first, second)
	}
}
