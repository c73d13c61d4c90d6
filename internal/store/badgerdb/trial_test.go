package badgerdb

import (
	"bytes"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestThisBuildPassesTheTrial(t *testing.T) {
	t.Parallel()
	if err := tryWorkarounds(t.TempDir()); err != nil {
		t.Error(err)
	}
}

func TestRewordedSyncFailureStopsWrites(t *testing.T) {
	t.Parallel()
	var stopped error
	log := badgerLog{log: slog.New(slog.DiscardHandler), onError: func(err error) { stopped = err }}
	if log.Errorf("cannot read: %v", &os.PathError{Err: syscall.EMFILE}); stopped != nil {
		t.Errorf("writes are stopped by %v", stopped)
	}
	if log.Errorf("other words: %v", syscall.EIO); stopped == nil {
		t.Error("writes go on after a failed sync")
	}
}

// Most of these messages appear only when a disk fails, and the compiler does not check the signature of a go:linkname.
// So the test looks for them in Badger's source.
func TestBadgerSourceHasWhatWeRelyOn(t *testing.T) {
	t.Parallel()
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "github.com/dgraph-io/badger/v4").Output()
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)), "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	var source []byte
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(file, "_test.go") {
			source = append(source, content...)
		}
	}
	for _, text := range append([]string{
		`Errorf("` + syncMessage, `Errorf("` + flushMessage, compactMessage, tableMessage, `Infof("` + rewriteMessage + `"`,
		`Debugf("` + mergeReadMessage + `"`, `Debugf("` + mergeDoneMessage + `"`,
		"func (s *levelsController) runCompactor(id int, lc *z.Closer) {",
	}, harmless...) {
		if !bytes.Contains(source, []byte(text)) {
			t.Errorf("Badger's source does not contain %q", text)
		}
	}
}

func TestFirstBufferIsLargeEnough(t *testing.T) {
	t.Parallel()
	if err := checkFirstBuffer(); err != nil {
		t.Error(err)
	}
}
