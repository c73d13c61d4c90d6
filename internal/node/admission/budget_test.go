package admission

import (
	"math"
	"testing"

	"github.com/causeway-sync/causeway/internal/service/limits"
)

func TestBudgetFollowsTheMachine(t *testing.T) {
	t.Parallel()
	large := 1 << 30
	if math.MaxInt == math.MaxInt32 {
		large = limits.DefaultBudget
	}
	for _, c := range []struct {
		limit, machine uint64
		want           int
	}{{0, 0, limits.DefaultBudget}, {0, 512 << 20, limits.DefaultBudget}, {0, 2 << 30, limits.DefaultBudget},
		{0, 8 << 30, large}, {512 << 20, 8 << 30, 128 << 20}} {
		if got := budgetIn(c.limit, c.machine).Size(); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
