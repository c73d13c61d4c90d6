package openaiapi_test

import (
	"encoding/base64"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/openaiapi"
)

func TestAnswerIsStoredWholeOrNotAtAll(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	f.ask("one", object{"conversation": id}).is(200, `"model":"small"`)
	f.ask("two", object{"conversation": id, "model": "responses"}).is(200, `Messages: 3.`, `"one", "two"`)
	f.breaks.Store(true)
	f.ask("lost", object{"conversation": id, "stream": true}).is(200, "Half", "response.failed", "!response.completed")
	f.down.Store(true)
	f.ask("lost", object{"conversation": id, "stream": true}).is(503, "model_unavailable")
	f.holds(id, 7)
	f.get("sessions/"+id+"/messages").is(200, "lost", "!Half")
}

func TestRetryWithKeyGetsTheFirstResponse(t *testing.T) {
	f := newFixture(t)
	for key, more := range map[string]object{"a": nil, "b": {"conversation": f.conversation(), "stream": true}} {
		first := f.ask("one", more, "Idempotency-Key", key).id()
		f.ask("one", more, "Idempotency-Key", key).is(200, first)
		f.start()
		f.ask("one", more, "Idempotency-Key", key).is(200, first, "scripted answer")
		f.ask("other", more, "Idempotency-Key", key).is(400, "idempotency_key_reused")
	}
	if len(f.asked) != 2 {
		t.Errorf("got %d calls of the model, want 2", len(f.asked))
	}
}

func TestRetryWithoutKeyGivesOneTurn(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	for calls, conversation := range []any{id, nil} { // two customers can send the same first words
		body := object{"model": "chat", "input": "one", "conversation": conversation}
		f.timeOut(body)
		f.do("POST", "/responses", body, "X-Stainless-Retry-Count", "1").is(200)
		if len(f.asked) != calls {
			t.Fatalf("got %d further calls of the model, want %d", len(f.asked), calls)
		}
	}
	f.holds(id, 3)
	f.start()
	f.ask("one", object{"conversation": id}, "X-Stainless-Retry-Count", "2").is(200, `said: "one".`)
	f.ask("one", object{"conversation": id}, "X-Stainless-Retry-Count", "0").is(200, `said: "one", "one".`)
	f.ask("two", object{"conversation": id}, "X-Stainless-Retry-Count", "1").is(200, `said: "one", "one", "two".`)
}

func TestSameWordsLaterAreANewQuestion(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	stored := make(chan struct{})
	f.node.wrote = sync.OnceFunc(func() { close(stored) })
	body := object{"model": "chat", "input": "yes", "conversation": id}
	f.timeOut(body)
	<-stored
	f.get("/responses/" + f.get("sessions/"+id+"/messages").id() + "_" + base64.RawURLEncoding.EncodeToString([]byte(id)) + "?stream=true").is(200) // until it has ended
	f.ask("other", object{"conversation": id}).is(200)
	f.do("POST", "/responses", body, "X-Stainless-Retry-Count", "1").is(200, `"yes", "other", "yes"`)
}

func TestLabelsFollowTheText(t *testing.T) {
	f := newFixture(t)
	f.ask("two", object{"previous_response_id": f.ask("one", nil).id(), "metadata": object{"customer": "17"}}).is(200)
	f.get("sessions?label=customer=17").is(200, "chain_")
	id := f.do("POST", "/conversations", object{"metadata": object{"user": "ann"}}).id()
	f.do("POST", "/conversations/"+id, object{"metadata": object{"topic": "tea"}}).is(200)
	f.ask([]object{{"id": f.ask("one", object{"conversation": id}).find("id", "msg_")}}, nil).is(200)
	f.get("sessions?label=user=ann").is(200, id, "chain_")
}

func TestUnknownIDIsAwaited(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{t: t}
		f.start()
		time.AfterFunc(openaiapi.Patience/2, func() { f.do("POST", "sessions", object{"id": "late"}) })
		f.get("/conversations/late").is(200)
		f.get("/conversations/never").is(404, "session_not_found")
		f.node.behind.Store(true)
		f.get("/conversations/never").is(503, "session_away")
	})
}

func TestChainsLeaveNoHiddenCopy(t *testing.T) {
	f := newFixture(t)
	f.ask("one", object{"store": false, "user": "ann"}).is(200)
	f.get("sessions").is(200, "!chain_")
	first := f.ask("one", object{"safety_identifier": "ann"}).id()
	f.ask("two", object{"previous_response_id": first, "user": "bob"}).is(400, `"param":"safety_identifier"`)
	second := f.ask("two", object{"previous_response_id": first}).id()
	chain := f.get("sessions?label=user=ann").is(200, `"expires_at":"2026-02-01`).find("id", "chain_")
	f.do("DELETE", "/responses/"+second, nil).is(200)
	f.get("/responses/" + second).is(404)
	f.get("sessions/"+chain+"/messages").is(200, `"one"`, `!"two"`)
	f.do("DELETE", "/responses/"+first, nil).is(200)
	f.get("sessions/"+chain+"/messages").is(200, "!one") // the chain stays for the turns that a cut-off site may have
}

