package live

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
)

// A node gets no flag of the other role, which it would refuse, and none for a default.
func TestConfigFlags(t *testing.T) {
	t.Parallel()
	keys := syncconfig.Keys{FileCache: 2e6}
	if got, want := configFlags(keys, false), []string{"--file-cache=2MB"}; !slices.Equal(got, want) {
		t.Errorf("an edge gets %q, want %q", got, want)
	}
	if got := configFlags(keys, true); len(got) > 0 {
		t.Errorf("a core node gets %q", got)
	}
}
