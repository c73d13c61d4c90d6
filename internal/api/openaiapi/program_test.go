package openaiapi_test

import (
	"slices"
	"strings"
	"testing"
)

func TestRequestForASessionGetsItsPinsAndStoresNothing(t *testing.T) {
	f := smallFallback(t, 1000)
	for _, id := range []string{"ann", "bob"} {
		f.do("POST", "sessions", object{"id": id}).is(201)
	}
	f.do("POST", "sessions/ann/messages", object{"role": "user", "content": "No nuts.", "metadata": object{"pinned": true}}).is(201)
	for id, pins := range map[string]int{"ann": 1, "bob": 0, "new": 0} {
		f.ask(slices.Concat(smallTalk(40), []object{says("user", "Cake?")}), nil, "Causeway-For-Session", id).is(200)
		if got := <-f.asked; strings.Count(got, "No nuts.") != pins || pins > 0 && !strings.Contains(got, `{"content":"No nuts.`) {
			t.Errorf("for %s the model got %s", id, got)
		}
	}
	f.get("sessions/ann").is(200, `"message_count":1`, `"model.fallback":"yes"`)
	if all := f.get("sessions").is(200).Body.String(); strings.Count(all, `"message_count"`) != 2 {
		t.Errorf("the endpoint has opened a session: %s", all)
	}
	f.ask("Cake?", nil, "Causeway-For-Session", "ann", "Authorization", "Bearer write:shop/bob* ask:*").is(403)
}

func TestNamePinsAMessageOfARequest(t *testing.T) {
	f := smallFallback(t, 1000)
	allergy := object{"role": "user", "content": "No nuts.", "name": "causeway-pinned"}
	chat := slices.Concat([]object{allergy, says("assistant", "Noted.")}, smallTalk(40), []object{says("user", "Cake?")})
	f.do("POST", "/chat/completions", object{"model": "chat", "messages": chat}).is(200)
	if got := <-f.asked; !strings.Contains(got, "No nuts.") || strings.Contains(got, "q0.") || strings.Contains(got, "causeway-pinned") {
		t.Errorf("the model got %s", got)
	}
}

// reject asks a question and deletes the answer, as a Regenerate button does.
func (p *program) reject(question string) {
	prefix := map[bool]string{true: "resp_", false: "chatcmpl-"}[p.responses]
	p.do("DELETE", "/responses/"+p.post(append(p.history, says("user", question))).find("id", prefix), nil).is(200)
}

func TestRegenerateRemovesOnlyItsTurn(t *testing.T) {
	eachProgram(t, func(p *program) {
		p.history = []object{says("user", "nuts"), says("assistant", "noted")}
		p.reject("cake")
		p.say("cake")
		p.history = append(p.history, says("user", "own"), says("assistant", "reply"))
		p.say("two")
		p.shows("s", "nuts noted cake A own reply two A")
	})
}

func TestOwnTurnFollowsARegeneratedFirstAnswer(t *testing.T) {
	eachProgram(t, func(p *program) {
		p.reject("cake")
		p.say("cake")
		p.history = append(p.history, says("user", "own"), says("assistant", "reply"))
		p.say("two")
		p.shows("s", "cake A own reply two A")
	})
}

func TestConfigurationUpdateChangesItsRequest(t *testing.T) {
	f := newFixture(t)
	tool := func(name string) []object { return []object{{"type": "function", "name": name}} }
	update := object{"type": "configuration_update", "reasoning": object{"effort": "low"}, "tools": object{"add": tool("new"), "remove": tool("old")}}
	f.ask([]object{update, says("user", "Hi")}, object{"model": "responses", "tools": tool("old")}).is(200)
	if got := <-f.asked; !strings.Contains(got, `"effort":"low"`) || !strings.Contains(got, `"new"`) || strings.Contains(got, `"old"`) {
		t.Errorf("the model got %s", got)
	}
	f.ask("Hi", object{"prompt_cache_options": object{"prewarm": true}}).is(400, "prewarm")
}

func TestApplicationsOwnMemberPinnedGetsAdvice(t *testing.T) {
	f := newFixture(t)
	f.do("POST", "sessions", object{"id": "s"}).is(201)
	long := object{"role": "user", "content": strings.Repeat("word ", 2000), "metadata": object{"pinned": true}}
	f.do("POST", "sessions/s/messages", long).is(413, "metadata.pinned", "rename")
}
