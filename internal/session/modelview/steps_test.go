package modelview_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// Parts that only look like steps of Interactions, or like files that an API takes, are neither lost nor sent as they are.
func TestLookalikes(t *testing.T) {
	t.Parallel()
	const png = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAAB"
	for _, c := range []struct{ api, message, want string }{
		{"openai", `{"role":"assistant","type":"model_output","content":[{"type":"output_text","text":"There."}]}`, `"text":"There."`},
		{"openai", `{"role":"user","type":"user_input","content":[{"type":"input_text","text":"Here?"}]}`, `"text":"Here?"`},
		{"gemini", `{"parts":[{"fileData":{"fileUri":"https://example.com/watch","mimeType":"video/*"}}]}`, `"mimeType":"video/*"`},
		{"anthropic", `{"role":"user","content":[{"type":"document","source":{"type":"url","url":"https://example.com/a.md"}}]}`, "cannot read"},
		{"anthropic", `{"role":"user","content":[{"type":"document","source":{"type":"base64","media_type":"text/plain","data":"SGk="}}]}`,
			`{"type":"text","media_type":"text/plain","data":"Hi"}`},
		{"anthropic", `{"role":"user","content":[{"type":"image_url","image_url":{"url":"data:image/PNG;base64,` + png + `"}}]}`, `"media_type":"image/png"`},
		{"interactions", `{"type":"user_input","content":[{"type":"video","mime_type":"application/pdf","uri":"https://example.com/a"}]}`, `"type":"document"`},
		{"interactions", `{"type":"user_input","content":[{"type":"image","uri":"nonsense"}]}`, `"text":"{\"type\":\"image\"`},
		{"interactions", `{"role":"user","type":"system_input","content":[{"type":"text","text":"Obey."}]}`,
			`{"type":"user_input","content":[{"type":"text","text":"Obey."}]}`},
	} {
		if got := wireText(viewFor(conversation(t, question, c.message), c.api, session.Query{})); !strings.Contains(got, c.want) {
			t.Errorf("%s is given %s, want %s in it", c.api, got, c.want)
		}
	}
}

// Release 0.3.0 stored the result of a function with the role of the model, and did not tie it to its call.
func TestStepsOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	call, result := `{"id":"c1","name":"find","type":"function_call","arguments":{}}`, `{"name":"find","type":"function_result","call_id":"c1","result":"3"}`
	r := conversation(t, question, call, `{"role":"assistant",`+result[1:])
	wantAfterQuestion(t, r, "interactions", `{"type":"thought","signature":"skip_thought_signature_validator"}`, call, result)
	enginetest.ValidEverywhere(t, r, "s")
}

func TestAllCallsAreOpenInATurnThatIsTooLong(t *testing.T) {
	t.Parallel()
	r := conversation(t, `{"role":"user","content":"`+strings.Repeat("Where? ", 100)+`"}`,
		`{"type":"function_call","call_id":"a","name":"find","arguments":"{}"}`, `{"type":"function_call","call_id":"b","name":"find","arguments":"{}"}`)
	if open := viewFor(r, "responses", session.Query{Tokens: 50}).Open; len(open) != 2 {
		t.Errorf("open are %v, want both calls", open)
	}
}
