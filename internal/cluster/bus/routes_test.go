package bus

import (
	"fmt"
	"slices"
	"testing"
)

// TestMoreRoutes: a core node that moves often is dialled where it is now; addresses of
// which nobody speaks any more make room.
func TestMoreRoutes(t *testing.T) {
	t.Parallel()
	configured, learned := []string{"core-1:7301"}, []string{"10.0.0.2:7301"}
	for i := range 3 * maxRoutes {
		now := fmt.Sprintf("10.0.1.%d:7301", i)
		learned = moreRoutes(configured, learned, []string{"core-1:7301", "10.0.0.2:7301", now})
		if !slices.Contains(learned, now) || !slices.Contains(learned, "10.0.0.2:7301") || len(learned) >= maxRoutes {
			t.Fatalf("after %d moves %v are dialled", i, learned)
		}
	}
}
