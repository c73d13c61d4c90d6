package node

import (
	"log/slog"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
)

// The mode origins_near_limit comes before a space is too wide for its checkpoints, and ends when no space is.
func TestWideSpaceIsTold(t *testing.T) {
	t.Parallel()
	n := Node{modes: service.NewDegradedModes(time.Now, slog.New(slog.DiscardHandler))}
	for _, c := range []struct {
		origins int
		told    bool
	}{{449_999, false}, {450_000, true}, {1000, false}} {
		n.noteWidest("shop", c.origins)
		modes := n.modes.All()
		if told := len(modes) == 1 && modes[0].Name == "origins_near_limit"; told != c.told {
			t.Errorf("%d origins: the modes are %v", c.origins, modes)
		}
	}
}
