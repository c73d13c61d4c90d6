package lifecycle

import (
	"testing"
	"time"
)

// TestReminder: what goes on is told of ever more rarely, and what comes anew at once.
func TestReminder(t *testing.T) {
	t.Parallel()
	var r Reminder
	began := time.Date(2026, 12, 20, 0, 0, 0, 0, time.UTC)
	var lines []time.Duration
	for s := range 24 * 60 * 60 {
		if after := time.Duration(s) * time.Second; r.Due(began.Add(after)) {
			lines = append(lines, after)
		}
	}
	if len(lines) < 8 || len(lines) > 14 || lines[0] != 0 || lines[1] != time.Minute || lines[2] != 3*time.Minute {
		t.Errorf("lines after %v", lines)
	}
	if !r.Due(began.Add(25 * time.Hour)) {
		t.Error("what comes again after an hour is not told of")
	}
}
