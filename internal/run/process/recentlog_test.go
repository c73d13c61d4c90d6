package process

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
)

func TestWhatIsWithheld(t *testing.T) {
	t.Parallel()
	var recent RecentLog
	var local strings.Builder
	log := recent.Beside(slog.New(slog.NewTextHandler(&local, &slog.HandlerOptions{Level: slog.LevelDebug})))
	log.Debug("PRIVATE")
	log.With("session", "PRIVATE").Info("kept", "space", "shop", "ops", 3, slog.Group("g", "new", []string{"PRIVATE"}))
	for _, text := range []string{`got "a \" PRIVATE"`, `got "PRIVATE`, `{a: PRIVATE}`, "Bearer PRIVATE123", "eyJPRIVATE.a.b", "sk-PRIVATE123",
		"http://ann:PRIVATE@proxy:80/a?key=PRIVATE refused"} {
		log.Warn("failed", "error", errors.New(text))
	}
	got := strings.Join(recent.Lines(), "\n")
	if strings.Contains(got, "PRIVATE") || !strings.Contains(got, "space=shop ops=3") || !strings.Contains(got, "http://proxy:80/a refused") {
		t.Errorf("the recent log is\n%s", got)
	}
	if strings.Contains(local.String(), withheld) || strings.Count(local.String(), "\n") != 9 {
		t.Errorf("the node's own log has changed:\n%s", &local)
	}
	if got := BareLogLine(recent.Lines()[0]); !strings.HasSuffix(got, "level=INFO msg=kept") {
		t.Errorf("Bare = %q", got)
	}
}

func TestRecentLogBounds(t *testing.T) {
	t.Parallel()
	var recent RecentLog
	log, long := recent.Beside(slog.New(slog.DiscardHandler)), strings.Repeat("ä", 300)
	for i := range maxRecentLines + 7 {
		log.Info("line", "n", i, "error", long, "why", long)
	}
	if lines := recent.Lines(); len(lines) != maxRecentLines || !strings.Contains(lines[0], "n=7 ") || len(lines[0]) > maxRecentLineBytes {
		t.Errorf("got %d lines, the first is %q", len(lines), lines[0])
	}
}
