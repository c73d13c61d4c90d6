package responses

import (
	"errors"
	"reflect"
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
		last = chunks.Of(append([]byte("event: "+e.Type+"\ndata: "), encode(e.Fields)...))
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

// FuzzWordsOfChunk checks that the short way for plain words gives what decoding the chunk gives.
func FuzzWordsOfChunk(f *testing.F) {
	const usual = `{"id":"c","choices":[{"index":0,"delta":{"role":"assistant","content":"a\n\ud83d"},"finish_reason":null}],"usage":null}`
	if wordsOfChunk([]byte(usual)) == nil {
		f.Fatal("the usual chunk is decoded")
	}
	for _, other := range []string{`"id"`, `"Error"`, `"\u0065rror"`, `"usage"`, `"choices"`, `"finish_reason"`, `"refusal"`, `"reasoning"`} {
		for _, name := range []string{`"id"`, `"index"`, `"role"`} {
			f.Add(strings.Replace(usual, name, other, 1))
		}
	}
	f.Fuzz(func(t *testing.T, data string) {
		if wordsOfChunk([]byte(data)) == nil {
			return
		}
		short, long := FromChat("u", nil), FromChat("u", nil).(*chatStream)
		_, _, shortErr := short.Take([]byte(data))
		_, _, longErr := long.decode([]byte(data))
		if shortErr != nil || longErr != nil || !reflect.DeepEqual(short, long) {
			t.Errorf("got %+v, %v; want %+v, %v", short, shortErr, long, longErr)
		}
	})
}
