package corestate

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/golden"
)

// Today's question and answer, and the answers in the formats of release 0.3.0.
func TestGoldenMessages(t *testing.T) {
	t.Parallel()
	golden.JSON(t, map[string]any{
		"Question": Question{},
		"State":    State{},
		"size":     legacySize{},
		"progress": legacyProgress{},
		"roll":     legacyMembers{},
	})
}
