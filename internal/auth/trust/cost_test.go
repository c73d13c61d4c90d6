package trust_test

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// enrolled returns a ledger in which so many edges have joined.
func (f founded) enrolled(t testing.TB, edges int) *trust.Ledger {
	t.Helper()
	l := f.ledger(t)
	for i := range edges {
		who := till("acme")
		who.Name = fmt.Sprintf("till-%d", i)
		joined := trust.Joined{Node: f.chain(t, day, who)[0].Raw, Turn: 1}
		addAll(t, l, f.record(t, fmt.Sprintf("use.%d.0", i), joined))
	}
	return l
}

// TestCoresCostNoEdges guards what a core node looks up after each new record, so that enrolling a fleet stays linear.
func TestCoresCostNoEdges(t *testing.T) {
	acme := found(t, "acme")
	cost := func(edges int) float64 {
		l := acme.enrolled(t, edges)
		return testing.AllocsPerRun(5, func() {
			l.Cores()
			l.Addresses("main")
			l.RevokedTokens()
		})
	}
	if few, many := cost(1), cost(100); many > few {
		t.Errorf("looking up the core nodes takes %v allocations beside 100 edges, want %v as beside one", many, few)
	}
}
