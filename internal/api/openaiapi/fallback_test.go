package openaiapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

const anyFallback, fallbackHere = `"model.fallback":"yes"`, `"model.fallback.fake":"yes"`

// outageFixture has a model of which only the fallback answers.
func outageFixture(t *testing.T) *fixture { return cutFixture(t, "no event", false) }

func TestFirstServerLeavesNoLabel(t *testing.T) {
	f := newFixture(t)
	f.ask("one", nil, "Causeway-Session", "s").is(200)
	f.get("sessions/s").is(200, "!fallback")
	f.get("sessions/s/messages").is(200, `"model":"small"`, `"node":"fake"`, "!fallback")
}

func TestFallbackLabelsACustomersSessionOnce(t *testing.T) {
	f := outageFixture(t)
	named := append([]string{"Causeway-Session", "eve-1"}, customer...)
	f.ask("one", nil, named...).is(200, "!fallback")
	f.chat([]object{says("user", "two")}, nil, named...).is(200, "!fallback")
	f.get("sessions/eve-1/messages").is(200, `"model":"site"`, `"node":"fake"`, `"fallback":true`)
	if changes := f.get("sessions/eve-1/changes").is(200, anyFallback, fallbackHere).Body.String(); strings.Count(changes, `"type":"labels"`) != 1 {
		t.Errorf("want one write of the labels in %s", changes)
	}
	f.do("PATCH", "sessions/eve-1/labels", object{"model.fallback.other": "yes"}, customer...).is(403)
	agent := []string{"Authorization", "Bearer write:shop|assistant"}
	f.do("PATCH", "sessions/eve-1/labels", object{"model.fallback": nil}, agent...).is(403)
	f.do("PATCH", "sessions/eve-1/labels", object{"model.fallback": "yes", "user": "bob"}, agent...).is(403)

	f.do("POST", "sessions/eve-1/clear", nil).is(200)
	f.get("sessions/eve-1").is(200, "!fallback")
}

func TestFallbackLabelsAChainThatGoesOn(t *testing.T) {
	f := outageFixture(t)
	history := append([]object{says("user", "one")}, f.ask("one", nil).said()...)
	chain := f.get("sessions").is(200, anyFallback, fallbackHere).find("id", "")
	f.ask(append(history, says("user", "two")), nil).is(200)
	f.get("sessions/"+chain+"/messages").is(200, "two")
}

func TestFallbackLabelsAreNoMetadata(t *testing.T) {
	f := outageFixture(t)
	id := f.conversation()
	f.ask("one", object{"conversation": id}).is(200)
	f.do("POST", "/conversations/"+id, object{"metadata": object{"user": "bob"}}).is(200, "!fallback")
	f.get("/conversations/"+id).is(200, "bob", "!fallback")
	f.get("sessions/"+id).is(200, anyFallback, fallbackHere)

	full := object{}
	for i := range session.MaxLabels - 1 {
		full[fmt.Sprint("k", i)] = "v"
	}
	f.do("POST", "/conversations/"+id, object{"metadata": full}).is(200)
	f.ask("no room for a label", object{"conversation": id}).is(200)
	f.get("sessions/"+id+"/messages").is(200, "no room for a label")
}

func TestTokensOfAnUnstoredStreamAreCounted(t *testing.T) {
	f := newFixture(t)
	f.chat([]object{says("user", "one")}, object{"stream": true}).is(200, "[DONE]", "!usage")
	if asked := <-f.asked; !strings.Contains(asked, `"include_usage":true`) {
		t.Errorf("the server was not asked for its usage: %s", asked)
	}
	if s := f.options.Models.Status()[0]; s.InputTokens == 0 || s.OutputTokens == 0 || s.FirstToken.Count != 1 {
		t.Errorf("got %+v", s)
	}
}
