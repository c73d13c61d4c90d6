package openaiapi_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/openaiapi"
	"github.com/causeway-sync/causeway/internal/run/process"
)

func TestForksStayApart(t *testing.T) {
	f := newFixture(t)
	behind := func(id string) object { return object{"previous_response_id": id, "model": "responses"} }
	root := f.ask("root", nil).id()
	left := f.ask("left", behind(root)).id()
	f.ask("right", behind(root)).is(200, `said: "root", "right".`)
	last := f.ask("on", behind(left)).is(200, `said: "root", "left", "on".`)
	f.get("/responses/"+last.id()+"/input_items").is(200, `"on"`, `!"left"`)
	if got := f.get("/responses/" + last.id()).Body.String(); got != last.Body.String() {
		t.Errorf("got %s, want %s", got, last.Body)
	}
	for len(f.asked) > 0 {
		if got := <-f.asked; strings.Contains(got, "_cw") {
			t.Errorf("the model's server got an id that it does not know: %s", got)
		}
	}
}

func TestStreamResumes(t *testing.T) {
	f := newFixture(t)
	whole := f.ask("one", object{"stream": true})
	path := "/responses/" + whole.id() + "?stream=true&starting_after=4"
	if got, want := f.get(path).Body.String(), strings.SplitN(whole.Body.String(), "\n\n", 6)[5]; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	f.start()
	f.get(path).is(200, "response.completed", `"sequence_number":5`, "scripted answer")
	f.get("/responses/"+whole.id()+"?stream=true").is(200, `"delta":"This is a scripted`)
}

func TestBackgroundResponses(t *testing.T) {
	f := newFixture(t)
	in := object{"conversation": f.conversation(), "background": true}
	f.get("/responses/"+f.ask("one", in).id()+"?stream=true").is(200, "response.completed", `said: "one".`)
	f.pause()
	cancelled, interrupted := f.ask("two", in).is(200, "in_progress").id(), f.ask("three", in).id()
	f.ask("four", object{"previous_response_id": cancelled}).is(400, `"param":"previous_response_id"`)
	f.do("POST", "/responses/"+cancelled+"/cancel", nil).is(200, `"status":"cancelled"`)
	f.start()
	f.get("/responses/"+cancelled).is(200, `"status":"cancelled"`)
	f.get("/responses/"+interrupted).is(200, `"status":"failed"`)
}

func TestHistoryIsShortenedOnlyOnRequest(t *testing.T) {
	f := newFixture(t)
	first := f.ask(strings.Repeat("long ", 300), nil).id()
	f.ask("two", object{"previous_response_id": first}).is(200, "Messages: 3.")
	f.ask("two", object{"previous_response_id": first, "truncation": "auto"}).is(200, "Messages: 1.")
}

const pixel = "data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="

func TestUnsavedInputIsShownAsStoredInput(t *testing.T) {
	f := newFixture(t)
	input := []object{
		{"role": "developer", "content": "Be brief."},
		{"role": "user", "content": []object{{"type": "input_image", "image_url": pixel}}},
		{"type": "reasoning", "id": "rs_1", "summary": []any{}, "encrypted_content": "x"},
		{"type": "function_call", "id": "fc_1", "call_id": "a", "name": "look", "arguments": "{}"},
		{"type": "function_call", "id": "fc_2", "call_id": "b", "name": "look", "arguments": "{}"},
		{"type": "function_call_output", "call_id": "b", "output": "B"},
		{"type": "function_call_output", "call_id": "a", "output": "A"},
		{"role": "assistant", "content": "Seen."},
		{"role": "user", "content": "And?"},
	}
	for _, model := range []string{"chat", "responses"} {
		f.ask(input, object{"model": model}).is(200, "Pictures: 1.")
		want := <-f.asked
		for stored := range len(input) + 1 {
			if stored == 3 || stored == 4 { // an answer is stored as a whole
				continue
			}
			id := f.do("POST", "/conversations", object{"items": input[:stored]}).id()
			f.ask(input[stored:], object{"model": model, "conversation": id}).is(200)
			if got := <-f.asked; got != want {
				t.Errorf("with %d stored items: got %s, want %s", stored, got, want)
			}
		}
	}
}

func TestAnySessionIsAConversation(t *testing.T) {
	f := newFixture(t)
	name := strings.Repeat("n", 100) + "@example.org"
	f.do("POST", "sessions", object{"id": name}).is(201)
	f.do("POST", "sessions/"+name+"/messages", object{"messages": []object{
		{"role": "user", "content": "question"},
		{"role": "assistant", "content": "words", "tool_calls": []object{{"id": "c", "name": "look"}}},
		{"role": "tool", "tool_call_id": "c", "content": "result"},
	}}).is(201)
	want, last := []string{`"question"`, `"words"`, `"look"`, `"output":"result"`}, ""
	for _, order := range []string{"asc", "desc"} {
		last = ""
		for i, text := range want {
			last = f.get("/conversations/"+name+"/items?limit=1&order="+order+"&after="+last).
				is(200, text, fmt.Sprintf(`"has_more":%v`, i < len(want)-1)).find("last_id", "")
		}
		slices.Reverse(want)
	}
	f.ask([]object{{"type": "item_reference", "id": last}}, nil).is(200, `said: "question".`)
	f.get("/responses/" + f.ask("more", object{"conversation": name}).is(200, `"question", "more"`).id()).is(200)
}

func TestPanicFailsOnlyItsResponse(t *testing.T) {
	t.Setenv(process.PanicFileVariable, "") // this panic must not fail the run
	f := &fixture{t: t, asked: make(chan string, 100)}
	f.open(http.HandlerFunc(f.model), 300)
	in := object{"conversation": f.conversation()}
	f.node.panics.Store(true)
	f.ask("one", in).is(500, "!goroutine")
	f.node.panics.Store(false)
	f.ask("two", in).is(200, `said: "two".`)
}

func TestRefusalsNameTheField(t *testing.T) {
	f := newFixture(t)
	for param, more := range map[string]object{
		"prompt":                      {"prompt": object{"id": "p"}},
		"context_management":          {"context_management": []any{}},
		"max_output_tokens":           {"max_output_tokens": "few"},
		"store":                       {"store": false, "background": true},
		"metadata":                    {"metadata": object{"k": strings.Repeat("字", 512)}},
		"tools[0].type":               {"tools": []object{{"type": "web_search"}}},
		"input":                       {"input": nil},
		"input[0].role":               {"input": []int{1}},
		"input[0].type":               {"input": []object{{"type": "compaction"}}},
		"input[0].content[0].file_id": {"input": []object{{"role": "user", "content": []object{{"type": "input_file", "file_id": "f"}}}}},
	} {
		f.ask("one", more).is(400, `"param":"`+param+`"`)
	}
	f.do("DELETE", "/conversations/x?dry_run=true", nil).is(400, `"param":"dry_run"`, `"docs":"docs/reference/errors.md#unsupported_parameter"`)
	f.ask(make([]int, 2*openaiapi.MaxValues), nil).is(413)
	f.get("sessions").is(200, "!chain_")
}
