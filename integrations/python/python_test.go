// Package python runs the client of client/python and its adapters with the frameworks that they are for.
package python

import (
	"context"
	"os"
	"os/exec"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

// TestPrograms: programs go on while links are cut, those of the documentation run, and the adapters pass what the
// frameworks ask of adapters.
func TestPrograms(t *testing.T) {
	t.Parallel()
	if os.Getenv("CAUSEWAY_INTEGRATIONS") == "" {
		t.Skip("takes a minute: make integrations")
	}
	reads := []string{".", "../../client/python", "../../client/python/src/causeway_sync",
		"../../client/python/src/causeway_sync/_threads"}
	e2etest.Program(t, reads, ".venv/bin/python", "-m", "pytest", "-q", "-x", "--durations=5")
}

func TestServesAroundMissingValues(t *testing.T) {
	t.Parallel()
	if os.Getenv("CAUSEWAY_INTEGRATIONS") == "" {
		t.Skip("needs the packages of make integrations")
	}
	const program = `import sys, causeway_sync
causeway_sync.Client(sys.argv[1]).serve(lambda turn: "about " + turn.question["content"][:9])`
	e2etest.ServesAroundMissingValues(t, func(ctx context.Context, node string) error {
		agent := exec.CommandContext(ctx, ".venv/bin/python", "-c", program, node)
		agent.Env, agent.Stderr = append(os.Environ(), "PYTHONPATH=../../client/python/src"), t.Output()
		return agent.Run()
	})
}
