// Package python runs the client of client/python and its adapters with the frameworks that they are for.
package python

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

// TestPrograms: programs go on while links are cut, and those of the documentation run.
func TestPrograms(t *testing.T) {
	t.Parallel()
	need.Full(t)
	need.Made(t, "integrations/python/.venv")
	args := []string{"-m", "pytest", "-q", "-x", "--durations=5", "--deselect", typesTest}
	for tests := range tokenPages {
		for test := range strings.FieldsSeq(tests) {
			args = append(args, "--deselect", test)
		}
	}
	e2etest.Program(t, reads, ".venv/bin/python", args...)
}

var reads = []string{".", "../../client/python", "../../client/python/src/causeway_sync",
	"../../client/python/src/causeway_sync/_threads"}

// tokenPages has the main tests of each adapter, and the page that recommends the adapter's token.
var tokenPages = map[string]string{
	"test_langgraph.py test_roles.py::test_checkpointer": "docs/integrate/langgraph.md",
	"test_store.py test_roles.py::test_store":            "docs/reference/memory-format.md",
	"test_openai_agents.py":                              "docs/integrate/openai-agents.md",
}

// TestWithRecommendedToken: each adapter passes its main suite with the token that its page recommends.
func TestWithRecommendedToken(t *testing.T) {
	t.Parallel()
	need.Full(t)
	need.Made(t, "integrations/python/.venv")
	for list, page := range tokenPages {
		tests := strings.Fields(list)
		t.Run(tests[0], func(t *testing.T) {
			args := append([]string{"-m", "pytest", "-q", "-p", "page_token"}, tests...)
			e2etest.ProgramWithToken(t, "../../"+page, reads, ".venv/bin/python", args...)
		})
	}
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

func TestMarksUnanswered(t *testing.T) {
	t.Parallel()
	need.Full(t)
	need.Made(t, "integrations/python/.venv")
	const program = `import sys, causeway_sync
def handler(turn):
    return None if turn.question["id"] == "silent" else turn.document["labels"]["mended"] and "At last"
causeway_sync.Client(sys.argv[1]).serve(handler, max_age=float(sys.argv[2]))`
	e2etest.MarksUnanswered(t, func(ctx context.Context, node string, maxAge time.Duration) error {
		agent := exec.CommandContext(ctx, ".venv/bin/python", "-c", program, node, fmt.Sprint(maxAge.Seconds()))
		agent.Env, agent.Stderr = append(os.Environ(), "PYTHONPATH=../../client/python/src"), t.Output()
		return agent.Run()
	})
}

// TestClient runs the client's own tests, which need no framework and no node.
func TestClient(t *testing.T) {
	t.Parallel()
	need.Full(t)
	venv := need.Made(t, "client/python/.venv")
	cmd := exec.CommandContext(t.Context(), filepath.Join(venv, "bin", "pytest"), "-q")
	cmd.Dir, cmd.Stdout, cmd.Stderr = filepath.Dir(venv), t.Output(), t.Output()
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
}
