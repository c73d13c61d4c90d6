package openaiapi_test

import (
	"encoding/base64"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/protocol/replica"
)

var (
	adapterToken = []string{"Authorization", "Bearer write:shop|user assistant"}
	agentsSDK    = []string{"User-Agent", "Agents/Python 0.30.0"}
)

const noSessions = `"sessions":[]`

func realClock() replica.Now {
	return replica.Now{Wall: uint64(time.Now().UnixMilli()), Trust: clocksync.Synced}
}

// visit opens the session of a person, as an adapter does.
func (f *fixture) visit(name, user string) {
	f.t.Helper()
	f.do("POST", "sessions", object{"id": name, "labels": object{"user": user}}, adapterToken...).is(201)
}

func (f *fixture) save(name string, messages []object, headers ...string) {
	f.t.Helper()
	f.do("POST", "sessions/"+name+"/messages", object{"messages": messages}, headers...).is(201)
}

// uiAnswer is an answer as chatStore saves it.
func uiAnswer(item string) object {
	return object{"role": "assistant", "content": []object{{"type": "text", "text": "Rest.", "providerMetadata": object{"openai": object{"itemId": item}}}}}
}

// chainOf returns the chain that an item id names.
func (f *fixture) chainOf(item string) string {
	name, err := base64.RawURLEncoding.DecodeString(strings.SplitN(item, "_", 3)[2])
	f.check(err)
	return string(name)
}

// savedTurn asks a question and saves the turn in Ann's session "visit". It returns the ids of the response and of its item.
func (f *fixture) savedTurn() (response, item string) {
	f.t.Helper()
	f.visit("visit", "ann")
	got := f.ask("hepatitis", nil)
	item = got.find("id", "msg_")
	f.save("visit", []object{says("user", "hepatitis"), uiAnswer(item)}, adapterToken...)
	return got.id(), item
}

func referring(item, question string) []object {
	return []object{says("user", "hepatitis"), {"type": "item_reference", "id": item}, says("user", question)}
}

