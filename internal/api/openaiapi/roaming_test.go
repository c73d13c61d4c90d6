package openaiapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/copies"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// TestRoamingChatsMatchOneNode draws a chat that moves between two sites, and sends each request to a single node too. After the
// sync the sites must have what that node has. Questions are marked <q1>, the model's answers <a1>, and the program's own words <o1>.
//
//test:norace makes thousands of requests, one at a time
func TestRoamingChatsMatchOneNode(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	met := map[string]int{}
	rapid.Check(t, func(rt *rapid.T) {
		r := &roaming{T: rt, sites: s.fresh(rt), met: met, redacted: map[string]bool{}, own: map[string]bool{}}
		r.responses = rapid.Bool().Draw(rt, "responses")
		r.cut = rapid.IntRange(0, 4).Draw(rt, "cut") == 0
		r.turn()
		r.cut = true
		for range rapid.IntRange(1, 6).Draw(rt, "steps") {
			r.step(rapid.SampledFrom(roamingSteps).Draw(rt, "step"))
			if rapid.Bool().Draw(rt, "moves") {
				r.site = 1 - r.site
			}
			r.turn()
		}
		if rapid.IntRange(0, 3).Draw(rt, "redacts a copy") == 0 { // the other steps seldom lead there
			r.step("redact a copy")
		}
		r.compare()
	})
	t.Logf("met: %v", met)
	for _, what := range []string{"copies", "redacted copies", "stopped turns", "own turns"} {
		if met[what] == 0 && !t.Failed() {
			t.Errorf("no chat had %s", what)
		}
	}
}

var roamingSteps = []string{"nothing", "nothing", "own turn", "trim", "reword", "reword the last turn", "redact", "redact", "second tab", "stop", "tool", "result", "heal"}

const (
	office = iota
	shop
	single
)

// failer is a test, or one case of a property.
type failer interface {
	Helper()
	Fatalf(string, ...any)
}

// sites are an office and a shop that sync on request, and a node that is alone. They share a clock and a model.
type sites struct {
	t         failer
	nodes     [3]*fixture
	model     *slowModel
	clock     *atomic.Uint64
	name      string // of the session
	responses bool   // the program uses that API
}

func newSites(t *testing.T) sites {
	s := sites{model: &slowModel{asked: make(chan struct{}), goOn: make(chan struct{})}, clock: &atomic.Uint64{}}
	s.clock.Store(uint64(time.Now().UnixMilli()))
	for i, origin := range []vclock.Origin{"office~00000000", "shop~00000000", "single~00000000"} {
		s.nodes[i] = &fixture{t: t}
		s.nodes[i].node.Origin = origin
		s.nodes[i].node.Clock = func() replica.Now { return replica.Now{Wall: s.clock.Load(), Trust: clocksync.Synced} }
		s.nodes[i].open(s.model, 0)
	}
	return s.fresh(t)
}

// fresh returns the same sites with another session.
func (s sites) fresh(t failer) sites {
	s.t, s.name = t, fmt.Sprint("s", s.clock.Add(1))
	return s
}

// slowModel answers <q1> with <a1>, calls a tool for lookUp, and waits if it is asked to answer slowly.
type slowModel struct{ asked, goOn chan struct{} }

const slowly = "Slowly: "

func (m *slowModel) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request struct{ Messages []object }
	if r.Method != http.MethodPost || json.NewDecoder(r.Body).Decode(&request) != nil {
		http.NotFound(w, r)
		return
	}
	lines := strings.Split(textOf(request.Messages[len(request.Messages)-1]), "\n")
	last := lines[len(lines)-1]
	number := strings.Trim(markPattern.FindString(last), "<qr>")
	if strings.HasPrefix(last, slowly) {
		m.asked <- struct{}{}
		<-m.goOn
	}
	answer, reason := says("assistant", "Answer <a"+number+">"), "stop"
	if strings.HasPrefix(last, lookUp) {
		answer, reason = calling("call_"+number, "<c"+number+">"), "tool_calls"
	}
	chunk, _ := json.Marshal(object{"choices": []object{{"index": 0, "delta": answer, "finish_reason": reason}}})
	w.Header().Set("Content-Type", "text/event-stream")
	fmt.Fprintf(w, "data: %s\n\ndata: [DONE]\n\n", chunk)
}

