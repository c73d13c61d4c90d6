package main

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
)

// A list of nodes must not pass for the confirmation of an act.
func TestAnswerMustHaveTheResult(t *testing.T) {
	t.Parallel()
	list := trust.AdminTold{Nodes: []trust.AdminNode{{Name: "till"}}}
	known := trust.AdminTold{Known: trust.Known{By: 1, Of: 1}}
	for name, test := range map[string]struct {
		ask            trust.AdminAsk
		without, whole trust.AdminTold
	}{
		"preview":  {trust.AdminAsk{Preview: &trust.AdminAsk{}}, list, trust.AdminTold{Effect: &trust.Effect{}}},
		"regions":  {trust.AdminAsk{Regions: true}, list, trust.AdminTold{Map: &region.Map{}}},
		"erase":    {trust.AdminAsk{Revoke: "till", Erase: true}, known, trust.AdminTold{Erase: true}},
		"device":   {trust.Revocation("till", "key"), list, known},
		"withdraw": {trust.Withdrawal("till", "shop"), list, known},
	} {
		if hasResult(test.ask, test.without) || !hasResult(test.ask, test.whole) {
			t.Errorf("%s: want only the answer with the result to count", name)
		}
	}
}
