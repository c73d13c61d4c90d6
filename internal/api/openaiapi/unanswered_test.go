package openaiapi_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/png"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
)

// outage is a model that can be down.
type outage struct {
	*slowModel
	breaks atomic.Bool
}

func (m *outage) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !m.breaks.Load() {
		m.slowModel.ServeHTTP(w, r)
		return
	}
	w.WriteHeader(http.StatusServiceUnavailable)
}

// failingSites are sites whose model can fail.
type failingSites struct {
	sites
	outage *outage
}

func newFailingSites(t *testing.T) failingSites {
	t.Parallel()
	s := failingSites{sites: newSites(t)}
	s.outage = &outage{slowModel: s.model}
	for _, f := range s.nodes {
		f.open(s.outage, 0)
	}
	return s
}

// way is how a program asks.
type way struct {
	api            string // chat, responses, stored (history), or conversation
	stream, hasKey bool
}

func allWays() (ways []way) {
	for _, api := range []string{"chat", "responses", "stored", "conversation"} {
		for i := range 4 {
			ways = append(ways, way{api, i&1 != 0, i&2 != 0})
		}
	}
	return ways
}

// try sends a chat in one way, and wants a status. With 503 the model fails.
func (s *failingSites) try(site int, w way, status int, chat ...object) {
	s.t.Helper()
	s.outage.breaks.Store(status == 503)
	s.responses = w.api != "chat"
	path, body := s.request(chat)
	headers := []string{"Causeway-Session", s.name}
	switch w.api {
	case "stored":
		headers = append(headers, "Causeway-History", "stored")
	case "conversation":
		path, body = s.request(chat[len(chat)-1:])
		body["conversation"] = s.name
	}
	body["stream"] = w.stream
	if w.hasKey {
		headers = append(headers, "Idempotency-Key", s.name+strings.Trim(marksIn(chat[len(chat)-1])[0], "<>"))
	}
	s.clock.Add(100)
	s.nodes[site].do("POST", path, body, headers...).is(status)
}

// waits checks whether both sites have the session on the waiting list.
func (s *failingSites) waits(want bool) {
	s.t.Helper()
	for _, site := range []int{office, shop} {
		if doc := s.nodes[site].get(s.path("")).Body.String(); strings.Contains(doc, `"waiting.failed":"yes"`) != want {
			s.t.Fatalf("site %d has %s, want waiting: %v", site, doc, want)
		}
	}
}

func TestFailedQuestionIsStoredOnceAndWaits(t *testing.T) {
	base := newFailingSites(t)
	q1, a1, q2, a2, q3 := says("user", "<q1>"), says("assistant", "Answer <a1>"), says("user", "<q2>"), says("assistant", "Answer <a2>"), says("user", "<q3>")
	for name, test := range map[string]func(s *failingSites, w way){
		"retries at one site": func(s *failingSites, w way) {
			s.try(shop, w, 503, q1, a1, q2)
			s.have("q1 a1 q2")
			s.waits(true)
			s.try(shop, w, 200, q1, a1, q2)
		},
		"a retry at a site that has the question": func(s *failingSites, w way) {
			s.sync()
			s.try(office, w, 200, q1, a1, q2)
		},
		"a retry at a site that is cut off": func(s *failingSites, w way) { s.try(office, w, 200, q1, a1, q2) },
		"both sites fail, and the second answers in the cut": func(s *failingSites, w way) {
			s.try(office, w, 503, q1, a1, q2)
			s.try(office, w, 200, q1, a1, q2)
		},
		"both sites fail, and the first answers in the cut": func(s *failingSites, w way) {
			s.try(office, w, 503, q1, a1, q2)
			s.try(shop, w, 200, q1, a1, q2)
		},
		"both sites fail until the sync": func(s *failingSites, w way) {
			s.try(office, w, 503, q1, a1, q2)
			s.have("q1 a1 q2")
			s.waits(true)
			s.try(office, w, 200, q1, a1, q2)
		},
	} {
		for _, w := range allWays() {
			t.Run(fmt.Sprint(name, w), func(t *testing.T) {
				s := &failingSites{base.fresh(t), base.outage}
				s.try(office, way{api: "chat"}, 200, q1)
				s.sync()
				s.try(shop, w, 503, q1, a1, q2)
				test(s, w)
				s.have("q1 a1 q2 a2")
				s.waits(false)
				s.try(shop, w, 200, q1, a1, q2, a2, q3)
				s.have("q1 a1 q2 a2 q3 a3")
			})
		}
	}
}

