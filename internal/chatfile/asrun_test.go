package chatfile

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
)

func TestShowCallsAsRun(t *testing.T) {
	const proposed = `[{"function":{"arguments":"{\"mg\":4750}"},"id":"c"}]`
	const ran = `[{"function":{"arguments":"{\"mg\":125}"},"id":"c"}]`
	told := []session.Message{{ID: "refused", ToolCalls: []byte(proposed)}, {ID: "changed", ToolCalls: []byte(proposed)}}
	err := ShowCallsAsRun(told, []approvals.Approval{
		{Call: "c", Message: "refused", Outcome: &approvals.Outcome{State: "refused"}},
		{Call: "c", Message: "changed", Outcome: &approvals.Outcome{State: "ran", Arguments: []byte(`{"mg":125}`)}},
	})
	if err != nil || string(told[0].ToolCalls) != proposed || string(told[1].ToolCalls) != ran {
		t.Fatalf("got %s and %s, error %v", told[0].ToolCalls, told[1].ToolCalls, err)
	}
}
