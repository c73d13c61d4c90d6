package openaiapi_test

import (
	"strings"
	"testing"
)

func TestQuestionDuringATakeoverWaits(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	f.do("PATCH", "sessions/"+id+"/context", object{"takeovers": object{"k": object{"by": "Ann", "from": "2026-01-01T10:00:00Z"}}}).is(200)
	for _, question := range []string{"one", "two"} {
		f.ask(question, object{"conversation": id}, "Authorization", "Bearer write:shop/conv_* ask:chat|user").is(409, "taken_over")
	}
	if changes := f.get("sessions/" + id + "/changes").is(200).Body.String(); strings.Count(changes, `"waiting.handoff":"yes"`) != 2 {
		t.Errorf("want a write of the label for each question in %s", changes)
	}
}

func TestWaitingLabelsAreNoMetadata(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	item := f.ask("one", object{"conversation": id}).find("id", "msg_")
	f.do("PATCH", "sessions/"+id+"/labels", object{"waiting.failed": "yes"}).is(200)
	f.do("POST", "/conversations/"+id, object{"metadata": object{"topic": "tea"}}).is(200)
	f.get("/conversations/"+id).is(200, "tea", "!waiting")
	f.ask([]object{{"id": item}, {"role": "user", "content": "two"}}, nil).is(200)
	all := f.get("sessions").is(200).Body.String()
	if strings.Count(all, `"topic":"tea"`) != 2 || strings.Count(all, "waiting.failed") != 1 {
		t.Errorf("want the topic in the conversation and the chain, and only the conversation waiting: %s", all)
	}
}
