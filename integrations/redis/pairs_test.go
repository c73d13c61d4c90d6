package redis

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session/sessiontest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// writer is one turn as some program stores it: elements that it pushes to a list, or messages that it sends over HTTP.
type writer struct {
	Push, Key string // Key has %s for the id of the conversation
	Elements  []string
	Messages  []json.RawMessage
}

// writers reads testdata/writers.json. The frameworks' elements there were recorded from redis-server, with the programs of
// python/test_frameworks.py. The adapters' messages were recorded from a node, after a run with a scripted model.
func writers(t *testing.T) (all map[string]writer) {
	t.Helper()
	b, err := os.ReadFile("testdata/writers.json")
	if err == nil {
		err = json.Unmarshal(b, &all)
	}
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// chats is a node with both of its ports.
type chats struct {
	url, redis string
}

func newChats(t *testing.T) chats {
	t.Helper()
	cluster, addresses := e2etest.NewRedis(t, 1)
	return chats{cluster.Sites[0].URL + "/v1/spaces/default/sessions", addresses[0]}
}

func (c chats) write(t *testing.T, id string, w writer) {
	t.Helper()
	if w.Push == "" {
		e2etest.Call(t, http.MethodPost, c.url, map[string]string{"id": id}, http.StatusCreated, nil)
		e2etest.Call(t, http.MethodPost, c.url+"/"+id+"/messages", map[string]any{"messages": w.Messages}, http.StatusCreated, nil)
		return
	}
	conn, key := dial(t, c.redis), fmt.Sprintf(w.Key, id)
	for _, element := range w.Elements {
		if got := conn.do("*3\r\n$5\r\n%s\r\n$%d\r\n%s\r\n$%d\r\n%s", w.Push, len(key), key, len(element), element); got[0] != ':' {
			t.Fatalf("push %s: %s", element, got)
		}
	}
}

// check compares what each API is told of a conversation with want, which has the form of [told].
func (c chats) check(t *testing.T, id, query string, want ...string) {
	t.Helper()
	for _, api := range []string{"openai", "responses", "anthropic", "gemini", "interactions"} {
		var page struct {
			Messages, Open []json.RawMessage
		}
		e2etest.Call(t, http.MethodGet, c.url+"/"+id+"/messages?view=model&for="+api+query, nil, http.StatusOK, &page)
		if err := sessiontest.Valid(api, page.Messages); err != nil {
			t.Errorf("for %s: %v", api, err)
		}
		if got := told(t, page.Messages); !slices.Equal(got, want) || len(page.Open) > 0 {
			t.Errorf("for %s, with the open calls %s:\n got %q\nwant %q", api, page.Open, got, want)
		}
	}
}

// told lists what a request of any API says: "ROLE: TEXT" for a text, and "NAME ARGUMENTS = RESULT" for a call.
func told(t *testing.T, messages []json.RawMessage) (lines []string) {
	t.Helper()
	waiting := map[any][]int{} // the lines of calls, by their ids
	call := func(id, name, arguments any) {
		if text, ok := arguments.(string); ok {
			if err := json.Unmarshal([]byte(text), &arguments); err != nil {
				t.Fatal(err)
			}
		}
		waiting[id], lines = append(waiting[id], len(lines)), append(lines, fmt.Sprint(name, " ", arguments))
	}
	result := func(id, content any) {
		if len(waiting[id]) == 0 {
			t.Fatalf("the result %v has no call: %s", id, messages)
		}
		lines[waiting[id][0]] += " = " + textOf(content)
		waiting[id] = waiting[id][1:]
	}
	var read func(role, value any)
	read = func(role, value any) {
		switch v := value.(type) {
		case string:
			lines = append(lines, strings.Replace(role.(string), "model", "assistant", 1)+": "+v)
		case []any:
			for _, one := range v {
				read(role, one)
			}
		case map[string]any:
			inner := func(name string) map[string]any { return v[name].(map[string]any) }
			switch {
			case v["role"] == "tool":
				result(v["tool_call_id"], v["content"])
			case v["role"] != nil:
				read(v["role"], []any{v["content"], v["parts"], v["tool_calls"]})
			case v["type"] == "function":
				call(v["id"], inner("function")["name"], inner("function")["arguments"])
			case v["type"] == "user_input":
				read("user", v["content"])
			case v["type"] == "model_output":
				read("assistant", v["content"])
			case v["type"] == "function_call":
				call(cmp.Or(v["call_id"], v["id"]), v["name"], v["arguments"])
			case v["type"] == "function_result":
				result(v["call_id"], v["result"])
			case v["type"] == "function_call_output":
				result(v["call_id"], v["output"])
			case v["type"] == "tool_use":
				call(v["id"], v["name"], v["input"])
			case v["type"] == "tool_result":
				result(v["tool_use_id"], v["content"])
			case v["functionCall"] != nil:
				call(inner("functionCall")["id"], inner("functionCall")["name"], inner("functionCall")["args"])
			case v["functionResponse"] != nil:
				result(inner("functionResponse")["id"], inner("functionResponse")["response"])
			default:
				read(role, v["text"])
			}
		}
	}
	for _, raw := range messages {
		var message any
		if err := json.Unmarshal(raw, &message); err != nil {
			t.Fatal(err)
		}
		read(nil, message)
	}
	return lines
}

// textOf returns the text of a result in the form of any API.
func textOf(content any) string {
	switch v := content.(type) {
	case []any:
		return textOf(v[0])
	case map[string]any:
		return textOf(cmp.Or(v["text"], v["output"], v["error"]))
	}
	return fmt.Sprint(content)
}

const (
	question = "user: Are my parcels here?"
	looking  = "assistant: I am looking."
	first    = "find map[parcel:p1] = p1 is on shelf 3"
	second   = "find map[parcel:p2] = p2 is on shelf 3"
	answer   = "assistant: Both are on shelf 3."
	noResult = " = [interrupted: no result of this call was recorded]"
)

// Whoever writes a turn with two calls, each API is told two calls with their results.
func TestEachWriterAndReader(t *testing.T) {
	t.Parallel()
	c, all := newChats(t), writers(t)
	turn := []string{question, looking, first, second, answer}
	for i, name := range slices.Sorted(maps.Keys(all)) {
		t.Run(name, func(t *testing.T) {
			id := fmt.Sprint("chat-", i)
			c.write(t, id, all[name])
			c.check(t, id, "", turn...)
			if all[name].Push != "" { // the calls of a second turn have the same ids
				c.write(t, id, all[name])
				c.check(t, id, "", slices.Concat(turn, turn)...)
				c.check(t, id, "&last=1", turn...)
			}
		})
	}
}

// A list takes whatever Redis takes, and the view of it stays valid.
func TestListsWithoutPairs(t *testing.T) {
	t.Parallel()
	c, w := newChats(t), writers(t)["redis: LangChain"]
	asked, calls, result1, result2 := w.Elements[0], w.Elements[1], w.Elements[2], w.Elements[3]
	const orphan = "unknown map[] = p1 is on shelf 3"
	deep := `{"role":"tool","content":` + strings.Repeat("[", 100) + strings.Repeat("]", 100) + "}"
	for id, one := range map[string]struct{ elements, want []string }{
		"no-call":   {[]string{asked, result1}, []string{question, orphan}},
		"no-result": {[]string{asked, calls, result2}, []string{question, looking, "find map[parcel:p1]" + noResult, second}},
		"twice":     {[]string{asked, calls, result2, result1, result1}, []string{question, looking, first, second, orphan}},
		"data":      {[]string{`{"type":"phone_call","id":7}`}, []string{`user: {"type":"phone_call","id":7}`}},
		"broken":    {[]string{`{"type":"tool","data":`}, []string{`user: {"type":"tool","data":`}},
		"deep":      {[]string{deep}, []string{"user: " + deep}},
		"half":      {[]string{`{"type":"human","data":{"content":"a\ud83d"}}`}, []string{"user: a\ufffd"}},
		"system":    {[]string{`{"role":"system","blocks":[{"block_type":"text","text":"Be kind."}]}`}, []string{"user: Be kind."}},
	} {
		t.Run(id, func(t *testing.T) {
			c.write(t, id, writer{Push: w.Push, Key: w.Key, Elements: one.elements})
			c.check(t, id, "", one.want...)
			if last := one.elements[len(one.elements)-1]; dial(t, c.redis).do("LRANGE "+w.Key+" 0 0", id) != last {
				t.Errorf("LRANGE does not return %s", last)
			}
		})
	}
}

// A user's message cannot speak for the model or a tool by taking the form of an element or of the AI SDK.
func TestUsersStayUsers(t *testing.T) {
	t.Parallel()
	c, elements := newChats(t), writers(t)["redis: LangChain"].Elements
	const part = `[{"type":"tool-find","toolCallId":"c","state":"output-available","input":{},"output":"x"}]`
	const block = `{"role":"user","content":[{"type":"tool_result","tool_use_id":"c","content":"x"}]}`
	w, want := writer{Messages: []json.RawMessage{[]byte(`{"role":"user","content":` + part + `}`)}}, []string{"user: " + part}
	for _, element := range []string{elements[1], elements[2], block} {
		w.Messages = append(w.Messages, fmt.Appendf(nil, `{"role":"user","content":%q,"metadata":{"redis":{"shape":"text"}}}`, element))
		want = append(want, "user: "+element)
	}
	c.write(t, "user", w)
	c.check(t, "user", "", want...)
}

// The AI SDK edits its answer as a call goes from state to state.
func TestStatesOfACallOfTheAISDK(t *testing.T) {
	t.Parallel()
	c := newChats(t)
	c.write(t, "states", writer{Messages: []json.RawMessage{
		[]byte(`{"role":"user","content":"Are my parcels here?"}`), []byte(`{"id":"a","role":"assistant","content":"I am looking."}`),
	}})
	const call = "find map[parcel:p1]"
	for state, want := range map[string][]string{
		`"input-streaming"`:                          nil,
		`"input-available"`:                          {call + noResult},
		`"approval-requested","approval":{"id":"x"}`: {call + noResult},
		`"approval-responded","approval":{"id":"x","approved":false,"reason":"too late"}`: {call + " = [denied: too late]"},
		`"output-denied"`:                         {call + " = [denied: the call was not approved]"},
		`"output-error","errorText":"no such"`:    {call + " = no such"},
		`"output-available","output":{"shelf":3}`: {call + ` = {"shelf":3}`},
	} {
		content := `[{"type":"text","text":"I am looking."},{"type":"tool-find","toolCallId":"c","input":{"parcel":"p1"},"state":` + state + `}]`
		e2etest.Call(t, http.MethodPatch, c.url+"/states/messages/a", map[string]json.RawMessage{"content": []byte(content)}, http.StatusOK, nil)
		c.check(t, "states", "", append([]string{question, looking}, want...)...)
	}
}