func (s *sites) do(site int, method, path string, body object) answer {
	s.t.Helper()
	a := s.nodes[site].do(method, path, body, "Causeway-Session", s.name)
	if a.Code/100 != 2 {
		s.t.Fatalf("%s %s: %d %s", method, path, a.Code, a.Body)
	}
	return a
}

func (s *sites) request(chat []object) (path string, body object) {
	if s.responses {
		return "/responses", responsesRequest(chat)
	}
	return "/chat/completions", chatRequest(chat)
}

// ask sends a chat to a site, and returns it with the answer.
func (s *sites) ask(site int, chat ...object) []object {
	s.t.Helper()
	path, body := s.request(chat)
	return append(slices.Clone(chat), answerIn(s.do(site, "POST", path, body), s.responses))
}

// say lets time pass, and then adds a turn to a chat.
func (s *sites) say(site int, chat []object, question string) []object {
	s.t.Helper()
	s.tick()
	return s.ask(site, append(slices.Clone(chat), says("user", question))...)
}

func (s *sites) tick() { s.clock.Add(10_000) }

// leave sends a chat that ends with a slow question, and leaves before the answer. The model then waits for goOn.
func (s *sites) leave(site int, chat []object) {
	ctx, leave := context.WithCancel(s.nodes[site].t.Context())
	go func() {
		<-s.model.asked
		leave()
	}()
	path, body := s.request(chat)
	s.nodes[site].send(ctx, "POST", path, body, "Causeway-Session", s.name)
}

// await returns when a site shows a mark.
func (s *sites) await(site int, mark string) {
	for deadline := time.Now().Add(time.Minute); !slices.Contains(s.marks(site), mark); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Fatalf("%s is not stored", mark)
		}
	}
}

func (s *sites) messages(site int, query string) []object {
	s.t.Helper()
	a := s.nodes[site].get("sessions/" + s.name + "/messages?limit=1000" + query)
	var page struct{ Messages []object }
	if a.Code == http.StatusNotFound {
		return nil
	}
	if err := json.Unmarshal(a.Body.Bytes(), &page); err != nil || a.Code != http.StatusOK {
		s.t.Fatalf("read messages: %d %s", a.Code, a.Body)
	}
	return page.Messages
}

func (s *sites) marks(site int) []string { return marksIn(s.messages(site, "")) }

// idsOf returns the messages that have a mark at a site.
func (s *sites) idsOf(site int, mark string) (ids []string) {
	for _, message := range s.messages(site, "") {
		if slices.Contains(marksIn(message), mark) {
			ids = append(ids, message["id"].(string))
		}
	}
	return ids
}

// redact redacts the messages that have a mark at a site, and returns their ids. The text leaves the site's disk at once.
func (s *sites) redact(site int, mark string) []string {
	ids := s.idsOf(site, mark)
	for _, id := range ids {
		s.do(site, "DELETE", "sessions/"+s.name+"/messages/"+id, nil)
	}
	s.scrub(site)
	return ids
}

func (s *sites) scrub(site int) { s.scrubHeld(site, s.version(site)) }

// scrubHeld scrubs a site which knows that the core holds a version.
func (s *sites) scrubHeld(site int, held vclock.Vector) {
	s.check(s.nodes[site].node.Update(func(tx session.Tx) error {
		_, err := purge.Scrub(tx, replica.Gone{Space: "shop", Session: s.name}, held)
		return err
	}))
}

func (s *sites) version(site int) (v vclock.Vector) {
	s.check(s.nodes[site].node.Update(func(tx session.Tx) (err error) {
		v, err = session.Vector(tx, "shop", s.name)
		return err
	}))
	return v
}

func (s *sites) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("%v", err)
	}
}

func (s *sites) pull(site int) {
	s.check(s.nodes[site].node.Pull(&s.nodes[1-site].node.Service, "shop"))
}

// sync mends the link, with the office as the core.
func (s *sites) sync() {
	s.settleOffice()
	s.pull(shop)
}

// settle does what the sweep of a core node does about hearsay.
func (f *fixture) settle() error {
	for range 20 {
		var cmds []session.Command
		err := f.node.Update(func(tx session.Tx) error {
			notes, err := session.UnsettledFrom(tx, nil, -1)
			for i := 0; i < len(notes) && err == nil && len(cmds) == 0; i++ {
				if cmds, err = copies.Next(tx, notes[i], "core"); len(cmds) == 0 && err == nil {
					err = notes[i].Drop(tx)
				}
			}
			return err
		})
		for i := 0; i < len(cmds) && err == nil; i++ {
			_, err = f.node.Write(f.t.Context(), cmds[i], service.Local)
		}
		if len(cmds) == 0 || err != nil {
			return err
		}
	}
	return fmt.Errorf("%s is never done with settling", f.node.Origin)
}

