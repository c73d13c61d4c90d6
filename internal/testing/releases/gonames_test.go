package releases

import (
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// A program that uses each Go name that the manual of the last release shows still compiles.
func TestGoProgramOfLastRelease(t *testing.T) {
	t.Parallel()
	program := filepath.Join(t.TempDir(), "uses.go")
	writeFile(t, program, readFile(t, Last.path(t, "uses.go.txt")))
	dependOn(t, program)
	run(t, need.Repository(t), "go", "build", program)
}