func TestAnswerOfEachAdapterMakesAWorkingCopy(t *testing.T) {
	for name, answerWith := range map[string]func(item string) object{
		"AI SDK":         uiAnswer,
		"Agents, Python": func(item string) object { return object{"id": item, "role": "assistant", "content": "Rest."} },
		"Agents, JavaScript": func(item string) object {
			return object{"role": "assistant", "content": "Rest.", "metadata": object{"item": object{"id": item}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.visit("visit", "ann")
			got := f.ask("Notes: none. Question: hepatitis", nil)
			item := got.find("id", "msg_")
			f.save("visit", []object{says("user", "hepatitis"), answerWith(item)}, adapterToken...)
			f.get("sessions/"+f.chainOf(item)).is(200, `"user":"ann"`, `"chain.copy_of":"visit"`)
			for _, path := range []string{"sessions", "sessions?sort=name", "sessions?label=user=ann"} {
				f.get(path).is(200, "visit", "!chain_")
			}
			f.do("POST", "search", object{"query": "hepatitis"}).is(200, "visit", "!chain_")
			f.get("sessions?label=chain.copy_of=visit").is(200, "chain_")
			f.ask("two", object{"previous_response_id": got.id()}).is(200, "hepatitis")
			f.get("sessions/"+f.chainOf(item)).is(200, `"user":"ann"`)
		})
	}
}

func TestStrangersChainIsNoWorkingCopy(t *testing.T) {
	f := newFixture(t)
	item := f.ask("hepatitis", nil).find("id", "msg_")
	f.visit("greeted", "bob")
	f.save("greeted", []object{uiAnswer(item), says("user", "a parcel")}, adapterToken...)

	f.visit("eve-1", "eve")
	f.save("eve-1", []object{says("user", "hepatitis"), uiAnswer(item)}, "Authorization", "Bearer write:shop/eve-1")
	f.visit("eve-2", "eve")
	wide := []string{"Authorization", "Bearer write:shop ask:*|user"}
	f.save("eve-2", []object{{"id": "q", "role": "user", "content": "hepatitis", "metadata": object{"id": item}}}, wide...)
	f.do("PATCH", "sessions/eve-2/messages/q", object{"content": "hepatitis", "metadata": object{"again": item}}, wide...).is(200)
	f.get("sessions/"+f.chainOf(item)).is(200, `"labels":{}`)

	f.ask("hide me", object{"metadata": object{"chain.copy_of": "eve-2"}}, wide...).is(403)
}

func TestChainWithFurtherTurnsIsNoWorkingCopy(t *testing.T) {
	for user, want := range map[string]string{"": `"labels":{"user":"ann"}`, "bob": `"labels":{"user":"bob"}`} {
		t.Run("user="+user, func(t *testing.T) {
			f := newFixture(t)
			got := f.ask("hepatitis", object{"previous_response_id": f.ask("a parcel", object{"user": user}).id()})
			item := got.find("id", "msg_")
			f.visit("ticket", "ann")
			photo := object{"role": "user", "content": []object{{"type": "input_image", "image_url": "https://example.com/a.png"}}}
			f.save("ticket", []object{photo, says("user", "hepatitis"), uiAnswer(item)}, adapterToken...)
			f.do("DELETE", "sessions/ticket", nil).is(200)
			f.get("sessions").is(200, f.chainOf(item), want)
			f.ask("three", object{"previous_response_id": got.id()}).is(200, "a parcel")
		})
	}
}

func TestPreviousResponseEndsAWorkingCopyUntilItsAnswerIsSaved(t *testing.T) {
	f := newFixture(t)
	response, item := f.savedTurn()
	chain := "sessions/" + f.chainOf(item)
	usual := f.get("sessions/"+f.chainOf(f.ask("a parcel", nil).find("id", "msg_"))).find("expires_at", "")
	f.do("POST", "sessions/visit/expiry", object{"in": "1h"}).is(200)
	got := f.ask("two", object{"previous_response_id": response})
	f.get(chain).is(200, `"labels":{"user":"ann"}`, usual[:len("2006-01-02")])
	f.save("visit", []object{says("user", "two"), uiAnswer(got.find("id", "msg_"))}, adapterToken...)
	f.get(chain).is(200, `"chain.copy_of":"visit"`)

	f.ask("kept nowhere else", object{"previous_response_id": got.id()}).is(200)
	f.do("DELETE", "sessions/visit", nil).is(200)
	f.get(chain+"/messages").is(200, "kept nowhere else")
}

func TestIDThatAModelRepeatsLinksNoChain(t *testing.T) {
	f := newFixture(t)
	item := f.ask("hepatitis", nil).find("id", "msg_")
	f.visit("visit", "eve")
	parts := []object{{"type": "text", "text": item}, {"type": "tool-find", "input": object{"id": item}, "output": object{"itemId": item}}}
	f.save("visit", []object{says("user", "hepatitis"), says("assistant", item), {"role": "assistant", "content": parts}}, adapterToken...)
	f.get("sessions/"+f.chainOf(item)).is(200, `"labels":{}`)
}

func TestEqualWordsGiveAChainToNoStranger(t *testing.T) {
	f := newFixture(t)
	f.node.Clock = realClock
	f.visit("visit", "ann")
	f.save("visit", []object{says("user", "hepatitis"), says("assistant", "Since Monday?"), says("user", "yes")}, adapterToken...)
	after := func(question string) string {
		input := []object{says("user", question), says("assistant", "Since Monday?"), says("user", "yes")}
		return "sessions/" + f.chainOf(f.ask(input, nil, agentsSDK...).find("id", "msg_"))
	}
	f.get(after("a parcel")).is(200, `"labels":{}`)
	f.get(after("hepatitis")).is(200, `"user":"ann"`)

	item := f.ask("yes", nil, agentsSDK...).find("id", "msg_")
	f.get("sessions/"+f.chainOf(item)).is(200, `"user":"ann"`)
	f.visit("other", "bob")
	f.save("other", []object{says("user", "yes"), uiAnswer(item)}, adapterToken...)
	f.get("sessions/"+f.chainOf(item)).is(200, `"labels":{"chain.copy_of":"other","user":"bob"}`)
}

func TestWorkingCopyFollowsItsSession(t *testing.T) {
	f := newFixture(t)
	_, item := f.savedTurn()
	chain := "sessions/" + f.chainOf(item)
	f.get(chain).is(200, `"expires_at":null`)
	f.ask(referring(item, "two"), nil).is(200, "two")
	f.get(chain+"/messages").is(200, "two")

	f.do("PATCH", "sessions/visit/labels", object{"user": "anna", "ward": "3"}).is(200)
	f.do("POST", "sessions/visit/expiry", object{"in": "1h"}).is(200)
	f.get(chain).is(200, `"ann"`, `"anna"`, `"ward":"3"`, `!"expires_at":null`)

	f.do("DELETE", "sessions/visit", nil).is(200)
	f.get(chain).is(410)
	f.ask(referring(item, "three"), nil).is(404, "session_erased")
}

func TestRemovalClearsTheWorkingCopyAndTheChatGoesOn(t *testing.T) {
	for name, remove := range map[string]func(f *fixture){
		"clearing": func(f *fixture) { f.do("POST", "sessions/visit/clear", nil).is(200) },
		"redaction": func(f *fixture) {
			f.do("DELETE", "sessions/visit/messages/"+f.get("sessions/visit/messages").find("id", ""), nil, adapterToken...).is(200)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			_, item := f.savedTurn()
			remove(f)
			f.holds(f.chainOf(item), 0)
			next := f.ask(referring(item, "two"), nil).find("id", "msg_")
			f.get("sessions/"+f.chainOf(next)).is(200, `"user":"ann"`)
		})
	}
}

