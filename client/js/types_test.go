package js

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// TestTypes: causeway.d.ts says what causeway.js does, and users get types.
func TestTypes(t *testing.T) {
	t.Parallel()
	need.Tool(t, "node")
	modules := need.Made(t, ".ci/node_modules")
	for _, args := range [][]string{
		{"testdata/types.ts", "--allowJs", "--lib", "es2025,dom", "--typeRoots", "testdata"},
		{"testdata/types-node.ts", "--lib", "es2025", "--types", "node", "--typeRoots", filepath.Join(modules, "@types")},
	} {
		dependOn(t, args[0], "src", "causeway.d.ts", "node.d.ts")
		args = append(args, "--noEmit", "--strict", "--skipDefaultLibCheck", "--target", "es2025", "--module", "nodenext")
		if out, err := exec.CommandContext(t.Context(), filepath.Join(modules, ".bin", "tsc"), args...).CombinedOutput(); err != nil {
			t.Errorf("tsc %s: %v\n%s", args[0], err, out)
		}
	}
}