// roaming is one drawn chat.
type roaming struct {
	*rapid.T
	sites
	met         map[string]int
	site, count int
	cut         bool
	chat, tab   []object

	redacted map[string]bool
	own      map[string]bool // the program's own words that a site has stored
	stopped  []string        // questions and answers
	resent   []string        // the stopped questions that the program has kept

	unsynced  [2][]string // the stopped marks that only this site has
	continued []string    // the stopped marks behind which their site has stored a turn before the sync
}

func (r *roaming) mark(kind string) string {
	r.count++
	return fmt.Sprintf("<%s%d>", kind, r.count)
}

// send sends a chat to a site and to the single node.
func (r *roaming) send(site int, chat []object) []object {
	r.ask(single, chat...)
	chat = r.ask(site, chat...)
	has := r.marks(site)
	r.Logf("%d gets %v, and has %v", site, marksIn(chat), has)
	r.continued = append(r.continued, r.unsynced[site]...)
	for _, mark := range has {
		if mark[1] == 'o' {
			r.own[mark] = true
		}
	}
	if !r.cut {
		r.sync()
	}
	return chat
}

func (r *roaming) turn() {
	r.tick()
	r.chat = r.send(r.site, append(r.chat, says("user", "Question "+r.mark("q"))))
}

func (r *roaming) step(step string) {
	r.tick()
	switch step {
	case "own turn":
		r.chat = append(r.chat, says("user", r.mark("o")), says("assistant", r.mark("o")))
	case "trim":
		r.chat = r.chat[rapid.IntRange(0, len(r.chat)-1).Draw(r.T, "from"):]
		for r.chat[0]["role"] == "tool" || r.chat[0]["tool_calls"] != nil {
			r.chat = r.chat[1:]
		}
	case "reword":
		r.reword(0)
	case "reword the last turn":
		r.reword(max(len(r.chat)-2, 0))
	case "redact":
		r.redactOne(rapid.IntRange(office, shop).Draw(r.T, "site"), 0)
	case "redact a copy":
		r.turn()
		r.site = 1 - r.site
		r.turn()
		r.redactOne(r.site, r.count-1)
	case "second tab":
		r.tab = r.send(rapid.IntRange(office, shop).Draw(r.T, "site"), append(r.tab, says("user", "Question "+r.mark("q"))))
	case "stop":
		r.stop()
	case "tool":
		r.chat = r.send(r.site, append(r.chat, says("user", lookUp+r.mark("q"))))
		r.tick()
		r.site = rapid.IntRange(office, shop).Draw(r.T, "site")
		id, _ := callIn(r.chat[len(r.chat)-1])
		r.chat = r.send(r.site, append(r.chat, object{"role": "tool", "tool_call_id": id, "content": r.mark("r")}))
	case "result": // it comes with the next question
		r.chat = r.send(r.site, append(r.chat, says("user", lookUp+r.mark("q"))))
		id, _ := callIn(r.chat[len(r.chat)-1])
		r.chat = append(r.chat, object{"role": "tool", "tool_call_id": id, "content": r.mark("o")})
	case "heal":
		r.sync()
		r.unsynced = [2][]string{}
	}
}

func (r *roaming) reword(from int) {
	for i := from; i < len(r.chat); i++ {
		if text := textOf(r.chat[i]); text != "" {
			r.chat[i] = maps.Clone(r.chat[i])
			r.chat[i]["content"] = "In short: " + text
		}
	}
}

// redactOne redacts a question or an answer at a site. The other half of the turn stays, and shows whose copy it is.
// turn is the number in the marks of that turn, or 0 for any.
func (r *roaming) redactOne(site, turn int) {
	shown := r.marks(site)
	marks := slices.DeleteFunc(slices.Clone(shown), func(mark string) bool {
		question, answer := "<q"+mark[2:], "<a"+mark[2:]
		return !slices.Contains(shown, question) || !slices.Contains(shown, answer) || r.redacted[question] || r.redacted[answer] ||
			slices.Contains(r.stopped, mark) || turn != 0 && question != fmt.Sprintf("<q%d>", turn)
	})
	if len(marks) == 0 {
		return
	}
	mark := rapid.SampledFrom(marks).Draw(r.T, "redacted")
	r.redacted[mark] = true
	r.redact(single, mark)
	if slices.ContainsFunc(r.redact(site, mark), session.IsHearsay) {
		r.met["redacted copies"]++
	}
}

