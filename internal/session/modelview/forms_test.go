package modelview_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/modelview"
)

// Each API gets back what it gave; the others get what they can read of it.
func TestAnswersOfEachAPI(t *testing.T) {
	t.Parallel()
	draft := func(role, content, more string) session.Draft {
		d := session.Draft{Role: role, More: []byte(more)}
		if content != "" {
			d.Content = []byte(content)
		}
		return d
	}
	for api, c := range map[string]struct {
		drafts []session.Draft
		back   []string // in the form of the API itself
	}{
		"openai": {[]session.Draft{
			{Role: "assistant", Content: []byte("null"), More: []byte(`{"refusal":null,"annotations":[]}`),
				ToolCalls: []byte(`[{"id":"a","type":"custom","custom":{"name":"sql","input":"SELECT 1"}}]`)},
			{Role: "tool", ToolCallID: "a", Content: []byte(`"1"`)},
		}, []string{`"custom":{"name":"sql","input":"SELECT 1"}`}},
		"responses": {[]session.Draft{
			{ID: "rs_1", Role: "assistant", More: []byte(`{"type":"reasoning","summary":[],"encrypted_content":"xyz"}`)},
			{ID: "fc_1", Role: "assistant", Name: "find", More: []byte(`{"type":"function_call","call_id":"c1","arguments":"{\"a\":1}","status":"completed"}`)},
			{ID: "fc_2", Role: "assistant", Name: "find", More: []byte(`{"type":"function_call","call_id":"c2","arguments":"{}"}`)},
			{Role: "tool", More: []byte(`{"type":"function_call_output","call_id":"c2","output":"shelf 4"}`)},
			{Role: "tool", More: []byte(`{"type":"function_call_output","call_id":"c1","output":"shelf 3"}`)},
		}, []string{`"encrypted_content":"xyz"`, `"call_id":"c1","output":"shelf 3"`, `"call_id":"c2","output":"shelf 4"`}},
		"anthropic": {[]session.Draft{
			draft("assistant", `[{"type":"thinking","thinking":"Hm.","signature":"sig"},{"type":"text","text":"I look."},`+
				`{"type":"tool_use","id":"toolu_1","name":"find","input":{"a":1}},{"type":"tool_use","id":"toolu_2","name":"find","input":{}}]`,
				`{"type":"message","model":"m","stop_reason":"tool_use","usage":{"input_tokens":1}}`),
			draft("user", `[{"type":"tool_result","tool_use_id":"toolu_1","content":"shelf 3"},{"type":"tool_result","tool_use_id":"toolu_2",`+
				`"content":[{"type":"text","text":"none"}],"is_error":true},{"type":"text","text":"Quick!"}]`, ""),
		}, []string{`"signature":"sig"`, `"toolu_1"`, `"is_error":true`}},
		"gemini": {[]session.Draft{
			draft("model", "", `{"parts":[{"text":"Hm.","thought":true},{"functionCall":{"name":"find","args":{"a":1}},"thoughtSignature":"c2ln"},`+
				`{"functionCall":{"name":"find","args":{"a":2}}}]}`),
			draft("user", "", `{"parts":[{"functionResponse":{"name":"find","response":{"output":"shelf 3"}}},`+
				`{"functionResponse":{"name":"find","response":{"output":"shelf 4"}}}]}`),
		}, []string{`"thoughtSignature":"c2ln"`, `"shelf 4"`}},
	} {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: []byte(`"Be kind."`)}, enginetest.Say("Where?")}})
		r.Do("s", session.Append{Messages: c.drafts})
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "assistant", Content: []byte(`"There."`)}}})
		enginetest.ValidEverywhere(t, r, "s")
		for _, form := range enginetest.APIs {
			p, err := modelview.Page(r.Tx, enginetest.Space, "s", session.Query{Model: true, Repair: true, For: form})
			if err != nil {
				t.Fatal(err)
			}
			text := enginetest.Marshal(t, p.Wire) + string(p.System)
			want := []string{"Be kind.", "There."}
			if form == api {
				want = append(want, c.back...)
			}
			for _, w := range want {
				if !strings.Contains(strings.Join(strings.Fields(text), ""), strings.Join(strings.Fields(w), "")) {
					t.Errorf("%s for %s lacks %s:\n%s", api, form, w, text)
				}
			}
			if strings.Contains(text, "interrupted") || form != api && strings.Contains(text, "Hm.") {
				t.Errorf("%s for %s:\n%s", api, form, text)
			}
		}
	}
}