func TestWhatEndsTheWaitOfAQuestion(t *testing.T) {
	base := newFailingSites(t)
	q1, q2, q3, a2 := says("user", "<q1>"), says("user", "<q2>"), says("user", "<q3>"), says("assistant", "Answer <a2>")
	chat, keyed := way{api: "chat"}, way{api: "chat", hasKey: true}
	for name, test := range map[string]struct {
		do    func(s *failingSites)
		has   string
		waits bool
	}{
		"a retry of the first request": {func(s *failingSites) { s.try(shop, chat, 200, q1) }, "q1 a1", false},
		"a later turn that resends it": {func(s *failingSites) {
			s.try(shop, chat, 503, q1, q2)
			s.try(shop, chat, 200, q1, q2)
		}, "q1 q2 a2", false},
		"a later turn that resends it at another site": {func(s *failingSites) { s.try(office, chat, 200, q1, q2) }, "q1 q2 a2", false},
		"a later turn of the stored history":           {func(s *failingSites) { s.try(shop, way{api: "stored"}, 200, q2) }, "q1 q2 a2", false},
		"no turn at another site that lacks it":        {func(s *failingSites) { s.try(office, chat, 200, q2) }, "q1 q2 a2", true},
		"no turn whose model did not get it": {func(s *failingSites) {
			s.try(shop, chat, 200, q2)
			s.try(shop, chat, 503, q2, a2, q3)
			s.try(shop, chat, 200, q2, a2, q3)
		}, "q1 q2 a2 q3 a3", true},
		"a retry with its key behind another turn": {func(s *failingSites) {
			s.try(shop, chat, 200, q2)
			s.try(shop, keyed, 200, q1)
		}, "q1 q2 a2 a1", false},
		"the same words after its answer are a new question": {func(s *failingSites) {
			s.try(shop, chat, 200, q1)
			s.try(shop, way{api: "conversation"}, 503, q1)
		}, "q1 a1 q1", true},
		"a retry of a tool's result": {func(s *failingSites) {
			s.outage.breaks.Store(false)
			called := s.ask(shop, q1, says("user", lookUp+"<q2>"))
			called = append(called, object{"role": "tool", "tool_call_id": "call_2", "content": "<r3>"})
			s.try(shop, way{api: "stored"}, 503, called...)
			s.try(shop, way{api: "stored"}, 200, called...)
		}, "q1 q2 c2 r3 a3", false},
	} {
		t.Run(name, func(t *testing.T) {
			s := &failingSites{base.fresh(t), base.outage}
			s.do(office, "POST", "sessions", object{"id": s.name})
			s.sync()
			s.try(shop, keyed, 503, q1)
			test.do(s)
			s.have(test.has)
			s.waits(test.waits)
		})
	}
}

func TestEarlierWordsAtAnotherSiteAreNoRetry(t *testing.T) {
	s := newFailingSites(t)
	in := way{api: "conversation"}
	s.do(office, "POST", "sessions", object{"id": s.name})
	s.sync()
	s.try(office, in, 200, says("user", "<q1>"))
	s.tick()
	s.try(shop, in, 503, says("user", "<q1>"))
	s.have("q1 a1 q1")
	s.waits(true)
}

func TestFailedTurnsThatStoreNothing(t *testing.T) {
	t.Parallel()
	var status atomic.Int32
	f := (&fixture{t: t}).open(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(int(status.Load())) }), 0)
	id := f.conversation()
	for _, refusal := range []int32{400, 429} {
		status.Store(refusal)
		f.ask("one", object{"conversation": id}).is(int(refusal))
	}
	status.Store(503)
	f.ask("one", object{"conversation": id, "store": false}).is(503)
	f.ask("one", nil).is(503)
	f.holds(id, 0)
	f.get("sessions").is(200, "!waiting", "!chain_")
}

func TestStoppedTurnThatFailsStoresNothing(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	f.down.Store(true)
	resume := f.pause()
	f.giveUp(object{"model": "chat", "input": "one", "conversation": id})
	resume()
	f.check(f.server.Drain(t.Context(), func() {}))
	f.get("sessions/"+id).is(200, `"message_count":0,`, "!waiting")
}

