// Package python runs the client of client/python and its adapters with the frameworks that they are for.
package python

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

// TestPrograms: programs go on while links are cut, those of the documentation run, and the adapters pass what the
// frameworks ask of adapters.
func TestPrograms(t *testing.T) {
	t.Parallel()
	need.Full(t)
	need.Made(t, "integrations/python/.venv")
	reads := []string{".", "../../client/python", "../../client/python/src/causeway_sync",
		"../../client/python/src/causeway_sync/_threads"}
	e2etest.Program(t, reads, ".venv/bin/python", "-m", "pytest", "-q", "-x", "--durations=5", "--deselect", typesTest)
}

// typesTest repeats the mypy run of `make python`, but also reads all packages that the frameworks import.
const typesTest = "test_docs.py::test_types"

func TestTypesWithAllImports(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	e2etest.Program(t, nil, ".venv/bin/python", "-m", "pytest", "-q", typesTest)
}

func TestServesAroundMissingValues(t *testing.T) {
	t.Parallel()
	need.Full(t)
	need.Made(t, "integrations/python/.venv")
	const program = `import sys, causeway_sync
causeway_sync.Client(sys.argv[1]).serve(lambda turn: "about " + turn.question["content"][:9])`
	e2etest.ServesAroundMissingValues(t, func(ctx context.Context, node string) error {
		agent := exec.CommandContext(ctx, ".venv/bin/python", "-c", program, node)
		agent.Env, agent.Stderr = append(os.Environ(), "PYTHONPATH=../../client/python/src"), t.Output()
		return agent.Run()
	})
}

// TestClient runs the client's own tests, which need no framework and no node.
func TestClient(t *testing.T) {
	t.Parallel()
	venv := need.Made(t, "client/python/.venv")
	cmd := exec.CommandContext(t.Context(), filepath.Join(venv, "bin", "pytest"), "-q")
	cmd.Dir, cmd.Stdout, cmd.Stderr = filepath.Dir(venv), t.Output(), t.Output()
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
}