func TestSecondResultOfACall(t *testing.T) {
	f := newFixture(t)
	tools := []object{{"type": "function", "name": "weather"}}
	result := func(call, text string) []object {
		return []object{{"type": "function_call_output", "call_id": call, "output": text}}
	}
	for _, model := range []string{"chat", "responses"} {
		called := f.ask("weather?", object{"tools": tools, "model": model})
		call, behind := called.find("call_id", ""), object{"previous_response_id": called.id(), "model": model}
		f.ask(result("unknown", "x"), behind).is(400, "tool_call_unknown")
		branches := map[string]string{}
		for _, text := range []string{"sunny", "rainy", "foggy"} {
			want := `Tool results: "` + text + `".`
			branches[want] = f.ask(result(call, text), behind).is(200, want).id()
		}
		for want, id := range branches {
			f.ask("sure?", object{"previous_response_id": id, "model": model}).is(200, want, "Messages: 5.")
		}
		f.do("DELETE", "/responses/"+called.id(), nil).is(200)
		f.get("sessions/"+f.get("sessions").find("id", "chain_")+"/messages").is(200, "rainy", "!arguments")
	}
	in := object{"conversation": f.conversation(), "tools": tools}
	call := f.ask("weather?", in).find("call_id", "")
	f.ask(result(call, "sunny"), in).is(200, `"sunny"`)
	f.ask(result(call, "rainy"), in).is(200, `"sunny", "rainy"`)
	f.ask("sure?", object{"conversation": in["conversation"]}).is(200, `"sunny", "rainy"`)
}

func TestRightsAreCheckedBeforeTheModelIsCalled(t *testing.T) {
	f := newFixture(t)
	in := object{"conversation": f.conversation(), "instructions": "Be brief."}
	for bearer, code := range map[string]string{
		"erase:shop": "scope_missing", "write:shop ask:responses": "scope_missing", "read:shop ask:*": "scope_missing",
		"write:shop/other ask:*":          "scope_missing",
		"write:shop ask:*|user assistant": "role_not_allowed", "write:shop ask:*|system assistant": "role_not_allowed",
	} {
		f.ask("one", in, "Authorization", "Bearer "+bearer).is(403, code)
		if len(f.asked) > 0 {
			t.Fatalf("%s has called the model", bearer)
		}
	}
	in["stream"] = true
	made := f.ask("one", in, "Authorization", "Bearer write:shop/conv_* ask:chat|user assistant system").is(200, "response.completed")
	stranger := []string{"Authorization", "Bearer erase:shop/other ask:chat"}
	f.do("GET", "/responses/"+made.id()+"?stream=true", nil, stranger...).is(403)
	f.ask([]object{{"id": made.find("id", "msg_")}}, object{"store": false}, stranger...).is(403)
	f.ask("two", object{"store": false, "previous_response_id": made.id()}, stranger...).is(403)
	f.do("GET", "/models", nil, stranger...).is(200, "chat", "!responses")
}

func TestPinnedTextGoesOnlyToMarkedServers(t *testing.T) {
	f := newFixture(t)
	f.pinned.Store(true)
	f.ask("one", object{"model": "responses"}).is(404, "model_not_found")
	f.ask("one", nil).is(200)
	if got := <-f.asked; len(f.asked) > 0 || strings.Contains(got, "Bearer") {
		t.Errorf("got %s and %d more, want one request without the client's token", got, len(f.asked))
	}
}

func TestErasureAndRevocationEndARun(t *testing.T) {
	f := newFixture(t)
	erased, stays := f.conversation(), f.conversation()
	f.pause()
	f.flushed = sync.OnceFunc(func() { f.do("DELETE", "sessions/"+erased, nil).is(200) })
	f.ask("one", object{"conversation": erased, "background": true, "stream": true}).is(200, "event: error", "session_erased")

	const bearer = "write:shop ask:chat"
	id := f.ask("one", object{"conversation": stays, "background": true}, "Authorization", "Bearer "+bearer).id()
	f.tokens.revoked.Store(bearer, true)
	f.get("/responses/"+id+"?stream=true").is(200, "response.failed")
	f.holds(stays, 2)
}

func TestFirstTurnIsFoundByItsLabelWhileItRuns(t *testing.T) {
	f := newFixture(t)
	f.pause()
	got := make(chan answer, 1)
	go func() { got <- f.ask("one", object{"user": "ann"}) }()
	<-f.asked
	f.do("DELETE", "sessions/"+f.get("sessions?label=user=ann").find("id", "chain_"), nil).is(200)
	(<-got).is(404, "session_erased")
}

func TestRemovedTextIsNotReplayed(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	first, second := f.ask("one", object{"conversation": id, "stream": true}), f.ask("two", object{"conversation": id, "stream": true})
	f.do("DELETE", "/conversations/"+id+"/items/"+first.find("id", "msg_"), nil).is(200)
	f.get("/responses/"+first.id()+"?stream=true").is(200, "!scripted")
	f.do("DELETE", "/conversations/"+id, nil).is(200)
	f.get("/responses/"+second.id()+"?stream=true").is(404, "session_erased")
}

func TestTakeoverStoresOnlyTheQuestion(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	set := func(takeover object) {
		f.do("PATCH", "sessions/"+id+"/context", object{"takeovers": object{"k": takeover}}).is(200)
	}
	set(object{"by": "Ann", "from": "2026-01-01T10:00:00Z"})
	if a := f.ask("one", object{"conversation": id}).is(409, "taken_over"); a.Header().Get("X-Should-Retry") != "false" || len(f.asked) > 0 {
		t.Errorf("got %v and %d calls of the model, want no retry and no call", a.Header(), len(f.asked))
	}
	f.get("sessions/"+id+"/messages").is(200, `"via":"openai"`, "!assistant")
	set(object{"until": "2026-01-01T10:05:00Z"})
	f.ask("two", object{"conversation": id, "model": "responses"}).is(200, `"one", "two"`)
}

func TestClearedResponseIsNotServed(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	path := "/responses/" + f.ask("one", object{"conversation": id, "stream": true}).id()
	f.get(path).is(200, "scripted")
	f.do("POST", "sessions/"+id+"/clear", nil).is(200)
	f.get(path+"?stream=true").is(404, "!scripted")
}
