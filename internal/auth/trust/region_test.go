package trust_test

import (
	"crypto/rand"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
)

// TestPlacementComesBackFromAnEdge: a restored core takes a map from an edge, but only one that the root key has signed.
func TestPlacementComesBackFromAnEdge(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	signed := func(by trust.Signer, number int) trust.Record {
		m := region.Single("eu")
		m.Number = number
		r, err := trust.SignMap(rand.Reader, by, m)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	core, edge := acme.ledger(t, signed(acme.root, 1)), acme.ledger(t, signed(acme.root, 2))
	if exchange(t, edge, core); core.Map().Number != 2 || edge.Map().Number != 2 {
		t.Errorf("the core has map %d and the edge %d, want 2", core.Map().Number, edge.Map().Number)
	}
	if taken, err := core.Returned([]trust.Record{signed(acme.issuer, 3)}); len(taken) > 0 || err == nil {
		t.Errorf("a map that a core node has signed: took %d, %v", len(taken), err)
	}
}