func TestReferenceOutlastsItsChain(t *testing.T) {
	f := newFixture(t)
	item := f.ask("hepatitis", nil).find("id", "msg_")
	f.node.Expire("shop", f.chainOf(item))
	f.ask(referring(item, "two"), nil).is(200, "two")
	f.ask(referring("msg_1", "two"), nil).is(404, "set store to false")
}

func TestChainOfAnotherSiteIsLabelledBeforeItArrives(t *testing.T) {
	here, there := newFixture(t), &fixture{t: t, asked: make(chan string, 1)}
	item := there.open(http.HandlerFunc(there.model), 300).ask("hepatitis", nil).find("id", "msg_")
	here.visit("visit", "ann")
	here.save("visit", []object{says("user", "hepatitis"), uiAnswer(item)}, adapterToken...)
	here.get("sessions/"+here.chainOf(item)).is(200, `"user":"ann"`, `"chain.copy_of":"visit"`)
	here.get("sessions/"+here.chainOf(item)+"/changes").is(200, `"type":"labels"`) // an opening's labels may lose to the other site's
}

func TestChainOfAFailedRunIsFoundByItsQuestion(t *testing.T) {
	f := newFixture(t)
	f.node.Clock = realClock
	f.visit("visit", "ann")
	f.save("visit", []object{says("user", "hepatitis")}, adapterToken...)
	labelsOf := func(got answer) answer { return f.get("sessions/" + f.chainOf(got.find("id", "msg_"))) }
	labelsOf(f.ask("hepatitis", nil)).is(200, `"labels":{}`)
	labelsOf(f.ask("a parcel", nil, agentsSDK...)).is(200, `"labels":{}`)
	labelsOf(f.ask("hepatitis", object{"user": "bob"}, agentsSDK...)).is(200, "!ann")

	got := f.ask("hepatitis", nil, agentsSDK...)
	labelsOf(got).is(200, `"user":"ann"`, `"chain.copy_of":"visit"`)
	labelsOf(f.ask("two", object{"previous_response_id": got.id(), "user": "bob"}, agentsSDK...)).is(200, `"labels":{"user":"bob"}`)

	f.visit("other", "bob")
	f.save("other", []object{says("user", "hepatitis")}, adapterToken...)
	labelsOf(f.ask("hepatitis", nil, agentsSDK...)).is(200, `"labels":{}`)
}

func TestReviewListsAFallbacksAnswerOnce(t *testing.T) {
	f := outageFixture(t)
	f.node.Clock = realClock
	const review = "sessions?label=model.fallback.fake=yes"
	f.visit("visit", "ann")
	f.save("visit", []object{says("user", "hepatitis")}, adapterToken...)
	item := f.ask("hepatitis", nil, agentsSDK...).find("id", "msg_")
	f.get(review).is(200, `"id":"chain_`, "matched_by")
	f.save("visit", []object{uiAnswer(item)}, adapterToken...)
	f.get(review).is(200, `"id":"visit"`, "!chain_")
	f.get("sessions/"+f.chainOf(item)).is(200, "!matched_by")
}

func TestFallbackOfAChatCompletionReachesTheAdaptersSession(t *testing.T) {
	f := outageFixture(t)
	question := []object{says("user", "one")}
	fingerprint := f.chat(question, nil).find("system_fingerprint", "")
	stream := f.chat(question, object{"stream": true, "stream_options": object{"include_usage": true}}).is(200).Body.String()
	if strings.Count(stream, fingerprint) != 1 {
		t.Errorf("want %s once in %s", fingerprint, stream)
	}
	f.get("sessions").is(200, noSessions)
	f.visit("visit", "ann")
	metadata := object{"langchain": object{"response_metadata": object{"system_fingerprint": fingerprint}}}
	f.save("visit", []object{{"role": "assistant", "content": "Rest.", "metadata": metadata}}, adapterToken...)
	f.get("sessions/visit").is(200, anyFallback, fallbackHere)
}

func TestTurnThatAGraphSavesIsNotStoredAgain(t *testing.T) {
	f := newFixture(t)
	byGraph := func(role, text string) []object {
		return []object{{"role": role, "content": text, "metadata": object{"langchain": object{}}}}
	}
	f.visit("visit", "ann")
	f.save("visit", byGraph("user", "yes"))
	f.chat([]object{says("user", "yes")}, nil, "Causeway-Session", "visit").is(200, "!fingerprint")
	f.holds("visit", 1)

	f.save("visit", byGraph("assistant", "Rest."))
	f.chat([]object{says("user", "yes")}, nil, "Causeway-Session", "visit").is(200)
	f.holds("visit", 5)
}
