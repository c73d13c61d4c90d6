package responses

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// translators has the translation for each API, by whether it is Chat Completions.
var translators = map[bool]func(Fields) (*Request, error){true: ToChat, false: PassOn}

// streamOf returns a server's events for a message with the given deltas. The answer ends at the output limit.
func streamOf(chat bool, deltas ...string) (lines []string) {
	if chat {
		for _, delta := range deltas {
			lines = append(lines, fmt.Sprintf(`{"choices":[{"delta":{"content":%q}}]}`, delta))
		}
		return append(lines, `{"choices":[{"delta":{},"finish_reason":"length"}],"usage":{"completion_tokens":7}}`, "[DONE]")
	}
	add := func(kind, more string) {
		lines = append(lines, fmt.Sprintf(`{"type":"response.%s","output_index":0,"item_id":"m",%s}`, kind, more))
	}
	whole := fmt.Sprintf(`"text":%q`, strings.Join(deltas, ""))
	add("output_item.added", `"item":{"type":"message","id":"m","content":[]}`)
	add("content_part.added", `"part":{"type":"output_text","text":""}`)
	for _, delta := range deltas {
		add("output_text.delta", fmt.Sprintf(`"delta":%q`, delta))
	}
	add("output_text.done", whole)
	add("content_part.done", `"part":{"type":"output_text",`+whole+`}`)
	add("output_item.done", `"item":{"type":"message","id":"m","content":[{"type":"output_text",`+whole+`}]}`)
	return append(lines, `{"type":"response.incomplete","response":{"usage":{"output_tokens":7}}}`)
}

// readCut reads a stream for a request, as far as the node would. It returns the joined deltas of text, and all events as JSON.
func readCut(t *testing.T, chat bool, fields string, lines []string) (deltas, all string, a Answer) {
	t.Helper()
	r, err := translators[chat](members([]byte(fields)))
	if err != nil || len(r.Ignored) > 0 {
		t.Fatalf("%s: %v, %+v", fields, err, r)
	}
	s := r.Stream("u")
	var events []Event
	for _, line := range lines {
		more, last, err := s.Take([]byte(line))
		if err != nil {
			t.Fatal(err)
		}
		events = append(events, more...)
		if last {
			break
		}
	}
	more, a, err := s.End()
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range append(events, more...) {
		all += e.Type + string(encode(e.Fields))
		if e.Type == TextDelta {
			deltas += text(e.Fields["delta"])
		}
	}
	if strings.Count(all, "output_item.done") != len(a.Output) || strings.Count(all, "output_item.added") != len(a.Output) {
		t.Errorf("the events %s do not fit the output %s", all, a.Output)
	}
	return deltas, all, a
}

func TestStopHoldsWhereverChunksEnd(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ fields, said, want, status string }{
		{`{"stop":["\nSeen:"]}`, "Act\nSee\nSeen: 12!", "Act\nSee", "completed"},
		{`{"stop":"aab"}`, "xaaab!", "xa", "completed"},
		{`{"stop":["abcd","bc",""]}`, "abcd!", "a", "completed"},
		{`{"stop":["c","abc"]}`, "xabc!", "x", "completed"},
		{`{"stop":"。終"}`, "あ。い。終!", "あ。い", "completed"},
		{`{"stop":"END"}`, "END!", "", "completed"},
		{`{"stop":"END","include_stop_str_in_output":true}`, "aEND!", "aEND", "completed"},
		{`{"stop":"END"}`, "EN aEN", "EN aEN", "incomplete"},
	} {
		said := []rune(c.said)
		for chat := range translators {
			for i := range said {
				for j := i; j <= len(said); j++ {
					deltas, all, a := readCut(t, chat, c.fields, streamOf(chat, string(said[:i]), string(said[i:j]), string(said[j:])))
					if deltas != c.want || Text(a.Output) != c.want || strings.Contains(all, "!") || a.Status != c.status || UsageOf(a.Usage) == nil {
						t.Fatalf("%s, chat %t, chunks end at %d and %d: got %q, %s, %s, want %q, %s; events: %s",
							c.fields, chat, i, j, deltas, a.Output, a.Status, c.want, c.status, all)
					}
				}
			}
		}
	}
}

func TestNothingBehindAStopCounts(t *testing.T) {
	t.Parallel()
	const call = `{"choices":[{"delta":{"tool_calls":[{"id":"a","function":{"name":"f"}}]}}]}`
	begin := streamOf(true, "aEND")[:1]
	endless := streamOf(true, strings.Split(strings.Repeat("!", 2*maxEventsAfterStop), "")...)
	for name, rest := range map[string][]string{"a call": {call}, "an error": {`{"error":{"code":500}}`}, "endless text": endless} {
		_, _, a := readCut(t, true, `{"stop":"END"}`, append(begin[:1:1], rest...))
		if len(a.Output) != 1 || Text(a.Output) != "a" || a.Status != "completed" || a.Usage != nil {
			t.Errorf("%s: got %s, %s, with usage %s", name, a.Output, a.Status, a.Usage)
		}
	}
	_, _, a := readCut(t, true, `{"stop":"END"}`, []string{call, begin[0], `{"choices":[{"finish_reason":"tool_calls"}]}`})
	if len(a.Output) != 2 || Text(a.Output) != "a" || a.FinishReason() != "tool_calls" {
		t.Errorf("a call before the stop: got %s", a.Output)
	}
}

func TestStopHoldsWithoutDeltas(t *testing.T) {
	t.Parallel()
	_, all, a := readCut(t, false, `{"stop":"END"}`, []string{`{"type":"response.completed","response":{"output":[
		{"type":"message","content":[{"text":"a"},{"text":"bEND!"},{"text":"!"}]},{"type":"function_call","name":"!"}]}}`})
	if Text(a.Output) != "ab" || strings.Contains(all, "!") {
		t.Errorf("got %s after %s", a.Output, all)
	}
}

func TestAnswerEndsBeforeItsSecondCall(t *testing.T) {
	t.Parallel()
	const inResponses = `{"type":"response.completed","response":{"output":[{"type":"reasoning"},
		{"type":"function_call","arguments":"{\"x\":1}"},{"type":"custom_tool_call"},{"type":"function_call"}]}}`
	for chat, lines := range map[bool][]string{true: strings.Split(chatWithCalls, "\n"), false: {inResponses}} {
		for fields, want := range map[string]int{`{"parallel_tool_calls":false}`: 2, `{"parallel_tool_calls":true}`: 4, `{"stop":"x"}`: 4} {
			_, _, a := readCut(t, chat, fields, lines)
			if len(a.Output) != want || text(members(a.Output[1])["arguments"]) != `{"x":1}` || a.Status != "completed" {
				t.Errorf("%s, chat %t: got %s, want %d items", fields, chat, a.Output, want)
			}
		}
	}
}

func TestCheckStop(t *testing.T) {
	t.Parallel()
	for stop, want := range map[string]bool{``: true, `"x"`: true, `[]`: true, `["x",null,""]`: true, `[1]`: false,
		`"` + strings.Repeat("x", maxStopBytes+1) + `"`: false, `[` + strings.Repeat(`"x",`, maxStops) + `"x"]`: false} {
		_, ok := CheckStop(json.RawMessage(stop))
		if ok != want {
			t.Errorf("CheckStop(%.40s) = %t, want %t", stop, ok, want)
		}
	}
}
