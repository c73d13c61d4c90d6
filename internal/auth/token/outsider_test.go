package token_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/region"
)

func TestBarsSame(t *testing.T) {
	t.Parallel()
	eu := []string{"eu"}
	with := func(more ...region.Rule) *token.Outsider {
		rules := []region.Rule{{Pattern: "*", Regions: eu}, {Pattern: "p-*", Regions: eu, Pinned: true}}
		return &token.Outsider{Region: "us", Map: &region.Map{Rules: append(rules, more...)}}
	}
	for name, c := range map[string]struct {
		a, b *token.Outsider
		want bool
	}{
		"no pins":            {nil, nil, true},
		"the first pin":      {nil, with(), false},
		"another pin":        {with(), with(region.Rule{Pattern: "q", Regions: eu, Pinned: true}), false},
		"an exception":       {with(), with(region.Rule{Pattern: "p-open*", Regions: eu}), false},
		"a rule without pin": {with(), with(region.Rule{Pattern: "q", Regions: eu}), true},
		"a pin to us":        {with(), with(region.Rule{Pattern: "q", Regions: []string{"us"}, Pinned: true}), true},
	} {
		if c.a.BarsSame(c.b) != c.want || c.b.BarsSame(c.a) != c.want {
			t.Errorf("%s: want %t both ways", name, c.want)
		}
	}
}
