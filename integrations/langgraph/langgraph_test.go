// Package langgraph runs LangGraph's own tests with causeway as their checkpointer and store.
package langgraph

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

// TestOwnTests runs the tests of each source package that `make langgraph-tests` has fetched.
func TestOwnTests(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	venv, sources := need.Made(t, "integrations/langgraph/.venv"), need.Made(t, "integrations/langgraph/.sources")
	for _, name := range []string{"langgraph", "langgraph_prebuilt"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cmd := exec.CommandContext(t.Context(), filepath.Join(venv, "bin", "pytest"), "-q", "-p", "on_causeway", "-o", "addopts=", "tests")
			cmd.Dir, cmd.Stdout, cmd.Stderr = filepath.Join(sources, name), t.Output(), t.Output()
			cmd.Env = append(append(os.Environ(), e2etest.ProgramEnv(t, 1)...), "PYTHONPATH=../..:../../../../client/python/src")
			if err := cmd.Run(); err != nil {
				t.Fatal(err)
			}
		})
	}
}
