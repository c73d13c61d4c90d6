package bus

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/golden"
)

func TestGoldenMessages(t *testing.T) {
	t.Parallel()
	// Shim for 0.8.0: that release may send the members at the end, and does not read them.
	golden.JSON(t, map[string]any{
		"Question": StateQuestion{},
		"State":    CoreState{},
	}, "State.removes", "State.legacy")
}
