package responses

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
)

// answerOfChat reads an answer of Chat Completions that has these deltas.
func answerOfChat(t *testing.T, fields, usage string, deltas ...string) (Answer, error) {
	t.Helper()
	r, err := ToChat(members([]byte(fields)))
	if err != nil {
		t.Fatal(err)
	}
	s := r.Stream("u")
	for _, delta := range deltas {
		if _, _, err := s.Take(fmt.Appendf(nil, `{"choices":[{"delta":%s}]}`, delta)); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := s.Take(fmt.Appendf(nil, `{"choices":[{"delta":{},"finish_reason":"stop"}],"usage":%s}`, usage)); err != nil {
		t.Fatal(err)
	}
	_, a, err := s.End()
	return a, err
}

const twoTools = `"tools":[{"type":"function","name":"triage"},{"type":"function","name":"refund"}]`

func TestToolChoiceHoldsAtAServerThatIgnoresIt(t *testing.T) {
	t.Parallel()
	const words, named, broken = `{"content":"Hello."}`, `{"type":"function","name":"triage"}`, "a break"
	call := func(index int, name string) string {
		return fmt.Sprintf(`{"tool_calls":[{"index":%d,"id":"c%[1]d","function":{"name":%q,"arguments":"{}"}}]}`, index, name)
	}
	for _, c := range []struct {
		choice, want string
		deltas       []string
	}{
		{`"auto"`, "message refund", []string{words, call(0, "refund")}},
		{`"none"`, "message", []string{words, call(0, "refund")}},
		{`"none"`, broken, []string{call(0, "refund")}},
		{`"required"`, "refund", []string{call(0, "refund")}},
		{`"required"`, broken, []string{words}},
		{named, "triage", []string{call(0, "triage"), call(1, "refund")}},
		{named, "triage", []string{call(0, "triage"), call(1, "triage")}},
		{named, broken, []string{words, call(0, "refund")}},
		{`{"type":"allowed_tools","mode":"auto","tools":[` + named + `]}`, "message", []string{words, call(0, "refund")}},
	} {
		a, err := answerOfChat(t, `{"tool_choice":`+c.choice+`,`+twoTools+`}`, "null", c.deltas...)
		var got []string
		for _, item := range a.Output {
			got = append(got, strings.TrimPrefix(text(members(item)["type"]), "function_call")+text(members(item)["name"]))
		}
		if errors.Is(err, ErrChoiceIgnored) != (c.want == broken) || c.want != broken && (err != nil || strings.Join(got, " ") != c.want) {
			t.Errorf("%s with %s gives %q, %v; want %s", c.choice, c.deltas, got, err, c.want)
		}
	}
}

func TestNamedToolIsTheOnlyOneOfASiteServer(t *testing.T) {
	t.Parallel()
	r, err := ToChat(members([]byte(`{"tool_choice":{"type":"function","name":"triage"},` + twoTools + `}`)))
	if err != nil {
		t.Fatal(err)
	}
	body, err := r.Body("m", nil)
	if err != nil || strings.Contains(string(body), "refund") || !strings.Contains(string(body), `"tool_choice":"required"`) {
		t.Errorf("the server gets %s, %v", body, err)
	}
}

func TestThinkingIsCountedOnce(t *testing.T) {
	t.Parallel()
	for usage, want := range map[string]Usage{
		`{"prompt_tokens":20,"completion_tokens":424,"total_tokens":1016}`:                                                      {20, 996, 0, 572},
		`{"prompt_tokens":20,"completion_tokens":996,"total_tokens":1016,"completion_tokens_details":{"reasoning_tokens":572}}`: {20, 996, 0, 572},
		`{"prompt_tokens":20,"completion_tokens":996}`:                                                                          {20, 996, 0, 0},
	} {
		a, err := answerOfChat(t, `{}`, usage, `{"content":"Hello."}`)
		if err != nil || *UsageOf(a.Usage) != want {
			t.Errorf("%s is counted as %s, %v", usage, a.Usage, err)
		}
	}
}

func TestCacheMarkIsPassedOnOrNamed(t *testing.T) {
	t.Parallel()
	const mark = `"cache_control":{"type":"ephemeral"}`
	for _, c := range []struct {
		sent            string
		refused, passed bool
	}{{"Manual.", false, true}, {"Manual.", true, false}, {"Shortened.", false, false}} {
		f := members([]byte(`{"input":[{"role":"system","content":[{"type":"input_text","text":"Manual.",` + mark + `}]}]}`))
		TakeCacheMarks(f, true)
		r, err := TryChat(f)
		if err != nil || strings.Contains(string(f["input"]), "cache_control") {
			t.Fatalf("the input is %s, %v", f["input"], err)
		}
		history := []json.RawMessage{encode(object{"role": "system", "content": c.sent})}
		if c.refused {
			r.Simplify(&RefusedError{Message: "unknown member cache_control"}, history)
		}
		body, err := r.Body("m", history)
		if err != nil || strings.Contains(string(body), mark) != c.passed || (strings.Join(r.Ignored, " ") == "cache_control") == c.passed {
			t.Errorf("%+v: the server gets %s, and %q are ignored, %v", c, body, r.Ignored, err)
		}
	}
}
