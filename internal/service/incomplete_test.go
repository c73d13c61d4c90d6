package service

import (
	"context"
	"fmt"
	"testing"
)

// incompleteNode has many incomplete sessions in the space depot, and behind them one in the space shop.
type incompleteNode struct{ Service }

func (incompleteNode) Status(context.Context) (Status, error) {
	var list []IncompleteSession
	for i := range MaxIncomplete {
		list = append(list, IncompleteSession{Space: "depot", ID: fmt.Sprint(i)})
	}
	list = append(list, IncompleteSession{Space: "shop", ID: "ann"})
	return Status{Incomplete: Incomplete{Sessions: len(list), List: list}}, nil
}

func TestStatusNamesOnlyReadableSessions(t *testing.T) {
	t.Parallel()
	for scope, want := range map[string]int{"status": 0, "status read:shop": 1, "status read:shop/bob": 0, "status read:*": MaxIncomplete} {
		st, err := NewGuard(incompleteNode{}).Status(WithClient(t.Context(), claims(t, scope)))
		if got := st.Incomplete; err != nil || len(got.List) != want || got.Sessions != MaxIncomplete+1 {
			t.Errorf("%s: %d of %d sessions are named, %v; want %d of all", scope, len(got.List), got.Sessions, err, want)
		}
	}
}
