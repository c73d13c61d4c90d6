package redisapi

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// Each key shows a turn with tool calls in the form and the order of its framework, whoever wrote the turn.
// integrations/redis has the frameworks themselves judge these forms.
func TestListToolTurns(t *testing.T) {
	t.Parallel()
	items := []string{
		`{"role":"user","content":"Where?"}`, `{"role":"assistant","content":"Wait."}`,
		`{"arguments":"{\"n\":1}","call_id":"a","name":"find","type":"function_call"}`,
		`{"arguments":"{\"n\":2}","call_id":"b","name":"find","type":"function_call"}`,
		`{"call_id":"a","output":"here","type":"function_call_output"}`, `{"call_id":"b","output":"there","type":"function_call_output"}`,
	}
	messages := []string{
		`{"data":{"content":"Where?"},"type":"human"}`,
		`{"data":{"content":"Wait.","tool_calls":[{"args":{"n":1},"id":"a","name":"find","type":"tool_call"},` +
			`{"args":{"n":2},"id":"b","name":"find","type":"tool_call"}]},"type":"ai"}`,
		`{"data":{"content":"here","tool_call_id":"a"},"type":"tool"}`, `{"data":{"content":"there","tool_call_id":"b"},"type":"tool"}`,
	}
	n := newListNode(t)
	for _, item := range slices.Insert(slices.Clone(items), 1, `{"type":"reasoning","id":"rs_1","summary":[]}`) {
		n.do("rpush agents:session:sdk:messages " + item)
	}
	for _, message := range messages {
		n.do("lpush message_store:python "+message, "lpush js "+message)
	}
	n.write("http", session.OpenSession{})
	n.write("http", session.Append{Messages: []session.Draft{
		{Role: "user", Content: []byte(`"Where?"`)},
		{Role: "assistant", Content: []byte(`"Wait."`), ToolCalls: []byte(
			`[{"id":"a","function":{"name":"find","arguments":"{\"n\":1}"}},{"id":"b","function":{"name":"find","arguments":"{\"n\":2}"}}]`)},
		{Role: "tool", ToolCallID: "a", Content: []byte(`"here"`)}, {Role: "tool", ToolCallID: "b", Content: []byte(`"there"`)},
	}})
	slices.Reverse(messages)
	for key, want := range map[string][]string{
		"message_store:sdk": messages, "sdk": messages, "message_store:js": messages, "python": messages, "message_store:http": messages,
		"agents:session:python:messages": items, "agents:session:js:messages": items,
		"agents:session:http:messages": append([]string{`{"content":"Where?","role":"user"}`}, items[1:]...),
	} {
		if got := n.elements(key); !slices.Equal(got, want) {
			t.Errorf("%s:\n got %s\nwant %s", key, got, want)
		}
	}
	if got := n.do("rpop agents:session:js:messages 3").([]any)[2]; string(got.([]byte)) != items[3] || n.do("llen js") != 1 {
		t.Errorf("the message with two calls pops as %s, and %v messages stay", got, n.do("llen js"))
	}
}
