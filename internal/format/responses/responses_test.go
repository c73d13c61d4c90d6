package responses

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func sameJSON(t *testing.T, got []byte, want string) {
	t.Helper()
	var g, w any
	if err := errors.Join(json.Unmarshal(got, &g), json.Unmarshal([]byte(want), &w)); err != nil || !reflect.DeepEqual(g, w) {
		t.Errorf("got %s\nwant %s (%v)", got, want, err)
	}
}

func TestRequests(t *testing.T) {
	t.Parallel()
	const chat = `"model":"m","stream":true,"stream_options":{"include_usage":true}`
	for _, c := range []struct {
		translate    func(Fields) (*Request, error)
		fields, want string
	}{
		{ToChat, `{"tools":[],"tool_choice":"auto","parallel_tool_calls":true,"include":[],"user":"ann"}`, `{` + chat + `,"messages":[{"role":"user","content":"H"}]}`},
		{ToChat, `{"instructions":"Be brief","temperature":0,"max_output_tokens":9,"reasoning":{"effort":"low","summary":null},
			"tools":[{"type":"function","name":"f","parameters":{},"strict":null}],"tool_choice":{"type":"function","name":"f"},
			"text":{"format":{"type":"json_schema","name":"s","schema":{}}}}`,
			`{` + chat + `,"messages":[{"role":"system","content":"Be brief"},{"role":"user","content":"H"}],"temperature":0,"max_tokens":9,"reasoning_effort":"low",
			"tools":[{"type":"function","function":{"name":"f","parameters":{}}}],"tool_choice":"required","parallel_tool_calls":false,
			"response_format":{"type":"json_schema","json_schema":{"name":"s","schema":{}}}}`},
		{PassOn, `{"store":true,"conversation":"c","metadata":{},"include":["x"],"max_tool_calls":1}`,
			`{"model":"m","stream":true,"store":false,"input":[{"role":"user","content":"H"}],"include":["x","reasoning.encrypted_content"],"max_tool_calls":1}`},
	} {
		r, err := c.translate(members([]byte(c.fields)))
		if err != nil {
			t.Fatal(err)
		}
		body, err := r.Body("m", []json.RawMessage{encode(object{"role": "user", "content": "H"})})
		if err != nil {
			t.Fatal(err)
		}
		sameJSON(t, body, c.want)
	}
}

func TestChatNamesWhatItCannotHonour(t *testing.T) {
	t.Parallel()
	for field, fields := range map[string]string{
		"tools[0].type": `{"tools":[{"type":"web_search"}]}`,
		"tools[0].name": `{"tools":[{"type":"function"}]}`,
		"tool_choice":   `{"tool_choice":"required"}`,
		"text.format":   `{"text":{"format":{"type":"grammar"}}}`,
	} {
		_, err := ToChat(members([]byte(fields)))
		if e, ok := errors.AsType[*FieldError](err); !ok || e.Field != field {
			t.Errorf("%s: got %v, want an error about %s", fields, err, field)
		}
	}
}

// play reads a stream that has the data of one event in each line, and returns INDEX:TYPE of the resulting events.
func play(s Stream, lines string) (string, Answer, error) {
	var all []Event
	for line := range strings.SplitSeq(lines, "\n") {
		events, _, err := s.Take([]byte(line))
		if err != nil {
			return "", Answer{}, err
		}
		all = append(all, events...)
	}
	events, a, err := s.End()
	var kinds []string
	for _, e := range append(all, events...) {
		kinds = append(kinds, fmt.Sprintf("%s:%s", e.Fields["output_index"], strings.TrimPrefix(e.Type, "response.")))
	}
	return strings.Join(kinds, " "), a, err
}

const chatWithCalls = `{"choices":[{"delta":{"role":"assistant","content":null}}]}
{"choices":[{"delta":{"content":"Wait"}}]}
{"choices":[{"delta":{"tool_calls":[{"index":0,"id":"a","function":{"name":"f","arguments":"{\"x\""}},{"index":1,"function":{"name":"g"}}]}}]}
{"choices":[{"delta":{"tool_calls":[{"index":0,"function":{"arguments":":1}"}}]}}]}
{"choices":[{"delta":{"tool_calls":[{"index":0,"id":"c","function":{"name":"h","arguments":"{}"}}]},"finish_reason":"tool_calls"}]}
{"choices":[],"usage":{"prompt_tokens":5,"completion_tokens":2,"prompt_tokens_details":{"cached_tokens":4}}}
[DONE]`

