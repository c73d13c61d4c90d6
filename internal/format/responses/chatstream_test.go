package responses

import (
	"errors"
	"strings"
	"testing"
)

const chatWithParts = `{"choices":[{"delta":{"content":[{"type":"thinking","thinking":[{"type":"text","text":"Hm."}]}]}}]}
{"choices":[{"delta":{"content":[{"type":"text","text":"At "}]},"logprobs":{"content":[{"token":"At "}]}}]}
{"choices":[{"delta":{},"logprobs":{"content":[{"token":"s"}]}}]}
{"choices":[{"delta":{},"logprobs":{"content":[ ]}}]}
{"choices":[{"delta":{"content":"six."},"logprobs":{"content":[{"token":"ix."}]},"finish_reason":"stop"}]}`

func TestPartsAndLogprobsReachAChatClient(t *testing.T) {
	t.Parallel()
	_, a, err := play(FromChat("u", nil), chatWithParts)
	if err != nil || Text(a.Output) != "At six." {
		t.Fatalf("got %s, %v", a.Output, err)
	}
	logprobs := func(completion []byte) []byte {
		return members(members(elements(members(completion)["choices"])[0])["logprobs"])["content"]
	}
	sameJSON(t, logprobs(Completion(encode(object{"output": a.Output}))), `[{"token":"At "},{"token":"s"},{"token":"ix."}]`)

	events, _, err := FromChat("u", nil).Take([]byte(strings.Split(chatWithParts, "\n")[1]))
	if err != nil {
		t.Fatal(err)
	}
	var chunks Chunks
	var last []byte
	for _, e := range append([]Event{event("created", 0, nil)}, events...) {
		e.Fields["type"] = encode(e.Type)
		last = chunks.Of(append([]byte("\ndata: "), encode(e.Fields)...))
	}
	sameJSON(t, logprobs(last[len("data: "):]), `[{"token":"At "}]`)
}

func TestEventWithTooManyValuesIsNotDecoded(t *testing.T) {
	t.Parallel()
	many := "[" + strings.Repeat("{},", 2*maxEventValues) + "{}]"
	for _, c := range []struct {
		stream Stream
		event  string
		want   error
	}{
		{FromChat("", nil), `{"choices":MANY}`, ErrTooMany},
		{FromChat("", nil), `{"choices":[{"delta":{"tool_calls":MANY}}]}`, ErrTooMany},
		{FromChat("", nil), `{"choices":[{"delta":{"content":"\"MANY"}}]}`, nil},
		{FromResponses(), `{"type":"response.completed","response":{"output":MANY}}`, ErrTooMany},
	} {
		if _, _, err := c.stream.Take([]byte(strings.Replace(c.event, "MANY", many, 1))); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", c.event, err, c.want)
		}
	}
}
