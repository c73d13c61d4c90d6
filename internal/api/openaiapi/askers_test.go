package openaiapi_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// asks has a person ask in the session "s".
func (f *fixture) asks(user, question string, more object) answer {
	return f.ask(question, more, "Causeway-Session", "s", "Causeway-User", user)
}

func (f *fixture) erase(user string) answer {
	return f.do("POST", "erasures", object{"label": "user=" + user}).is(200)
}

func TestErasureTakesOneAskersTurns(t *testing.T) {
	t.Parallel()
	for name, left := range map[string]string{
		"ann": "rules b1 A late c1 A", "ann-hash": "rules b1 A late c1 A",
		"bob": "rules guest a1 A early late c1 A a2 A", "bob-hash": "rules guest a1 A early late c1 A a2 A",
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.do("POST", "sessions", object{"id": "s"}).is(201)
			f.do("POST", "sessions/s/messages", object{"messages": []object{says("system", "rules"), says("user", "guest")}}).is(201)
			f.asks("ann", "a1", object{"safety_identifier": "ann-hash"}).is(200)
			f.staffSays("s", "early")
			f.asks("bob", "b1", object{"safety_identifier": "bob-hash"}).ignored("")
			f.staffSays("s", "late")
			f.asks("cy", "c1", nil).is(200)
			f.asks("ann", "a2", nil).is(200)
			f.get("/conversations/s").is(200, `"metadata":{"user":"ann"}`)

			f.erase(name).is(200, `"sessions":1`, `"shared_sessions":1`)
			f.shows("s", left)
			f.get("sessions/s").is(200, `"cy"`, "!"+name[:3])
			for _, user := range []string{"ann", "bob"} {
				f.erase(user)
			}
			f.shows("s", "rules late c1 A")
			f.erase("cy").is(200, `"sessions":1`, "!shared_sessions")
			f.get("sessions/s").is(410)
		})
	}
}

func TestErasureEndsTheRunningTurnOfThatAskerOnly(t *testing.T) {
	t.Parallel()
	for erased, want := range map[string]string{"bob": "a1 A", "ann": "b1 A b2 A"} {
		t.Run(erased, func(t *testing.T) {
			f := newFixture(t)
			f.asks("ann", "a1", nil).is(200)
			f.asks("bob", "b1", nil).is(200)
			<-f.asked
			<-f.asked
			resume, answered := f.pause(), make(chan answer)
			go func() { answered <- f.asks("bob", "b2", nil) }()
			<-f.asked
			f.erase(erased)
			resume()
			if a := <-answered; strings.Contains(a.Body.String(), "session_erased") != (erased == "bob") {
				t.Errorf("got %d %s", a.Code, a.Body)
			}
			f.shows("s", want)
		})
	}
}

// Both requests find no session, and only one of them opens it.
func TestFirstAskersAtTheSameMomentKeepTheirNames(t *testing.T) {
	f := newFixture(t)
	f.do("POST", "sessions", object{"id": "s"}).is(201)
	resume, answered := f.pause(), make(chan answer)
	go func() { answered <- f.asks("ann", "a1", nil) }()
	<-f.asked
	f.do("PATCH", "sessions/s/labels", object{"user": "bob"}, "Idempotency-Key", "asker-1").is(200) // as his turn does
	resume()
	(<-answered).is(200)
	f.asks("bob", "b1", nil).is(200)
	f.erase("ann").is(200, `"shared_sessions":1`)
	f.shows("s", "b1 A")
}

func TestNewMetadataKeepsTheAskers(t *testing.T) {
	f := newFixture(t)
	f.asks("ann", "a1", nil).is(200)
	f.asks("bob", "b1", nil).is(200)
	f.do("POST", "/conversations/s", object{"metadata": object{"user": "cy"}}).is(200)
	f.erase("bob").is(200, `"shared_sessions":1`)
	f.shows("s", "a1 A")
}