func TestChatStream(t *testing.T) {
	t.Parallel()
	kinds, a, err := play(FromChat("u", nil), chatWithCalls)
	const begin = "0:output_item.added 0:content_part.added 0:output_text.delta 0:output_text.done 0:content_part.done 0:output_item.done " +
		"1:output_item.added 1:function_call_arguments.delta 2:output_item.added 1:function_call_arguments.delta 3:output_item.added"
	if err != nil || !strings.HasPrefix(kinds, begin) || strings.Count(kinds, "output_item.done") != 4 {
		t.Fatalf("%s, %v", kinds, err)
	}
	sameJSON(t, encode(a.Output), `[
		{"type":"message","id":"msg_u0","status":"completed","role":"assistant","content":[{"type":"output_text","text":"Wait","annotations":[],"logprobs":[]}]},
		{"type":"function_call","id":"fc_u1","status":"completed","call_id":"a","name":"f","arguments":"{\"x\":1}"},
		{"type":"function_call","id":"fc_u2","status":"completed","call_id":"call_u2","name":"g","arguments":"{}"},
		{"type":"function_call","id":"fc_u3","status":"completed","call_id":"c","name":"h","arguments":"{}"}]`)
	sameJSON(t, a.Usage, `{"input_tokens":5,"output_tokens":2,"total_tokens":7,
		"input_tokens_details":{"cached_tokens":4,"cache_write_tokens":0},"output_tokens_details":{"reasoning_tokens":0}}`)
}

const responsesWithoutIndexes = `{"type":"response.created","response":{}}
{"type":"response.output_item.added","item":{"id":"r"}}
{"type":"response.output_item.done","item":{"id":"r","encrypted_content":"e"}}
{"type":"response.output_item.added","item":{"id":"m"}}
{"type":"response.output_text.delta","item_id":"m","delta":"Hi"}
{"type":"response.incomplete","response":{"output":[{"id":"r"},{"id":"m","status":"incomplete"}]}}`

func TestResponsesStream(t *testing.T) {
	t.Parallel()
	kinds, a, err := play(FromResponses(), responsesWithoutIndexes)
	const want = "0:output_item.added 0:output_item.done 1:output_item.added 1:output_text.delta 1:output_item.done"
	if err != nil || kinds != want || a.Status != "incomplete" {
		t.Fatalf("%s, %s, %v", kinds, a.Status, err)
	}
	sameJSON(t, encode(a.Output), `[{"id":"r","encrypted_content":"e"},{"id":"m","status":"incomplete"}]`)
}

func TestBrokenStreams(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		stream Stream
		lines  string
		want   error
	}{
		{FromChat("", nil), `{"choices":[{"delta":{"content":"Half"}}]}` + "\n[DONE]", ErrCutShort},
		{FromChat("", nil), `{"choices":[`, ErrMalformed},
		{FromChat("", nil), `{"error":{"code":500}}`, ErrFailed},
		{FromChat("", nil), strings.Repeat(`{"choices":[{"delta":{"content":"a","refusal":"b"}}]}`+"\n", MaxItems), ErrTooMany},
		{FromResponses(), `{"type":"response.created"}`, ErrCutShort},
		{FromResponses(), `{"type":"response.output_text.delta","output_index":7}`, ErrMalformed},
		{FromResponses(), `{"type":"response.failed","response":{"error":{"code":"server_error"}}}`, ErrFailed},
		{FromResponses(), `{"type":"error","error":{"code":"context_length_exceeded","message":"m"}}`,
			&RefusedError{Status: 400, Code: "context_length_exceeded", Message: "m"}},
	} {
		if _, _, err := play(c.stream, c.lines); !reflect.DeepEqual(err, c.want) {
			t.Errorf("%.80s: got %v, want %v", c.lines, err, c.want)
		}
	}
}

// FuzzStreams checks that an accepted stream gives only objects as items, and has finished each with an event.
func FuzzStreams(f *testing.F) {
	f.Add(chatWithCalls)
	f.Add(chatWithParts)
	f.Add(responsesWithoutIndexes)
	f.Fuzz(func(t *testing.T, lines string) {
		for _, s := range []Stream{FromChat("u", nil), FromResponses()} {
			kinds, a, err := play(s, lines)
			for i, item := range a.Output {
				if err != nil || members(item) == nil || !strings.Contains(kinds, fmt.Sprintf("%d:output_item.done", i)) {
					t.Errorf("item %d is %s after %s, %v", i, item, kinds, err)
				}
			}
		}
	})
}
