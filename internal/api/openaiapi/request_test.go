package openaiapi_test

import (
	"strings"
	"testing"
)

// wantSent checks that the model's next request has each text, or lacks one that begins with "!".
func (f *fixture) wantSent(texts ...string) {
	f.t.Helper()
	body := <-f.asked
	for _, text := range texts {
		if bare, lacks := strings.CutPrefix(text, "!"); strings.Contains(body, bare) == lacks {
			f.t.Errorf("want %s in %s", text, body)
		}
	}
}

func TestOnlyHarmlessFieldsArePassedOn(t *testing.T) {
	f := newFixture(t)
	for _, model := range []string{"chat", "responses"} {
		f.chat([]object{says("user", "one")}, object{"model": model, "stop": "x", "top_k": 3, "logprobs": true, "top_logprobs": 2,
			"chat_template_kwargs": object{"enable_thinking": false, "chat_template": "secret"},
			"user":                 "secret", "metadata": object{"a": "secret"}, "api_key": "secret", "models": "secret", "n_predict": "secret"}).
			ignored("api_key, chat_template_kwargs.chat_template, models, n_predict")
		f.wantSent(`"stop":"x"`, `"top_k":3`, `"logprobs":true`, `"top_logprobs":2`, `{"enable_thinking":false}`, "!secret", "!store")
	}
}

func TestChatKeepsItsMessagesAtAServerWithBothAPIs(t *testing.T) {
	f := newFixture(t)
	f.chat([]object{{"role": "assistant", "name": "Shop", "content": "Hello"}, says("system", "Ask again.")}, object{"model": "responses"}).is(200)
	f.wantSent(`"name":"Shop"`, `"role":"system"}]`, `!"role":"user"`)
}

func TestCustomersGiveNoCostlyHints(t *testing.T) {
	f := newFixture(t)
	customer := []string{"Authorization", "Bearer write:shop ask:*|user"}
	f.chat([]object{says("user", "one")}, object{"top_k": 3, "service_tier": "priority", "reasoning_effort": "high", "stop": "x"}, customer...).
		ignored("reasoning_effort, service_tier, top_k")
	f.wantSent("!top_k", "!priority", "!high", `"stop":"x"`)
	f.ask("one", object{"model": "responses", "reasoning": object{"effort": "high", "summary": "auto"}}, customer...).ignored("reasoning.effort")
	f.wantSent(`"reasoning":{"summary":"auto"}`)
}

func TestFieldsThatDecideAreHonouredOrRefused(t *testing.T) {
	f := newFixture(t)
	question, private := []object{says("user", "one")}, object{"data_collection": "deny"}
	for name, value := range (object{"data_sources": []int{1}, "documents": []int{1}, "guardrails": []string{"pii"},
		"search_parameters": object{}, "stop": []int{1}, "parallel_tool_calls": "false"}) {
		f.chat(question, object{name: value}).is(400, `"param":"`+name+`"`)
		f.ask("one", object{name: value}).is(400, `"param":"`+name+`"`)
	}
	f.chat(question, object{"documents": []int{}, "safe_prompt": false, "provider": object{"sort": "price"}}).ignored("documents, provider, safe_prompt")
	f.wantSent("!documents", "!provider")
	f.chat(question, object{"model": "responses", "grammar": "root"}).is(200)
	f.wantSent(`"grammar":"root"`)

	customer := []string{"Authorization", "Bearer write:shop ask:*|user"}
	for _, more := range []object{{"grammar": "root"}, {"no-log": true}, {"provider": object{"only": []string{"x"}}}} {
		f.chat(question, more, customer...).is(403)
	}
	f.chat(question, object{"provider": private}, customer...).is(200)
	f.wantSent(`"provider":{"data_collection":"deny"}`)
	for _, path := range []string{"/responses", "/responses/compact", "/embeddings"} {
		f.do("POST", path, object{"model": "chat", "input": "one", "provider": private}).is(200)
		f.wantSent(`"provider":{"data_collection":"deny"}`)
	}
}

func TestFurtherPaths(t *testing.T) {
	f := newFixture(t)
	const narrow = "write:shop ask:responses"
	f.get("/models/chat").is(200, `"id":"chat"`)
	f.get("/models/vendor/other").is(404, "model_not_found")
	f.do("GET", "/models/chat", nil, "Authorization", "Bearer "+narrow).is(404, "model_not_found")

	body := object{"model": "responses", "messages": []object{says("user", "one")}}
	f.do("POST", "/deployments/chat/chat/completions?api-version=1", body).is(200, `"model":"small"`)
	f.do("POST", "/deployments/chat/chat/completions", body, "Authorization", "", "Api-Key", narrow).is(403)
	f.do("POST", "/deployments/chat/embeddings", object{"input": "one"}).is(200, `"embedding"`)

	f.do("POST", "/audio/speech", nil).is(404, "speech server")
	f.do("POST", "/v1/messages", nil).is(404, "Anthropic")
}
