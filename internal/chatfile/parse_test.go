package chatfile

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Each form of others gives turns as chat completions have them.
func TestFormsOfOthers(t *testing.T) {
	t.Parallel()
	const greeting = `[{"role":"user","content":"Hello"},{"role":"assistant","content":"Hi."}]`
	called := `[{"role":"user","content":"Where?"},` +
		`{"role":"assistant","content":null,"tool_calls":[{"id":"c1","type":"function","function":{"name":"find","arguments":"{\"n\":1}"}}]},` +
		`{"role":"tool","tool_call_id":"c1","content":"shelf 3"}]`
	for name, c := range map[string]struct{ in, id, turns string }{
		"fine-tuning": {`{"messages":[{"role":"user","content":"Hello"},{"role":"assistant","content":"Hi.","refusal":null}]}`, "f-1", greeting},
		"batch":       {`{"custom_id":"r-7","method":"POST","body":{"model":"m","messages":` + greeting + `}}`, "r-7", greeting},
		"list":        {greeting, "f-1", greeting},
		"calls":       {`{"id":5,"messages":` + called + `}`, "5", called},
		"ShareGPT": {`{"id":"x1","system":"Be kind.","conversations":[{"from":"human","value":"Hello"},{"from":"gpt","value":"Hi."}]}`, "x1",
			`[{"role":"system","content":"Be kind."},` + greeting[1:]},
		"ShareGPT calls": {`{"conversations":[{"from":"human","value":"Where?"},{"from":"function_call","value":"{\"name\":\"find\",\"arguments\":{\"n\":1}}"},` +
			`{"from":"observation","value":"shelf 3"}]}`, "f-1",
			`[{"role":"user","content":"Where?"},{"role":"assistant","content":null,"tool_calls":[{"name":"find","arguments":{"n":1}}]},` +
				`{"role":"tool","name":"find","content":"shelf 3"}]`},
		"LangChain dicts": {`[{"type":"human","data":{"content":"Where?","additional_kwargs":{},"type":"human","id":null}},` +
			`{"type":"ai","data":{"content":"","tool_calls":[{"name":"find","args":{"n":1},"id":"c1","type":"tool_call"}]}},` +
			`{"type":"tool","data":{"content":"shelf 3","tool_call_id":"c1"}}]`, "f-1", strings.Replace(called, `"content":null`, `"content":""`, 1)},
		"LangChain dumps": {`{"messages":[{"lc":1,"type":"constructor","id":["langchain","schema","messages","HumanMessage"],"kwargs":{"content":"Hello"}},` +
			`{"lc":1,"type":"constructor","id":["langchain","schema","messages","AIMessage"],"kwargs":{"content":"Hi."}}]}`, "f-1", greeting},
		"Agents": {`{"session_id":"s-9","items":[{"role":"user","content":"Where?"},{"type":"function_call","call_id":"c1","name":"find","arguments":"{\"n\":1}","id":"fc_1"},` +
			`{"type":"function_call_output","call_id":"c1","output":"shelf 3"}]}`, "s-9", called},
		"Responses": {`[{"type":"message","role":"user","content":[{"type":"input_text","text":"Hello"}]},` +
			`{"id":"msg_1","type":"message","role":"assistant","status":"completed","content":[{"type":"output_text","text":"Hi.","annotations":[]}]}]`, "f-1", greeting},
	} {
		got, err := Parse(json.RawMessage(c.in), "f-1", nil)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var said []json.RawMessage
		for _, turn := range got.Turns {
			said = append(said, turn.Message)
		}
		b, err := rawjson.Marshal(said)
		if err != nil || string(b) != c.turns || got.ID != c.id {
			t.Errorf("%s: %s has %s, %v\nwant %s of %s", name, got.ID, b, err, c.turns, c.id)
		}
	}
}

