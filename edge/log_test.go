package edge

import (
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// TestLinkLines: the log warns of what happened to the node, not of what it did itself, and
// has no empty reasons.
func TestLinkLines(t *testing.T) {
	t.Parallel()
	var lines strings.Builder
	log := slog.New(slog.NewTextHandler(&lines, &slog.HandlerOptions{Level: slog.LevelWarn}))
	tellLinkDown(log, nil)
	if lines.Len() > 0 {
		t.Errorf("a link that the node closed is warned of: %s", lines.String())
	}
	tellLinkDown(log, io.EOF)
	tellAttachFailed(log, slog.LevelWarn, protocol.AttachFailed{Core: "core-1", Detail: "no answer"})
	tellAttachFailed(log, slog.LevelWarn, protocol.AttachFailed{Core: "core-1", Code: protocol.CodeOverloaded, Detail: "full"})
	for _, want := range []string{"error=EOF", `core=core-1 detail="no answer"`, "core=core-1 code=overloaded detail=full"} {
		if !strings.Contains(lines.String(), want) {
			t.Errorf("%s is missing in\n%s", want, lines.String())
		}
	}
}

// TestOutageIsTold: the line that ends an outage says how long it was.
func TestOutageIsTold(t *testing.T) {
	t.Parallel()
	var lines strings.Builder
	log := slog.New(slog.NewTextHandler(&lines, nil))
	e := &coreLink{}
	night := time.Date(2026, 12, 20, 2, 0, 0, 0, time.UTC)
	tellAttached(log, protocol.AttachGranted{Core: "core-1"}, e.lostAt(time.Time{}), night)
	if strings.Contains(lines.String(), "without=") {
		t.Errorf("the first attach ends no outage: %s", lines.String())
	}
	e.lostAt(night)
	e.lostAt(night.Add(time.Minute)) // it came and went before there was an attachment
	tellAttached(log, protocol.AttachGranted{Core: "core-1"}, e.lostAt(time.Time{}), night.Add(time.Hour))
	if !strings.Contains(lines.String(), "without=1h0m0s") || !e.lostAt(time.Time{}).IsZero() {
		t.Errorf("want an outage of an hour, once, in\n%s", lines.String())
	}
}
