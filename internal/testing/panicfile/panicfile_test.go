package panicfile

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/run/process"
)

func TestPanicFailsTheRunWhateverTheLog(t *testing.T) {
	if err := Watch(func(string) error { return nil }); err != nil {
		t.Errorf("a run without a panic gives %v", err)
	}
	err := Watch(func(path string) error {
		t.Setenv(Variable, path)
		process.LogPanic(slog.New(slog.DiscardHandler), "runtime error: index out of range", "excerpt.Find()")
		process.LogPanic(slog.New(slog.DiscardHandler), "my PIN", "node.Write()")
		return nil
	})
	if err == nil {
		t.Fatal("a run with a panic passes")
	}
	for text, want := range map[string]bool{"index out of range": true, "excerpt.Find": true, "node.Write": true, "PIN": false} {
		if strings.Contains(err.Error(), text) != want {
			t.Errorf("the error is %q; want %q in it: %v", err, text, want)
		}
	}
}