// Tokens hold whatever is long: the history, a turn, or a single text.
func TestTokensHold(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	r.Do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: []byte(`"Never give a discount."`)}, enginetest.Say("Sort it all.")}})
	for i := range 60 {
		text := strings.Repeat("text ", 60)
		if i == 59 {
			text = strings.Repeat("text ", 20_000)
		}
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Call(`[{"id":"c","name":"read","arguments":{}}]`), enginetest.ResultOf("c", "", text)}})
	}
	for _, tokens := range []int{500, 2000, 8000} {
		p, err := modelview.Page(r.Tx, enginetest.Space, "s", session.Query{Model: true, Repair: true, Tokens: tokens})
		if err != nil {
			t.Fatal(err)
		}
		sum := 0
		for i := range p.Messages {
			sum += p.Messages[i].EstimateTokens()
		}
		if err := enginetest.Strict(p.Messages); err != nil || sum > tokens || sum != p.Tokens || p.Next == "" {
			t.Errorf("%d tokens: %d, said %d, next %q, %v", tokens, sum, p.Tokens, p.Next, err)
		}
		if p.Messages[0].Role != "system" || string(p.Messages[1].Content) != `"Sort it all."` || len(p.Messages) < 4 {
			t.Errorf("%d tokens begin with %s", tokens, enginetest.Marshal(t, p.Messages[:min(2, len(p.Messages))]))
		}
	}
}

// A later reply replaces one that its author had seen, and only such a one.
func TestOneLineOfThought(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	answer := func(text, parent string) session.Draft {
		return session.Draft{ID: text, Role: "assistant", Content: []byte(`"` + text + `"`), Parent: &parent}
	}
	question := enginetest.Say("open?")
	question.ID = "q"
	a.Do("s", session.Append{Messages: []session.Draft{question}})
	a.Do("s", session.Append{Messages: []session.Draft{answer("first", "q")}})
	enginetest.SyncAll(a, b)
	a.Do("s", session.Append{Messages: []session.Draft{answer("second", "q")}})
	b.Wall = a.Wall + 10
	b.Do("s", session.Append{Messages: []session.Draft{answer("third", "q")}})
	enginetest.SyncAll(a, b)
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("and on Monday?")}})
	shown := func(q session.Query) string {
		q.Model, q.Repair = true, true
		return enginetest.Contents(a.Messages("s", q))
	}
	if got, want := shown(session.Query{}), "open? second third and on Monday?"; got != want {
		t.Errorf("the model is told %s, want %s", got, want)
	}
	if got, want := shown(session.Query{Branch: "first"}), "open? first"; got != want {
		t.Errorf("the first branch is %s, want %s", got, want)
	}
	a.Do("s", session.RedactMessage{ID: "second"})
	if got, want := shown(session.Query{}), "open? [redacted] third and on Monday?"; got != want {
		t.Errorf("beside the deleted one the page has %s, want %s", got, want)
	}
	p, err := modelview.Page(a.Tx, enginetest.Space, "s", session.Query{Model: true, Repair: true, For: "openai"})
	if text := enginetest.Marshal(t, p.Wire); err != nil || strings.Contains(text, "redacted") || !strings.Contains(text, "third") {
		t.Errorf("without the deleted one the model is told %s, %v", text, err)
	}
}
