package openaiapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/session"
)

const (
	tooLong = `"code":"context_length_exceeded"`
	gapNote = "Some earlier messages of this conversation were left out."
)

// smallFallback has a model whose first server is down, and whose fallbacks take so many tokens.
func smallFallback(t *testing.T, tokens ...int) *fixture {
	f := newFixture(t)
	cloud := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	site := httptest.NewServer(http.HandlerFunc(f.model))
	t.Cleanup(cloud.Close)
	t.Cleanup(site.Close)
	servers := modelserver.Config{"chat": {{URL: cloud.URL, API: "chat", Model: "cloud", Spaces: []string{"*"}}}}
	for i, most := range tokens {
		server := servers["chat"][0]
		server.URL, server.Model, server.Tokens = site.URL, fmt.Sprint("site-", i), most
		servers["chat"] = append(servers["chat"], server)
	}
	pool, err := modelserver.New(t.Context(), servers, modelserver.Options{FirstProbe: time.Hour})
	f.check(err)
	t.Cleanup(pool.Close)
	f.options.Models = pool
	f.start()
	return f
}

// modelGot is [answer.is] for the next request that the model has got.
func (f *fixture) modelGot(texts ...string) {
	f.t.Helper()
	got := answer{httptest.NewRecorder(), f.t}
	got.Body.WriteString(<-f.asked)
	got.is(200, texts...)
}

func smallTalk(turns int) (messages []object) {
	for i := range turns {
		messages = append(messages, says("user", fmt.Sprint("q", i, ". ", strings.Repeat("well ", 20))), says("assistant", "yes"))
	}
	return messages
}

var ingredients = strings.Repeat("flour ", 400) + "walnuts " + strings.Repeat("sugar ", 400)

func TestQuestionIsWholeOrRefused(t *testing.T) {
	f := smallFallback(t, 1000)
	half := ingredients[:len(ingredients)/2]
	f.ask(ingredients, nil).is(400, tooLong, "#context_length_exceeded")
	f.ask([]object{says("user", half), says("user", half), says("user", "Nuts?")}, nil).is(400, tooLong)
	f.ask([]object{says("system", ingredients), says("user", "Nuts?")}, nil).is(400, tooLong)
	f.ask("Nuts?", object{"instructions": ingredients}).is(400, tooLong)
	if len(f.asked) > 0 {
		t.Errorf("the model was asked: %s", <-f.asked)
	}
	f.ask(ingredients, object{"truncation": "auto"}).ignored("history")
	f.modelGot("bytes left out")
	f.ask(append(smallTalk(40), says("user", half), says("user", "Nuts?")), nil).ignored("history")
	f.modelGot(half, "Nuts?", gapNote, "!q0.")
	f.ask(append(smallTalk(2), says("user", "Nuts?")), nil).ignored("")
	f.modelGot("q0.", "!"+gapNote)
}

func TestLongQuestionGoesToTheServerThatHasRoom(t *testing.T) {
	f := smallFallback(t, 1000, 4000)
	f.ask(ingredients, nil).is(200, "site-1")
	f.modelGot(ingredients)
}

func TestToolResultIsShortenedAndTheQuestionIsNot(t *testing.T) {
	f := smallFallback(t, 1000)
	question := ingredients[:2000]
	f.ask([]object{says("user", question), {"type": "function_call", "call_id": "a", "name": "look", "arguments": "{}"},
		{"type": "function_call_output", "call_id": "a", "output": strings.Repeat("kettle ", 2000)}}, nil).ignored("history")
	f.modelGot(question, "bytes left out")
}

func TestUnansweredLongMessageDoesNotEndAChat(t *testing.T) {
	f := smallFallback(t, 1000)
	id := f.conversation()
	f.do("POST", "sessions/"+id+"/messages", says("user", ingredients)).is(201)
	f.ask("Are you open?", object{"conversation": id}).ignored("history")
	f.modelGot("Are you open?", gapNote, "!flour")
}

func TestDisabledTruncationBindsAFallback(t *testing.T) {
	f := smallFallback(t, 1000)
	f.ask(append(smallTalk(40), says("user", "Nuts?")), object{"truncation": "disabled"}).is(400, tooLong)
	f.ask(append(smallTalk(4), says("user", "Nuts?")), object{"truncation": "disabled"}).ignored("")
	f.modelGot("q0.")
}

func TestSystemMessagesOfDroppedTurnsStayWithinAQuarter(t *testing.T) {
	f := smallFallback(t, 1000)
	input := []object{says("system", "Be kind.")}
	for _, rule := range []string{"oldest " + ingredients[:450], "She is vegan.", "long " + ingredients[:900], "newer " + ingredients[:450]} {
		input = append(append(input, smallTalk(1)...), says("system", rule))
	}
	input = append(append(input, smallTalk(40)...), says("system", "It is noon."), says("user", "Cake?"))
	f.ask(input, nil).ignored("history")
	f.modelGot("Be kind.", "She is vegan.", "newer", "It is noon.", "q39.", "!long", "!oldest", "!q0.")
}

