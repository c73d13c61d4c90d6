package e2etest

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session/sessiontest"
)

// Tool is what a node says of a tool call.
type Tool struct {
	Key, Status, Fallback string
	Degraded              bool
	Claim                 struct{ ID, By, Decided string }
	Result                json.RawMessage
	Others                []struct{ ID, By string }
}

// ToolURL gives where a tool call is claimed or completed.
func ToolURL(node, session, call, verb string) string {
	return node + Sessions + "/" + session + "/tools/" + call + "/" + verb
}

// OpenCalls puts a message with calls c0 … into a session.
func OpenCalls(t testing.TB, node, session string, n int) {
	t.Helper()
	var calls []map[string]any
	for i := range n {
		calls = append(calls, map[string]any{"id": fmt.Sprintf("c%d", i), "name": "pay", "arguments": map[string]any{"n": i}})
	}
	Call(t, "POST", node+Sessions, map[string]any{"id": session}, 201, nil)
	Call(t, "POST", node+Sessions+"/"+session+"/messages", map[string]any{"messages": []map[string]any{
		{"role": "user", "content": "pay"}, {"role": "assistant", "content": "", "tool_calls": calls}}}, 201, nil)
}

// StrictEverywhere reads a session as a model would at all nodes.
func StrictEverywhere(t testing.TB, session string, urls ...string) {
	t.Helper()
	for _, u := range urls {
		var page struct {
			Messages json.RawMessage
			Tokens   int
		}
		Call(t, "GET", u+Sessions+"/"+session+"/messages?view=model&last=1000", nil, 200, &page)
		if err := sessiontest.Strict(page.Messages); err != nil || page.Tokens == 0 {
			t.Errorf("session %s at %s: %v\n%s", session, u, err, page.Messages)
		}
	}
}
