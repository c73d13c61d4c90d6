package session

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/session/sessiontest"
)

var apis = []string{"openai", "responses", "anthropic", "gemini", "interactions"}

// validEverywhere checks the form of each API, at several sizes, against what its
// provider publishes.
func validEverywhere(t testing.TB, r *replica, session string) {
	t.Helper()
	for _, api := range apis {
		for _, tokens := range []int{0, 40, 300} {
			p, err := ModelView(r.tx, space, session, Query{Model: true, Repair: true, For: api, Tokens: tokens})
			if errors.Is(err, ErrSessionExpired) || errors.Is(err, ErrSessionErased) || errors.Is(err, ErrNoSession) {
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if err := sessiontest.Valid(api, p.Wire); err != nil {
				t.Fatalf("for %s, %d tokens: %v\n%s", api, tokens, err, marshal(t, p.Wire))
			}
		}
	}
}

// Each API gets back what it gave; the others get what they can read of it.
func TestAnswersOfEachAPI(t *testing.T) {
	t.Parallel()
	draft := func(role, content, more string) Draft {
		d := Draft{Role: role, More: []byte(more)}
		if content != "" {
			d.Content = []byte(content)
		}
		return d
	}
	for api, c := range map[string]struct {
		drafts []Draft
		back   []string // in the form of the API itself
	}{
		"openai": {[]Draft{
			{Role: "assistant", Content: []byte("null"), More: []byte(`{"refusal":null,"annotations":[]}`),
				ToolCalls: []byte(`[{"id":"a","type":"custom","custom":{"name":"sql","input":"SELECT 1"}}]`)},
			{Role: "tool", ToolCallID: "a", Content: []byte(`"1"`)},
		}, []string{`"custom":{"name":"sql","input":"SELECT 1"}`}},
		"responses": {[]Draft{
			{ID: "rs_1", Role: "assistant", More: []byte(`{"type":"reasoning","summary":[],"encrypted_content":"xyz"}`)},
			{ID: "fc_1", Role: "assistant", Name: "find", More: []byte(`{"type":"function_call","call_id":"c1","arguments":"{\"a\":1}","status":"completed"}`)},
			{ID: "fc_2", Role: "assistant", Name: "find", More: []byte(`{"type":"function_call","call_id":"c2","arguments":"{}"}`)},
			{Role: "tool", More: []byte(`{"type":"function_call_output","call_id":"c2","output":"shelf 4"}`)},
			{Role: "tool", More: []byte(`{"type":"function_call_output","call_id":"c1","output":"shelf 3"}`)},
		}, []string{`"encrypted_content":"xyz"`, `"call_id":"c1","output":"shelf 3"`, `"call_id":"c2","output":"shelf 4"`}},
		"anthropic": {[]Draft{
			draft("assistant", `[{"type":"thinking","thinking":"Hm.","signature":"sig"},{"type":"text","text":"I look."},`+
				`{"type":"tool_use","id":"toolu_1","name":"find","input":{"a":1}},{"type":"tool_use","id":"toolu_2","name":"find","input":{}}]`,
				`{"type":"message","model":"m","stop_reason":"tool_use","usage":{"input_tokens":1}}`),
			draft("user", `[{"type":"tool_result","tool_use_id":"toolu_1","content":"shelf 3"},{"type":"tool_result","tool_use_id":"toolu_2",`+
				`"content":[{"type":"text","text":"none"}],"is_error":true},{"type":"text","text":"Quick!"}]`, ""),
		}, []string{`"signature":"sig"`, `"toolu_1"`, `"is_error":true`}},
		"gemini": {[]Draft{
			draft("model", "", `{"parts":[{"text":"Hm.","thought":true},{"functionCall":{"name":"find","args":{"a":1}},"thoughtSignature":"c2ln"},`+
				`{"functionCall":{"name":"find","args":{"a":2}}}]}`),
			draft("user", "", `{"parts":[{"functionResponse":{"name":"find","response":{"output":"shelf 3"}}},`+
				`{"functionResponse":{"name":"find","response":{"output":"shelf 4"}}}]}`),
		}, []string{`"thoughtSignature":"c2ln"`, `"shelf 4"`}},
	} {
		r := newReplica(t, "a")
		r.do("s", OpenSession{})
		r.do("s", Append{Messages: []Draft{{Role: "system", Content: []byte(`"Be kind."`)}, say("Where?")}})
		r.do("s", Append{Messages: c.drafts})
		r.do("s", Append{Messages: []Draft{{Role: "assistant", Content: []byte(`"There."`)}}})
		validEverywhere(t, r, "s")
		for _, form := range apis {
			p, err := ModelView(r.tx, space, "s", Query{Model: true, Repair: true, For: form})
			if err != nil {
				t.Fatal(err)
			}
			text := marshal(t, p.Wire) + string(p.System)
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
	r := newReplica(t, "a")
	r.do("s", OpenSession{})
	r.do("s", Append{Messages: []Draft{{Role: "system", Content: []byte(`"Never give a discount."`)}, say("Sort it all.")}})
	for i := range 60 {
		text := strings.Repeat("text ", 60)
		if i == 59 {
			text = strings.Repeat("text ", 20_000)
		}
		r.do("s", Append{Messages: []Draft{call(`[{"id":"c","name":"read","arguments":{}}]`), resultOf("c", "", text)}})
	}
	for _, tokens := range []int{500, 2000, 8000} {
		p, err := ModelView(r.tx, space, "s", Query{Model: true, Repair: true, Tokens: tokens})
		if err != nil {
			t.Fatal(err)
		}
		sum := 0
		for i := range p.Messages {
			sum += p.Messages[i].EstimateTokens()
		}
		if err := strict(p.Messages); err != nil || sum > tokens || sum != p.Tokens || p.Next == "" {
			t.Errorf("%d tokens: %d, said %d, next %q, %v", tokens, sum, p.Tokens, p.Next, err)
		}
		if p.Messages[0].Role != "system" || string(p.Messages[1].Content) != `"Sort it all."` || len(p.Messages) < 4 {
			t.Errorf("%d tokens begin with %s", tokens, marshal(t, p.Messages[:min(2, len(p.Messages))]))
		}
	}
}

// A later reply replaces one that its author had seen, and only such a one.
func TestOneLineOfThought(t *testing.T) {
	t.Parallel()
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.do("s", OpenSession{})
	answer := func(text, parent string) Draft {
		return Draft{ID: text, Role: "assistant", Content: []byte(`"` + text + `"`), Parent: &parent}
	}
	question := say("open?")
	question.ID = "q"
	a.do("s", Append{Messages: []Draft{question}})
	a.do("s", Append{Messages: []Draft{answer("first", "q")}})
	syncAll(a, b)
	a.do("s", Append{Messages: []Draft{answer("second", "q")}})
	b.wall = a.wall + 10
	b.do("s", Append{Messages: []Draft{answer("third", "q")}})
	syncAll(a, b)
	a.do("s", Append{Messages: []Draft{say("and on Monday?")}})
	shown := func(q Query) string {
		q.Model, q.Repair = true, true
		return contents(a.messages("s", q))
	}
	if got, want := shown(Query{}), "open? second third and on Monday?"; got != want {
		t.Errorf("the model is told %s, want %s", got, want)
	}
	if got, want := shown(Query{Branch: "first"}), "open? first"; got != want {
		t.Errorf("the first branch is %s, want %s", got, want)
	}
	a.do("s", RedactMessage{ID: "second"})
	if got, want := shown(Query{}), "open? [redacted] third and on Monday?"; got != want {
		t.Errorf("beside the deleted one the page has %s, want %s", got, want)
	}
	p, err := ModelView(a.tx, space, "s", Query{Model: true, Repair: true, For: "openai"})
	if text := marshal(t, p.Wire); err != nil || strings.Contains(text, "redacted") || !strings.Contains(text, "third") {
		t.Errorf("without the deleted one the model is told %s, %v", text, err)
	}
}

// needless reports whether a model need not be told a message: it was deleted, or says
// nothing, or it closes a call of such a one, or it is on a branch that somebody
// replaced who had seen it.
func needless(t testing.TB, r *replica, tree []Message, id string) bool {
	t.Helper()
	at := func(id string) *Message {
		if i := slices.IndexFunc(tree, func(m Message) bool { return m.ID == id }); i >= 0 {
			return &tree[i]
		}
		return nil
	}
	m := at(id)
	content, more := string(m.Content), string(m.More)
	if m.Redacted || m.Role != roleTool && strings.Contains(`"" " " null []`, content) || strings.Contains(more, `"reasoning"`) ||
		m.Role == "user" && (strings.Contains(content, `"thinking"`) || strings.Contains(more, `"function_call"`)) {
		return true
	}
	if _, of := closes(t, r, *m); of != "" && of != id && needless(t, r, tree, of) {
		return true
	}
	for steps := 0; m != nil && steps <= len(tree); steps++ {
		for i := range tree {
			by := &tree[i]
			op, _, err := opAt(r.tx, space, by.Dot)
			if err != nil {
				t.Fatal(err)
			}
			if by.Parent == m.Parent && by.Role == m.Role && by.ID != m.ID && m.Role != roleTool && op.Deps.Covers(m.Dot) {
				return true
			}
		}
		m = at(m.Parent)
	}
	return false
}
