package openaiapi_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestPinHidesNoConcurrentEdit(t *testing.T) {
	t.Parallel()
	base := newSites(t)
	for _, editedBefore := range []bool{false, true} {
		s := base.fresh(t)
		s.say(office, nil, "<q1>")
		id := s.idsOf(office, "q1")[0]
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
				s.edit(shop, s.idsOf(shop, "q2")[0], object{"pinned": true})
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
