package js

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// TestTypes: causeway.d.ts says what causeway.js does, and users get types.
func TestTypes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for to, from := range map[string]string{
		"causeway.js": "causeway.js", "causeway.d.ts": "causeway.d.ts", "package.json": "package.json",
		"written.js": "causeway.js", "types.ts": "testdata/types.ts",
	} {
		text, err := os.ReadFile(from)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, to), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	need.Tool(t, "node")
	compiler := filepath.Join(need.Made(t, ".ci/node_modules"), ".bin", "tsc")
	cmd := exec.CommandContext(t.Context(), compiler, "--noEmit", "--strict", "--allowJs", "--target", "es2023",
		"--lib", "es2023,dom,dom.iterable", "--module", "nodenext", "types.ts")
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("tsc: %v\n%s", err, out)
	}
}
