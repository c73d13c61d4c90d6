package js

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

const banner = `// Code generated from src by "UPDATE=1 go test ./client/js -run Bundle". DO NOT EDIT.
// The client of causeway for browsers and Node, as one module without imports. Its types are in causeway.d.ts.`

// TestBundle: causeway.js is the bundle of the modules in src.
func TestBundle(t *testing.T) {
	dependOn(t, "src", "actions.js", "within.js")
	need.Tool(t, "node")
	esbuild := filepath.Join(need.Made(t, ".ci/node_modules"), ".bin", "esbuild")
	cmd := exec.CommandContext(t.Context(), esbuild, "src/index.js", "--bundle", "--format=esm", "--banner:js="+banner)
	cmd.Stderr = t.Output()
	want, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile("causeway.js", want, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(Source, want) {
		t.Error("causeway.js is out of date: run UPDATE=1 go test ./client/js -run Bundle")
	}
}
