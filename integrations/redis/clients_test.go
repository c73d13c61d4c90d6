package redis

import (
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// TestClients runs the programs in the folders beside this file.
func TestClients(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	scripts, err := filepath.Glob("node/*.test.mjs")
	if err != nil {
		t.Fatal(err)
	}
	for dir, args := range map[string][]string{
		"go":     {"go", "-C", "go", "test", "-count=1", "."},
		"node":   append([]string{"node", "--test", "--test-concurrency=1", "--test-force-exit"}, scripts...),
		"python": {"python/.venv/bin/python", "-m", "pytest", "-q", "python"},
	} {
		t.Run(dir, func(t *testing.T) { e2etest.Program(t, []string{dir, "../../docs/integrate"}, args[0], args[1:]...) })
	}
}