// stop leaves a turn at one site, and asks anew at the other one.
func (r *roaming) stop() {
	question := r.mark("q")
	answer, chat := "<a"+question[2:], append(slices.Clone(r.chat), says("user", slowly+question))
	r.leave(r.site, chat)
	r.leave(single, chat)
	if rapid.Bool().Draw(r.T, "resends") {
		r.chat, r.resent = chat, append(r.resent, question)
	}
	r.chat = r.send(1-r.site, append(r.chat, says("user", "Question "+r.mark("q"))))
	r.model.goOn <- struct{}{}
	r.model.goOn <- struct{}{}
	r.await(r.site, answer)
	r.continued, r.unsynced[r.site] = append(r.continued, r.unsynced[r.site]...), []string{question, answer}
	r.site, r.stopped = 1-r.site, append(r.stopped, question, answer)
	r.met["stopped turns"]++
}

func (r *roaming) compare() {
	r.pull(office)
	if marks := r.marks(office); len(slices.Compact(slices.Sorted(slices.Values(marks)))) < len(marks) {
		r.met["copies"]++
	}
	r.sync()
	want, got := r.marks(single), r.marks(office)
	fail := func(what, mark string) { r.Fatalf("%s %s:\none node has %v\nthe sites have %v", mark, what, want, got) }
	if other := r.marks(shop); !slices.Equal(other, got) {
		fail("is what the shop has", fmt.Sprint(other))
	}
	// A node cannot always tell the program's own words from reworded ones, so the sites may have other such words than one node.
	own := func(mark string) bool {
		return mark[1] == 'o' || slices.Contains(r.resent, mark)
	}
	for i, mark := range got {
		switch {
		case slices.Contains(got[:i], mark):
			fail("is doubled", mark)
		case r.redacted[mark]:
			fail("is back", mark)
		case slices.Contains(r.stopped, mark) && !own(mark) && !slices.Contains(r.continued, mark):
			fail("was stopped", mark)
		}
	}
	for _, mark := range want {
		if !slices.Contains(got, mark) && !own(mark) {
			fail("is lost", mark)
		}
	}
	for mark := range r.own {
		r.met["own turns"]++
		if !slices.Contains(got, mark) && (slices.Contains(want, mark) || len(r.redacted) == 0) { // law 1 wins, as at one node
			fail("was stored, and is lost", mark)
		}
	}
	// Nothing ties the turns of two tabs to each other, and the sites' runs are not interleaved. So each tab is compared by itself.
	tab := marksIn(r.tab)
	for _, second := range []bool{false, true} {
		inBoth := func(list, other []string) []string {
			return slices.DeleteFunc(slices.Clone(list), func(mark string) bool {
				return !slices.Contains(other, mark) || slices.Contains(tab, mark) != second
			})
		}
		if !slices.Equal(inBoth(got, want), inBoth(want, got)) {
			fail("is another one", "the order")
		}
	}
}

func chatRequest(chat []object) object {
	return object{"model": "chat", "messages": chat, "tools": []object{{"type": "function", "function": object{"name": "find"}}}}
}

func responsesRequest(chat []object) object {
	var items []object
	for _, message := range chat {
		id, arguments := callIn(message)
		switch {
		case id != "":
			items = append(items, object{"type": "function_call", "call_id": id, "name": "find", "arguments": arguments})
		case message["role"] == "tool":
			items = append(items, object{"type": "function_call_output", "call_id": message["tool_call_id"], "output": message["content"]})
		default:
			items = append(items, says(message["role"].(string), textOf(message)))
		}
	}
	return object{"model": "chat", "input": items, "tools": []object{{"type": "function", "name": "find"}}}
}

// answerIn returns an answer of either API as a message of Chat Completions.
func answerIn(a answer, responses bool) object {
	output := a.said()[0]
	if !responses {
		return output
	}
	if id, calls := output["call_id"].(string); calls {
		return calling(id, marksIn(output)[0])
	}
	return says("assistant", strings.TrimSpace(textOf(output)))
}
