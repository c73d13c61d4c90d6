package launch

import (
	"errors"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
)

// A node gets no flag of the other role, which it would refuse, and none for a default.
func TestArgs(t *testing.T) {
	t.Parallel()
	for _, want := range [][]string{{"edge", "--core=", "--file-cache=2MB"}, {"core", "--nodes=3"}} {
		n := Node{Role: want[0], Nodes: 3, Sync: syncconfig.Keys{FileCache: 2e6}}
		if got := n.Args(); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestProcess(t *testing.T) {
	t.Parallel()
	log := filepath.Join(t.TempDir(), "log")
	start := func(script string) *Process {
		p, err := Start(exec.Command("sh", "-c", script), log)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	deaf := start("trap '' TERM; echo edge answers at http://here; exec sleep 600")
	if err := deaf.AwaitOpen(t.Context()); err != nil {
		t.Error(err)
	}
	if err := deaf.Stop(time.Millisecond); err == nil || deaf.Alive() || deaf.Crashed() {
		t.Errorf("stop of a process that ignores SIGTERM: %v, alive %v", err, deaf.Alive())
	}
	broken := start("echo no such flag >&2; exit 2") // the greeting of the first run must not count
	if err := broken.AwaitOpen(t.Context()); !errors.Is(err, ErrEnded) || !strings.Contains(err.Error(), "no such flag") {
		t.Errorf("start of a process that ends at once: %v", err)
	}
	if err := broken.Kill(); err != nil || !broken.Crashed() {
		t.Errorf("a later kill hides the crash: %v", err)
	}
}
