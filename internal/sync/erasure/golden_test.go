package erasure

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/golden"
)

// What edges report about erasures, and what core nodes ask each other.
func TestGoldenMessages(t *testing.T) {
	t.Parallel()
	golden.JSON(t, map[string]any{
		"Note":      Note{},
		"Statement": Statement{},
		"Ask":       Ask{},
		"Told":      Told{},
	})
}
