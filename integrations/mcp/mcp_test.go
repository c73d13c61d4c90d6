// Package mcp asks a node what the Model Context Protocol's own suites ask of servers.
package mcp

import (
	"os/exec"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

func TestConformance(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	url := e2etest.NewCluster(t, 1).Sites[0].URL + "/mcp"
	for name, args := range map[string][]string{
		"released": {"@modelcontextprotocol/conformance", "--expected-failures", "expected.yml"},
		"next":     {"conformance-next", "--expected-failures", "expected-next.yml", "--spec-version", "2026-07-28"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			suite := append([]string{"node_modules/" + args[0] + "/dist/index.js", "server", "--url", url}, args[1:]...)
			out, err := exec.CommandContext(t.Context(), need.Tool(t, "node"), suite...).CombinedOutput()
			if t.Logf("%s", out); err != nil {
				t.Error(err)
			}
		})
	}
}
