package text_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/conflict/text/trace"
	"github.com/causeway-sync/causeway/internal/testing/datatest"
)

func readTrace(t testing.TB, path string) *trace.Trace {
	t.Helper()
	f, err := os.Open(path)
	ok(t, err)
	defer func() { _ = f.Close() }()
	tr, err := trace.Read(f)
	ok(t, err)
	return tr
}

func TestRecorded(t *testing.T) {
	t.Parallel()
	for _, file := range append(datatest.SequentialTraces(t), datatest.ConcurrentTrace(t)) {
		t.Run(file.Name, func(t *testing.T) {
			t.Parallel()
			checkTrace(t, readTrace(t, file.Path))
		})
	}
}

func TestSamples(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/*.json")
	ok(t, err)
	if len(files) < 2 {
		t.Fatalf("testdata has %d samples, want both kinds", len(files))
	}
	for _, name := range files {
		t.Run(filepath.Base(name), func(t *testing.T) {
			t.Parallel()
			checkTrace(t, readTrace(t, name))
		})
	}
}

// checkTrace replays a recording, saves it, loads it and sends it on.
func checkTrace(t *testing.T, tr *trace.Trace) {
	t.Helper()
	d, err := tr.Replay()
	ok(t, err)
	if d.String() != tr.EndContent {
		t.Fatalf("replay gives %d bytes that differ from the recorded %d", len(d.String()), len(tr.EndContent))
	}
	if again := reopen(t, d); again.String() != tr.EndContent {
		t.Error("saved and loaded, the text differs")
	}
	runs, err := d.Since(text.New().Vector())
	ok(t, err)
	other := text.New()
	_, err = other.Apply(runs)
	ok(t, err)
	if other.String() != tr.EndContent {
		t.Error("sent to another replica, the text differs")
	}
}