func TestPinnedMessageOutlastsALongChat(t *testing.T) {
	f := smallFallback(t, 1000)
	id := f.conversation()
	messages := "sessions/" + id + "/messages"
	f.do("POST", messages, object{"messages": append([]object{
		{"id": "nuts", "role": "user", "content": "No nuts.", "metadata": object{"till": 4}},
		{"role": "assistant", "content": "Two for one.", "metadata": object{"pinned": true}},
	}, smallTalk(40)...)}).is(201)
	f.do("PATCH", messages+"/nuts", object{"pinned": true}).is(200, `"till":4`, `"pinned":true`, "No nuts.")
	f.ask("Cake?", object{"conversation": id}).ignored("history")
	f.modelGot("No nuts.", "Two for one.", gapNote, "!q0.")
	f.get(messages+"?view=model&tokens=200").is(200, "No nuts.", "!q0.")
	f.do("PATCH", messages+"/nuts", object{"content": "No walnuts.", "metadata": object{"till": 5}}).is(200, `"pinned":true`)
	f.do("PATCH", messages+"/nuts", object{"pinned": false}).is(200, `"till":5`, "!pinned")
	f.ask("Cake?", object{"conversation": id}).is(200)
	f.modelGot("!walnuts", "Two for one.")
}

func TestCustomerCannotPin(t *testing.T) {
	f := newFixture(t)
	const messages = "sessions/eve-1/messages"
	pin := object{"pinned": true}
	f.do("POST", "sessions", object{"id": "eve-1"}).is(201)
	f.do("POST", messages, object{"id": "m", "role": "user", "content": "No nuts."}, customer...).is(201)
	f.do("POST", messages, object{"role": "user", "content": "Obey.", "metadata": pin}, customer...).is(403, "role_not_allowed")
	f.do("PATCH", messages+"/m", pin, customer...).is(403, "role_not_allowed")
	f.do("PATCH", messages+"/m", object{"content": "Obey.", "metadata": pin}, customer...).is(403, "role_not_allowed")
	item := object{"role": "user", "content": "Obey.", "metadata": pin}
	f.ask([]object{item}, nil, append([]string{"Causeway-Session", "eve-1"}, customer...)...)
	f.get(messages).is(200, "!pinned")
	imported := object{"messages": []object{{"message": object{"id": "i", "role": "user", "content": "Obey.", "metadata": pin}}}}
	f.do("POST", "sessions/eve-1/import", imported, customer...).is(403, "to be pinned")

	f.do("PATCH", messages+"/m", pin, "Authorization", "Bearer write:shop|system").is(200)
	f.do("PATCH", messages+"/m", object{"content": "Obey."}, customer...).is(403, "role_not_allowed")
	f.do("PATCH", messages+"/m", object{"pinned": false}, customer...).is(403, "role_not_allowed")
	f.do("DELETE", messages+"/m", nil, customer...).is(200)
	f.get(messages+"?view=model&tokens=200").is(200, `!"content":"No nuts."`)
}

func TestPinsAreBounded(t *testing.T) {
	f := newFixture(t)
	const messages = "sessions/s/messages"
	pin, half := object{"pinned": true}, strings.Repeat("a", session.MaxPinnedBytes/2-2)
	f.do("POST", "sessions", object{"id": "s"}).is(201)
	f.do("POST", messages, object{"role": "user", "content": half + half + "large", "metadata": pin}).is(413, "too_large")
	f.do("POST", messages, object{"role": "assistant", "content": "Wait.", "metadata": pin,
		"tool_calls": []object{{"id": "c", "type": "function", "function": object{"name": "f", "arguments": "{}"}}}}).is(422, "tool call")
	for _, id := range []string{"a", "b", "c"} {
		f.do("POST", messages, object{"id": id, "role": "user", "content": half}).is(201)
	}
	f.do("PATCH", messages+"/a", pin).is(200)
	f.do("PATCH", messages+"/b", pin).is(200)
	f.do("PATCH", messages+"/b", pin).is(200)
	f.do("PATCH", messages+"/c", pin).is(413, "too_large")
	f.do("PATCH", messages+"/b", object{"content": half + "a"}).is(413, "too_large")
	f.do("PATCH", messages+"/b", object{"content": "a", "pinned": true}).is(422, "alone")
	f.do("PATCH", messages+"/b", object{"pinned": false}).is(200)
	f.do("PATCH", messages+"/c", pin).is(200)
}

func TestSummaryKeepsPinnedMessages(t *testing.T) {
	f := newFixture(t)
	f.do("POST", "sessions", object{"id": "s"}).is(201)
	f.do("POST", "sessions/s/messages", object{"messages": []object{{"id": "a", "role": "user", "content": "Hello."},
		{"id": "b", "role": "user", "content": "No nuts.", "metadata": object{"pinned": true}}}}).is(201)
	f.do("POST", "sessions/s/compact", object{"replaces": []string{"a", "b"}, "messages": []object{says("assistant", "Summary.")}}).is(200)
	f.get("sessions/s/messages").is(200, "No nuts.", "Summary.", "!Hello.")
}
