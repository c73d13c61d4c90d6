package regions

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/golden"
)

// The questions between regions. Packages regionlink and erasure have their own messages.
func TestGoldenMessages(t *testing.T) {
	t.Parallel()
	// Shim for 0.8.0: that release sends the member at the end, and does not read it.
	golden.JSON(t, map[string]any{
		"namesAsk":    namesAsk{},
		"namesTold":   trust.NamesTold{},
		"recordsAsk":  []string{},
		"recordsTold": []trust.Record{},
		"filesAsk":    filesAsk{},
		"filesTold":   filesTold{},
		"edgesAsk":    "",
		"edgesTold":   edgesTold{},
		"tallyAsk":    service.TallyAsk{},
		"tallyTold":   service.LabelReport{},
		"nodesAsk":    struct{}{},
		"nodesTold":   map[string]bool{},
	}, "edgesTold.legacy")
}