// photoOf returns a question with a picture of a width.
func (f *fixture) photoOf(width int) []object {
	var picture bytes.Buffer
	f.check(png.Encode(&picture, image.NewGray(image.Rect(0, 0, width, 32))))
	data := base64.StdEncoding.EncodeToString(picture.Bytes())
	return []object{{"role": "user", "content": []object{{"type": "input_text", "text": "rash"}, {"type": "input_image", "image_url": "data:image/png;base64," + data}}}}
}

func TestFailedPhotoDoesNotEndTheChat(t *testing.T) {
	f := newFixture(t)
	f.down.Store(true)
	cloud, site := httptest.NewServer(http.HandlerFunc(f.model)), httptest.NewServer(scripted.Model{})
	t.Cleanup(cloud.Close)
	t.Cleanup(site.Close)
	pool, err := modelserver.New(t.Context(), modelserver.Config{"chat": {
		{URL: cloud.URL, API: "chat", Model: "large", Spaces: []string{"*"}},
		{URL: site.URL, API: "chat", Model: "small", Spaces: []string{"*"}, Media: "none"},
	}}, modelserver.Options{FirstProbe: time.Hour})
	f.check(err)
	t.Cleanup(pool.Close)
	f.options.Models = pool
	f.start()
	id := f.conversation()
	for range 2 {
		f.ask(f.photoOf(32), object{"conversation": id}).is(503, "model_unavailable")
	}
	f.holds(id, 1)
	f.ask("Hello?", object{"conversation": id}).is(200, "rash", "left out", "Hello?")
	f.get("sessions/"+id).is(200, "waiting.failed")
	f.do("POST", "sessions/"+id+"/messages", says("assistant", "Call us.")).is(201)
	f.ask("Thanks.", object{"conversation": id}).is(200)
	f.get("sessions/"+id).is(200, "!waiting")
}

func TestPhotoThatAModelGetsEndsItsWait(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	in := object{"conversation": id, "model": "responses"}
	link := []object{{"type": "input_text", "text": "mole"}, {"type": "input_image", "image_url": "https://photos.test/mole.png"}}
	f.do("POST", "sessions/"+id+"/messages", object{"messages": []object{{"role": "user", "content": link}, says("assistant", "Fine.")}}).is(201)
	f.down.Store(true)
	f.ask(f.photoOf(32), in).is(503)
	f.down.Store(false)
	f.ask("Hello?", in).is(200, "mole", "left out", "rash")
	f.get("sessions/"+id).is(200, "!waiting")
}

func TestOnlyTheSameQuestionOfTheSamePersonIsARetry(t *testing.T) {
	f := newFixture(t)
	id := f.conversation()
	f.down.Store(true)
	for i, q := range []struct {
		width     int
		user, key string
	}{{32, "ann", "k"}, {33, "ann", "k"}, {33, "bob", "l"}} {
		for range 2 {
			f.ask(f.photoOf(q.width), object{"conversation": id, "user": q.user}, "Idempotency-Key", q.key).is(503)
			f.holds(id, i+1)
		}
	}
	changes := f.get("sessions/" + id + "/changes").is(200).Body.String()
	if strings.Count(changes, `"waiting.failed":"yes"`) != strings.Count(changes, `"role":"user"`) {
		t.Errorf("want a write of the label for each question, and none for a retry, in %.2000s", changes)
	}
}

func TestFailedQuestionOfACustomer(t *testing.T) {
	f := newFixture(t)
	customer := []string{"Authorization", "Bearer write:shop/conv_* ask:chat|user"}
	for _, how := range []string{"conversation", "previous_response_id", "background"} {
		id := f.conversation()
		first := f.ask("one", object{"conversation": id}).id()
		more := object{"conversation": id, "stream": true, "background": how == "background"}
		if how == "previous_response_id" {
			more = object{how: first, "stream": true}
		}
		f.breaks.Store(true)
		f.ask("two", more, customer...).is(200, "response.failed")
		f.get("sessions/"+id).is(200, "waiting.failed")
		f.breaks.Store(false)
		if how != "background" {
			f.ask("two", more, customer...).is(200, `said: "one", "two".`)
			f.holds(id, 6)
		} else {
			f.ask("three", more, customer...).is(200, `said: "one", "two`)
		}
		f.get("sessions/"+id).is(200, "!waiting")
		f.get("sessions/"+id+"/messages").is(200, "!aside")
	}
}

