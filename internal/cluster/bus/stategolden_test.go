package bus

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/golden"
)

func TestGoldenMessages(t *testing.T) {
	t.Parallel()
	golden.JSON(t, map[string]any{
		"Question": StateQuestion{},
		"State":    CoreState{},
	})
}
