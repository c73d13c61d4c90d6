package httpapi_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// What a model's API gave is stored as it is, and comes back with each member.
func TestAnswersAreKeptAsTheyCame(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for name, body := range map[string]string{
		"chat completions": `{"role":"assistant","content":"Hi.","refusal":null,"annotations":[],"reasoning_content":"A greeting.",` +
			`"tool_calls":null,"name":null}`,
		"Anthropic": `{"id":"msg_01","type":"message","role":"assistant","model":"m","content":[{"type":"text","text":"Hi."}],` +
			`"stop_reason":"end_turn","stop_sequence":null,"usage":{"input_tokens":1}}`,
		"item of Responses": `{"id":"fc_1","type":"function_call","call_id":"c","name":"f","arguments":"{}","status":"completed"}`,
		"unknown item":      `{"id":"ft_1","type":"future_item","context":"near to content","agent":"near to parent"}`,
		"unknown member":    `{"role":"assistant","content":"Hi.","context":"near to content"}`,
		"Gemini":            `{"role":"model","parts":[{"functionCall":{"name":"f","args":{}},"thoughtSignature":"c2ln"}]}`,
	} {
		w := f.must(t, "POST", at("s-1", "messages"), body)
		m := decode[session.Message](t, w)
		for member := range strings.SplitSeq(strings.Trim(body, "{}"), `,"`) {
			name, value, _ := strings.Cut(member, ":")
			if name = strings.Trim(name, `"`); value == "null" && name != "refusal" && name != "stop_sequence" || name == "input_tokens" {
				continue
			}
			if !strings.Contains(w.Body.String(), `"`+name+`":`) {
				t.Errorf("%s: %s is lost: %s", name, member, w.Body)
			}
		}
		if m.Role == "" || len(m.More) == 0 {
			t.Errorf("%s: read back as %+v", name, m)
		}
	}
}

// Text counts by its characters, however the client escaped them.
func TestEscapesDoNotCount(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	escaped := strings.Repeat(`\u0433\u0434\u0435`, 40_000) // 240,000 bytes of text, 720,000 of escapes
	f.must(t, "POST", at("s-1", "messages"), `{"role":"user","content":"`+escaped+`"}`)
}