// Release 0.6.0 has dropped the names of such a session. People who ask in it now can be erased.
func TestSessionWithoutNamesGetsNewOnes(t *testing.T) {
	f := newFixture(t)
	f.do("POST", "sessions", object{"id": "s", "labels": object{"user.shared": "yes"}}).is(201)
	f.do("POST", "sessions/s/messages", says("user", "old")).is(201)
	f.asks("ann", "a1", nil).is(200)
	f.erase("ann").is(200, `"shared_sessions":1`)
	f.shows("s", "old")
	f.get("sessions?label=user.shared=yes").is(200, `"id":"s"`)
}

func TestAskerWithoutRoomForHerNameIsTold(t *testing.T) {
	f := newFixture(t)
	for i := range 49 {
		a := f.asks(fmt.Sprint("user", i), "hi", nil).is(200)
		if told := strings.Contains(a.Header().Get("Causeway-Ignored"), "labels"); told != (i == 48) {
			t.Errorf("asker %d is told of a lost name: %v", i, told)
		}
	}
	f.asks("user7", "hi", nil).ignored("")
}

func TestFirstAskerOwnsOnlyTheBeginning(t *testing.T) {
	f := newFixture(t)
	f.asks("ann", "a1", nil).is(200)
	f.asks("bob", "b1", nil).is(200)
	f.do("POST", "sessions/s/clear", nil).is(200)
	f.staffSays("s", "later")
	f.do("POST", "/conversations/s/items", object{"items": []object{says("system", "rules")}}, "Causeway-User", "ann").is(200)
	f.do("POST", "/conversations/s", object{"metadata": object{"user": "ann", "title": "Cakes"}}).is(200, `"user":"ann"`)
	f.erase("ann").is(200, `"shared_sessions":1`)
	f.shows("s", "later rules")
}

func TestRetryBringsNoErasedNameBack(t *testing.T) {
	f := newFixture(t)
	f.asks("ann", "a1", nil).is(200)
	add := func() {
		f.do("POST", "/conversations/s/items", object{"items": []object{says("user", "b1")}}, "Causeway-User", "bob", "Idempotency-Key", "k").is(200)
	}
	add()
	f.erase("bob").is(200, `"shared_sessions":1`)
	add()
	f.get("sessions/s").is(200, "!bob")
}

func TestNamelessCopyGoesWithAnyAsker(t *testing.T) {
	f := newFixture(t)
	f.asks("ann", "a1", nil).is(200)
	f.asks("bob", "b1", nil).is(200)
	var page struct{ Data []object }
	f.check(json.Unmarshal(f.get("/conversations/s/items?order=asc").is(200).Body.Bytes(), &page))
	f.ask(append(page.Data, says("user", "sum up")), nil).is(200)
	f.do("POST", "/conversations", object{"items": page.Data}).is(200)
	for _, label := range []string{"user=ann", "user=bob"} {
		f.get("sessions?label="+label).is(200, "chain_", "conv_")
	}
	f.get("sessions?label=user.mixed=yes").is(200, "chain_", "conv_", `!"id":"s"`)
	f.erase("bob").is(200, `"sessions":3`, `"shared_sessions":1`)
	f.get("sessions").is(200, "!chain_", "!conv_")
}

func TestCopyOfSeveralPeopleIsMarked(t *testing.T) {
	t.Parallel()
	for second, want := range map[string]string{"ann": "!chain_", "bob": "chain_"} {
		t.Run(second, func(t *testing.T) {
			f := newFixture(t)
			var items []object
			for id, user := range map[string]string{"one": "ann", "two": second} {
				f.ask("in "+id, nil, "Causeway-Session", id, "Causeway-User", user).is(200)
				var page struct{ Data []object }
				f.check(json.Unmarshal(f.get("/conversations/"+id+"/items?order=asc").is(200).Body.Bytes(), &page))
				items = append(items, page.Data...)
			}
			f.ask(append(items, says("user", "sum up")), nil).is(200)
			f.get("sessions?label=user.mixed=yes").is(200, want)
		})
	}
}