func TestDeletingAResponseTakesItsFailedQuestion(t *testing.T) {
	f := newFixture(t)
	for _, retries := range []bool{false, true} {
		id := f.conversation()
		in := object{"conversation": id, "stream": true}
		f.breaks.Store(true)
		response := f.ask("secret", in).is(200, "response.failed").id()
		f.breaks.Store(false)
		if retries {
			response = f.ask("secret", in).is(200, "response.completed").id()
		}
		f.do("DELETE", "/responses/"+response, nil).is(200)
		f.get("sessions/"+id+"/messages").is(200, "!secret")
	}
}

// refusing has a model that takes links, and that refuses each request with a text by an error.
func refusing(t *testing.T, text, refusal string) *fixture {
	f := newFixture(t)
	cloud := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil && !f.down.Load() && bytes.Contains(body, []byte(text)) {
			http.Error(w, refusal, http.StatusBadRequest)
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		f.model(w, r)
	}))
	t.Cleanup(cloud.Close)
	pool, err := modelserver.New(t.Context(), modelserver.Config{"chat": {
		{URL: cloud.URL, API: "chat", Model: "large", Spaces: []string{"*"}, Media: "links"},
	}}, modelserver.Options{FirstProbe: time.Hour})
	f.check(err)
	t.Cleanup(pool.Close)
	f.options.Models = pool
	f.start()
	return f
}

func TestRefusedQuestionDoesNotEndTheChat(t *testing.T) {
	f := refusing(t, "poison", `{"error":{"code":"content_filter","message":"Filtered."}}`)
	for _, how := range []string{"conversation", "stream", "previous_response_id"} {
		id := f.conversation()
		in := object{"conversation": id}
		f.down.Store(true)
		f.ask("one", in).is(503)
		f.down.Store(false)
		first := f.ask("one", in).id()
		next := func(response string) object {
			if how == "previous_response_id" {
				return object{how: response}
			}
			return object{"conversation": id, "stream": how == "stream"}
		}
		f.down.Store(true)
		f.ask("poison", next(first)).is(503)
		f.down.Store(false)
		f.ask("poison", next(first)).is(400, "content_filter")
		second := f.ask("two", next(first)).is(200, `said: "one", "two".`)
		second.ignored("history")
		third := f.ask("three", next(second.id())).is(200, `said: "one", "two", "three".`).id()
		f.get("sessions/"+id).is(200, "waiting.failed")
		f.do("POST", "sessions/"+id+"/messages", says("assistant", "Call us.")).is(201)
		f.ask("four", next(third)).is(200, `"three", "four".`)
		f.get("sessions/"+id).is(200, "!waiting")
		f.ask("more poison", in).is(400, "content_filter")
	}
}

func TestExpiredLinkOfAFailedQuestionDoesNotEndTheChat(t *testing.T) {
	f := refusing(t, "expired.png", `{"error":{"code":"invalid_image_url","message":"Error while downloading the image."}}`)
	photo := []object{{"role": "user", "content": []object{{"type": "input_text", "text": "rash"},
		{"type": "input_image", "image_url": "https://photos.test/expired.png"}}}}
	for _, how := range []string{"conversation", "previous_response_id"} {
		id := f.conversation()
		in := object{"conversation": id}
		first := f.ask("one", in).id()
		if how == "previous_response_id" {
			in = object{how: first}
		}
		f.down.Store(true)
		f.ask(photo, in).is(503)
		f.down.Store(false)
		f.ask(photo, in).is(400, "invalid_image_url")
		f.ask("Hello?", in).is(200, "!rash", "Hello?").ignored("history")
		in["truncation"] = "auto" // a fitted history loses only the link
		f.ask("Hello?", in).is(200, "rash", "left out", "Hello?").ignored("history")
		f.get("sessions/"+id).is(200, "waiting.failed")
	}
}

func TestQuestionThatFittingLeavesOutStillWaits(t *testing.T) {
	f := smallFallback(t, 1000)
	for question, label := range map[string]string{"Is it urgent?": "!waiting", ingredients[:2000]: "waiting.failed"} {
		id := f.conversation()
		in := object{"conversation": id}
		f.do("POST", "sessions/"+id+"/messages", object{"messages": smallTalk(40)}).is(201)
		f.down.Store(true)
		f.ask(question, in).is(503)
		f.down.Store(false)
		f.ask(ingredients[len(ingredients)-1500:], in).is(200).ignored("history")
		f.get("sessions/"+id).is(200, label)
	}
}
