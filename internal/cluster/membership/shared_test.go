package membership

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
)

// TestSharedNames: the mode is in force from the first sign until a while after the last
// one, and the log hears of it once.
func TestSharedNames(t *testing.T) {
	t.Parallel()
	var s SharedNames
	var lines bytes.Buffer
	log := slog.New(slog.NewTextHandler(&lines, nil))
	began := time.Date(2026, 12, 20, 0, 0, 0, 0, time.UTC)
	for i := range 100 {
		s.Note("till-1", began.Add(time.Duration(i)*3*time.Second), log)
	}
	last := began.Add(297 * time.Second)
	var st service.Status
	s.Report(&st, last.Add(sharedFor))
	if len(st.Degraded) != 1 || st.Degraded[0].Name != "name_shared" || !st.Degraded[0].Since.Equal(began) ||
		!strings.Contains(st.Degraded[0].Detail, "till-1") || !s.Has("till-1", last) {
		t.Errorf("status %+v", st.Degraded)
	}
	if n := strings.Count(lines.String(), "two running nodes use one name"); n != 1 {
		t.Errorf("the log told it %d times", n)
	}
	st = service.Status{}
	s.Report(&st, last.Add(sharedFor+1))
	if len(st.Degraded) != 0 || s.Has("till-1", last) {
		t.Errorf("still degraded: %+v", st.Degraded)
	}
}

func TestOneReturnIsNoSign(t *testing.T) {
	var shared SharedNames
	at, log := time.Now(), slog.New(slog.DiscardHandler)
	for _, step := range []struct {
		name  string
		after time.Duration
		want  bool
	}{
		{"till-1", 0, false},
		{"till-2", time.Second, false},
		{"till-1", sharedFor + time.Second, false},
		{"till-1", 3 * time.Second, true},
	} {
		at = at.Add(step.after)
		shared.NoteReturn(step.name, at, log)
		if got := shared.Has(step.name, at); got != step.want {
			t.Errorf("%s after %v more: shared = %t, want %t", step.name, step.after, got, step.want)
		}
	}
}