// Of ChatGPT's export the tree comes in, with dates and names of its messages.
func TestChatGPTExport(t *testing.T) {
	t.Parallel()
	const export = `{"title":"Parcels","create_time":1714585031.5,"conversation_id":"c-1","current_node":"d","mapping":{
		"root":{"id":"root","message":null,"parent":null,"children":["s"]},
		"s":{"id":"s","message":{"id":"s","author":{"role":"system"},"content":{"content_type":"text","parts":[""]}},"parent":"root","children":["a"]},
		"a":{"id":"a","message":{"id":"a","author":{"role":"user"},"create_time":1714585032.25,"content":{"content_type":"text","parts":["Where?"]}},"parent":"s","children":["b","d"]},
		"b":{"id":"b","message":{"id":"b","author":{"role":"assistant"},"content":{"content_type":"text","parts":["Here."]}},"parent":"a","children":[]},
		"d":{"id":"d","message":{"id":"d","author":{"role":"assistant"},"content":{"content_type":"text","parts":["There."]}},"parent":"a","children":[]}}}`
	c, err := Parse(json.RawMessage(export), "f-1", nil)
	if err != nil {
		t.Fatal(err)
	}
	b, err := rawjson.Marshal(&c)
	const want = `{"id":"c-1","created_at":"2024-05-01T17:37:11.5Z","labels":{"title":"Parcels"},"turns":[` +
		`{"id":"a","parent":"","at":"2024-05-01T17:37:12.25Z","role":"user","content":"Where?"},` +
		`{"id":"b","parent":"a","at":"2024-05-01T17:37:12.25Z","role":"assistant","content":"Here."},` +
		`{"id":"d","parent":"a","at":"2024-05-01T17:37:12.25Z","role":"assistant","content":"There."}]}`
	if err != nil || string(b) != want {
		t.Errorf("got\n%s, %v\nwant\n%s", b, err, want)
	}
}

func TestFormsThatAreNone(t *testing.T) {
	t.Parallel()
	for _, in := range []string{`{}`, `{"id":"x"}`, `[]`, `[1]`, `7`, `{"body":{}}`, `{"messages":[{"text":"x"}]}`, `{"conversations":[{"value":"x"}]}`, `{"mapping":[]}`} {
		if c, err := Parse(json.RawMessage(in), "f-1", nil); err == nil {
			t.Errorf("%s gave %+v", in, c)
		}
	}
}

// Dates come in as programs print them; one without an offset would be guessed.
func TestDates(t *testing.T) {
	t.Parallel()
	for at, want := range map[string]string{
		"2026-05-01T19:37:11+02:00": "2026-05-01T17:37:11Z", "2026-05-01 17:37:11.25+00:00": "2026-05-01T17:37:11.25Z",
		"2026-05-01T17:37:11+0000": "2026-05-01T17:37:11Z", "2026-05-01 17:37:11Z": "2026-05-01T17:37:11Z",
		"2026-05-01 17:37:11": "", "01.05.2026": "", "": "",
	} {
		c, err := Parse(json.RawMessage(`{"id":"x","created_at":"`+at+`","turns":[{"role":"user","content":"x","at":"`+at+`"}]}`), "", nil)
		if want == "" {
			if err == nil {
				t.Errorf("%q is taken for %v", at, c.CreatedAt)
			}
			continue
		}
		if err != nil || c.CreatedAt.UTC().Format(time.RFC3339Nano) != want || !c.Turns[0].At.Equal(c.CreatedAt) {
			t.Errorf("%q gave %v, %v; want %s", at, c.CreatedAt, err, want)
		}
	}
}

// A file may have a tool's result before the message that it follows.
func TestTurnsComeBehindWhatTheyReplyTo(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ file, want string }{
		{`a<, b<a, c<b`, "a b c"},
		{`a<, c<b, b<a, d<b`, "a b c d"},
		{`a<, d<c, c<b, b<a`, "a b c d"},
		{`a<, c<d, d<c, b<a`, "a b d c"}, // a circle comes last
		{`a<, b<nobody`, "a b"},
	} {
		c := Conversation{ID: "s"}
		for one := range strings.SplitSeq(test.file, ", ") {
			id, parent, _ := strings.Cut(one, "<")
			c.Turns = append(c.Turns, Turn{ID: id, Parent: &parent, Message: []byte(`{"role":"user","content":""}`)})
		}
		var got []string
		for b, err := range c.Parts() {
			var p struct {
				Messages []struct{ Message struct{ ID string } }
			}
			if err := errors.Join(err, json.Unmarshal(b, &p)); err != nil {
				t.Fatal(err)
			}
			for _, m := range p.Messages {
				got = append(got, m.Message.ID)
			}
		}
		if list := strings.Join(got, " "); list != test.want {
			t.Errorf("%s: %s, want %s", test.file, list, test.want)
		}
	}
}
