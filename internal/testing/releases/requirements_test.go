package releases

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Each requirement of the main module can raise a version in a module that uses the client. So what only the benchmark
// and the linters need belongs in their own modules.
func TestMainModuleRequiresNoTools(t *testing.T) {
	t.Parallel()
	file := string(readFile(t, filepath.Join(need.Repository(t), "go.mod")))
	for _, unwanted := range []string{
		"github.com/jackc/", "gonum.org/", "honnef.co/", "go-check-sumtype", "golang.org/x/tools", "golang.org/x/vuln", "\ntool ",
	} {
		if strings.Contains(file, unwanted) {
			t.Errorf("go.mod has %q; see docs/internals/dependencies.md", unwanted)
		}
	}
}
