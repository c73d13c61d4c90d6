package excerpt

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

func TestCutTakesAMessageWithItsChanges(t *testing.T) {
	t.Parallel()
	early, late := time.Unix(100, 0), time.Unix(200, 0)
	whole := session.Copy{
		Messages: []session.CopiedMessage{
			{Message: session.Message{ID: "call", At: early}},
			{Message: session.Message{ID: "result", Parent: "call", At: late}, Record: session.MessageRecord{Call: "call:0"}},
		},
		Changes: []session.CopiedChange{
			{Edit: &session.CopiedEdit{Message: "call"}},
			{Op: "a.1", Tool: &session.ToolChange{Key: "call:0"}},
			{Tool: &session.ToolChange{Claim: "a.1"}},
			{Redact: "result"},
			{State: "ended"},
		},
	}
	if !(Range{From: late, Until: late}).Cut(&whole, false) || len(whole.Messages) != 1 || len(whole.Changes) != 2 {
		t.Fatalf("Cut leaves %+v, want the result, its redaction and the state", whole)
	}
	if m := whole.Messages[0]; m.Message.Parent != "" || m.Record.Call != "-" {
		t.Errorf("Cut leaves %+v, which names a message that is left out", m)
	}
	if (Range{Until: early}).Cut(&whole, false) {
		t.Error("Cut keeps a session without a message in the range")
	}
}
