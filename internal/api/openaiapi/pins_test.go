package openaiapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestPinHidesNoConcurrentEdit(t *testing.T) {
	t.Parallel()
	base := newSites(t)
	for _, editedBefore := range []bool{false, true} {
		s := base.fresh(t)
		s.say(office, nil, "<q1>")
		id := s.idsOf(office, "<q1>")[0]
		if editedBefore {
			s.edit(office, id, object{"content": "No nuts."})
		}
		s.sync()
		s.tick()
		s.edit(shop, id, object{"content": "No walnuts."})
		s.tick()
		s.edit(office, id, object{"pinned": true})
		s.sync()
		for _, site := range []int{office, shop} {
			s.nodes[site].get(s.path("/messages")).is(200, "No walnuts.", `"pinned":true`)
		}
	}
}

func TestRetryDoesNotDoubleAPinnedQuestion(t *testing.T) {
	base := newFailingSites(t)
	q1, a1, q2 := says("user", "<q1>"), says("assistant", "Answer <a1>"), says("user", "<q2>")
	for _, site := range []int{shop, office} {
		for _, w := range allWays() {
			t.Run(fmt.Sprint(site, w), func(t *testing.T) {
				s := &failingSites{base.fresh(t), base.outage}
				s.try(office, way{api: "chat"}, 200, q1)
				s.sync()
				s.try(shop, w, 503, q1, a1, q2)
				s.edit(shop, s.idsOf(shop, "<q2>")[0], object{"pinned": true})
				s.try(site, w, 200, q1, a1, q2)
				s.have("q1 a1 q2 a2")
				s.waits(false)
				s.nodes[office].get(s.path("/messages")).is(200, `"pinned":true`)
			})
		}
	}
}

func TestOnlyAChangeOfItsInputDropsABackgroundResponse(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	defer f.pause()()
	response := "/responses/" + f.ask("No nuts.", object{"conversation": id, "background": true}).id()
	<-f.asked
	messages := "sessions/" + id + "/messages"
	question := messages + "/" + f.get(messages).find("id", "msg_")
	f.do("PATCH", question, object{"pinned": true}).is(200)
	f.get(response).is(200, "in_progress")
	f.do("PATCH", question, object{"content": "No walnuts."}).is(200)
	if got := f.get(response).Body.String(); strings.Contains(got, "in_progress") {
		t.Errorf("the response goes on after an edit: %s", got)
	}
}

func TestFittingKeepsThePinsOfAResentHistory(t *testing.T) {
	f := smallFallback(t, 1000)
	for _, api := range []string{"chat", "responses"} {
		ask := func(chat ...object) (modelGot string) {
			path, body := "/chat/completions", object{"model": "chat", "messages": chat}
			if api == "responses" {
				path, body = "/responses", object{"model": "chat", "input": chat}
			}
			f.do("POST", path, body, "Causeway-Session", api).is(200)
			return <-f.asked
		}
		allergy, messages := says("user", "No nuts."), "sessions/"+api+"/messages"
		ask(allergy)
		first := messages + "/" + f.get(messages).find("id", "msg_")
		chat := slices.Concat([]object{says("system", "Be kind."), allergy, says("assistant", "Noted.")}, smallTalk(40))
		for i, step := range []struct {
			edit          object
			nuts, walnuts int
		}{{object{"pinned": true}, 1, 0}, {object{"content": "No walnuts."}, 0, 1}, {object{"pinned": false}, 0, 0}} {
			f.do("PATCH", first, step.edit).is(200)
			got := ask(append(chat, says("user", fmt.Sprint("Cake ", i, "?")))...)
			fitted := strings.Contains(got, gapNote) && strings.Contains(got, "q39.") && !strings.Contains(got, "q0.")
			if !fitted || strings.Count(got, "No nuts.") != step.nuts || strings.Count(got, "No walnuts.") != step.walnuts {
				t.Errorf("%s after %v: the model got %s", api, step.edit, got)
			}
		}
	}
}
