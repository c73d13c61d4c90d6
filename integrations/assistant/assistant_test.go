// Package assistant tests examples/assistant in a browser.
package assistant

import (
	"os"
	"os/exec"
	"strconv"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// TestAssistant reserves the ports of causeway dev for the tests in Python.
func TestAssistant(t *testing.T) {
	t.Parallel()
	need.Full(t)
	need.Made(t, "integrations/assistant/.venv")
	browsertest.Path(t)
	base := porttest.Base(t, 1, 101, 102, 201, 301, 401, 451, 452)
	cmd := exec.CommandContext(t.Context(), ".venv/bin/python", "-m", "pytest", "-q", "-x")
	cmd.Env = append(os.Environ(), "CAUSEWAY_BASE_PORT="+strconv.Itoa(base), "CAUSEWAY_BINARY="+nodetest.Binary(t))
	cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
}
