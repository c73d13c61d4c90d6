package openaiapi_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// TestLawsOfResentHistories draws two people's programs in one session, at two sites. It checks the six laws of
// docs/reference/openai.md after each request, by what the HTTP API shows and what the model gets. Each text has a mark such
// as <q7>, so the test knows where each text is without reading the node's rules.
//
//test:norace makes a thousand requests, one at a time
func TestLawsOfResentHistories(t *testing.T) {
	t.Parallel()
	model := &markingModel{}
	var nodes [2]*fixture
	for i, origin := range []vclock.Origin{"office~00000000", "shop~00000000"} {
		nodes[i] = &fixture{t: t}
		nodes[i].node.Origin = origin
		nodes[i].open(model, 0)
	}
	judged := map[string]int{}
	rapid.Check(t, func(rt *rapid.T) {
		w := newWorld(rt, nodes, model, judged)
		w.turn(w.people[0], greeted)
		for range rapid.IntRange(1, 14).Draw(rt, "steps") {
			p := w.people[rapid.SampledFrom([]int{0, 0, 1}).Draw(rt, "person")]
			w.step(p, rapid.SampledFrom(steps).Draw(rt, "step"))
			w.turn(p, w.mark("q"))
		}
		w.heal()
	})
	t.Logf("judged: %v", judged)
	for _, law := range []string{"removed", "erased", "kept", "end", "own turn", "trimmed or reworded"} {
		if judged[law] == 0 && !t.Failed() {
			t.Errorf("no program was judged on %q", law)
		}
	}
}

var steps = []string{"own turn", "own words", "own call", "tool", "tool and own reply", "inner request", "trim", "reword", "staff",
	"first words", "regenerate", "move", "move in a cut", "heal", "redact", "clear", "take back", "erase", "erase in a cut"}

const (
	greeted  = "Hello"
	greeting = "Hello! How can I help you?" // the model's answer to greeted, in every chat
	lookUp   = "Look up "                   // begins a question for which the model calls a tool
)

var markPattern = regexp.MustCompile(`<[a-z]\d+>`)

func marksIn(value any) []string { return markPattern.FindAllString(fmt.Sprint(value), -1) }

// markingModel answers with a new mark, and keeps the last request.
type markingModel struct {
	mu    sync.Mutex
	count int
	got   []object
}

func (m *markingModel) mark(kind string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.count++
	return fmt.Sprintf("<%s%d>", kind, m.count)
}

func (m *markingModel) input() []object {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.got
}

func (m *markingModel) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request struct{ Messages []object }
	if r.Method != http.MethodPost || json.NewDecoder(r.Body).Decode(&request) != nil {
		http.NotFound(w, r)
		return
	}
	m.mu.Lock()
	m.got = request.Messages
	m.mu.Unlock()
	lines := strings.Split(textOf(request.Messages[len(request.Messages)-1]), "\n")
	answer, reason := says("assistant", "Answer "+m.mark("m")), "stop"
	if last := lines[len(lines)-1]; last == greeted {
		answer["content"] = greeting
	} else if strings.HasPrefix(last, lookUp) {
		mark := m.mark("m")
		answer, reason = calling("call_"+strings.Trim(mark, "<>"), mark), "tool_calls"
	}
	chunk, _ := json.Marshal(object{"choices": []object{{"index": 0, "delta": answer, "finish_reason": reason}}})
	w.Header().Set("Content-Type", "text/event-stream")
	fmt.Fprintf(w, "data: %s\n\ndata: [DONE]\n\n", chunk)
}

func textOf(message object) string {
	parts, _ := message["content"].([]any)
	text, _ := message["content"].(string)
	for _, part := range parts {
		text += "\n" + part.(object)["text"].(string)
	}
	return text
}

func calling(id, mark string) object {
	call := object{"index": 0, "id": id, "type": "function", "function": object{"name": "find", "arguments": `{"what":"` + mark + `"}`}}
	return object{"role": "assistant", "tool_calls": []any{call}}
}

// callIn returns the id and the arguments of a message's last tool call, or empty strings.
func callIn(message object) (id, arguments string) {
	calls, _ := message["tool_calls"].([]any)
	if len(calls) == 0 {
		return "", ""
	}
	call := calls[len(calls)-1].(object)
	return call["id"].(string), call["function"].(object)["arguments"].(string)
}

func (w *world) resultOf(call object) object {
	id, arguments := callIn(call)
	mark := w.mark("r")
	w.callOf[mark] = marksIn(arguments)[0]
	return object{"role": "tool", "tool_call_id": id, "content": mark}
}

// person is a program that keeps a chat in the form of Chat Completions.
type person struct {
	name              string
	responses, stored bool // which API it uses, and whether it asks for the stored history
	site              int
	chat              []object
	lastID            string // of its last response
}

// world is one session at two sites, and what the laws say about each mark in it.
type world struct {
	*rapid.T
	*markingModel
	nodes  [2]*fixture
	judged map[string]int
	name   string
	people [2]*person
	cut    bool

	owner   map[string]*person // of each mark that was stored; nil for staff
	had     [2]map[string]bool // the marks that a site has ever shown
	removed [2]map[string]bool // the marks whose removal a site knows
	copied  map[string]bool    // sent to a site that could not know them; such a turn is stored twice until the sync
	again   map[string]bool    // questions that were asked twice; the current question always counts as new
	callOf  map[string]string  // the mark of each result's call
	askers  map[*person]bool   // who has asked since her erasure
	lossy   bool               // something was removed, so a program's own turns may stay out

	unwitnessed  map[string]bool // the marks that a site has stored as hearsay since the last sync
	removedInCut bool
}

func newWorld(rt *rapid.T, nodes [2]*fixture, model *markingModel, judged map[string]int) *world {
	name := strings.Trim(model.mark("s"), "<>")
	w := &world{T: rt, markingModel: model, nodes: nodes, judged: judged, name: name, owner: map[string]*person{},
		had: [2]map[string]bool{{}, {}}, removed: [2]map[string]bool{{}, {}}, copied: map[string]bool{}, again: map[string]bool{},
		callOf: map[string]string{}, unwitnessed: map[string]bool{},
		askers: map[*person]bool{}}
	for i, who := range []string{"ann", "bob"} {
		w.people[i] = &person{name: who + "-" + name, responses: rapid.Bool().Draw(rt, "responses"), stored: rapid.Bool().Draw(rt, "stored")}
	}
	return w
}

func (w *world) step(p *person, step string) {
	switch step {
	case "own turn":
		for range rapid.IntRange(1, 3).Draw(w.T, "turns") {
			answer := rapid.SampledFrom([]string{"Please wait.", w.mark("o")}).Draw(w.T, "answer")
			p.chat = append(p.chat, says("user", w.mark("o")), says("assistant", answer))
		}
	case "own words":
		p.chat = append(p.chat, says("assistant", w.mark("o")))
	case "own call": // with the same id in each turn
		call := calling("call_0", w.mark("o"))
		p.chat = append(p.chat, says("user", w.mark("q")), call, w.resultOf(call))
		p.chat = append(p.chat, w.send(p, p.chat, true))
	case "tool", "tool and own reply", "inner request":
		call := w.turn(p, lookUp+w.mark("q"))
		if step == "inner request" {
			w.send(p, []object{says("user", w.mark("q"))}, false)
		}
		p.chat = append(p.chat, w.resultOf(call))
		if step == "tool and own reply" {
			p.chat = append(p.chat, says("assistant", w.mark("o")))
		} else {
			p.chat = append(p.chat, w.send(p, p.chat, step == "inner request"))
		}
	case "trim":
		p.chat = p.chat[rapid.IntRange(0, len(p.chat)).Draw(w.T, "from"):]
		for len(p.chat) > 0 && p.chat[0]["role"] != "user" {
			p.chat = p.chat[1:]
		}
		w.judged["trimmed or reworded"]++
	case "reword":
		for i, message := range p.chat {
			if text := textOf(message); text != "" {
				p.chat[i] = maps.Clone(message)
				p.chat[i]["content"] = "In short: " + text
			}
		}
		w.judged["trimmed or reworded"]++
	case "staff":
		w.staff(p.site)
	case "first words":
		p.chat = append(p.chat, says("user", w.mark("q")))
		p.chat = append(p.chat, w.send(p, append(slices.Clone(p.chat), says("assistant", "Dear customer,")), false))
	case "regenerate":
		first := w.turn(p, w.mark("q"))
		w.again[marksIn(p.chat[len(p.chat)-2])[0]] = true
		second := w.send(p, p.chat[:len(p.chat)-1], true)
		p.chat[len(p.chat)-1] = rapid.SampledFrom([]object{first, second}).Draw(w.T, "kept")
	case "move", "move in a cut":
		if step == "move in a cut" {
			w.cut = true
			w.turn(p, w.mark("q"))
		}
		p.site = 1 - p.site
	case "heal":
		w.heal()
	default:
		w.remove(p, step)
	}
}

func (w *world) staff(site int) {
	if w.shown(site) == nil { // the session is not open there
		return
	}
	w.do(site, "POST", "sessions/"+w.name+"/messages", object{"role": "assistant", "content": w.mark("h"), "metadata": object{"human": true}})
	w.look(site, nil)
}

// remove takes something out of the session. The programs keep it, and go on resending it.
func (w *world) remove(p *person, step string) {
	w.lossy, w.removedInCut = true, w.cut
	site := p.site
	shown := w.shown(site)
	var gone []string
	switch {
	case step == "erase" || step == "erase in a cut":
		w.erase(p, step == "erase in a cut")
		return
	case step == "take back": // Regenerate, as the guide shows it
		answer := w.turn(p, w.mark("q"))
		w.do(site, "DELETE", "/responses/"+p.lastID, nil)
		p.chat = p.chat[:len(p.chat)-1]
		w.note(site, marksIn(answer))
		w.forgetLost(site, p)
		p.chat = append(p.chat, w.send(p, p.chat, false))
		return
	case len(marksIn(shown)) == 0:
		return
	case step == "clear":
		gone = marksIn(shown)
		w.do(site, "POST", "sessions/"+w.name+"/clear", nil)
	default:
		mark := rapid.SampledFrom(marksIn(shown)).Draw(w.T, "redacted")
		for _, message := range shown {
			if slices.Contains(marksIn(message), mark) {
				gone = append(gone, marksIn(message)...)
				w.do(site, "DELETE", fmt.Sprint("sessions/", w.name, "/messages/", message["id"]), nil)
			}
		}
	}
	w.note(site, gone)
	w.look(site, nil)
	if step == "clear" { // a new tab gets the same greeting as the old one
		w.send(p, []object{says("user", greeted)}, false)
	}
}

// forgetLost notes what went with a deleted response. Its question is to be asked again, and so counts as never stored.
func (w *world) forgetLost(site int, p *person) {
	has := marksIn(w.shown(site))
	for mark := range w.had[site] {
		if !slices.Contains(has, mark) && w.owner[mark] == p {
			w.removed[site][mark] = true
		}
	}
	w.look(site, nil)
	question := marksIn(p.chat[len(p.chat)-1])[0]
	for site := range w.nodes {
		delete(w.had[site], question)
		delete(w.removed[site], question)
	}
	delete(w.owner, question)
}

// erase erases a person (law 2). In a cut, she has asked once more at the site that does not know of the erasure.
func (w *world) erase(p *person, inCut bool) {
	w.heal()
	if inCut && len(w.askers) == 2 {
		w.cut = true
		w.turn(p, w.mark("q"))
	}
	site, whole := 1-p.site, w.askers[p] && len(w.askers) == 1
	answer := w.do(site, "POST", "erasures", object{"label": "user=" + p.name}).Body.String()
	if shared := w.askers[p] && !whole; strings.Contains(answer, `"shared_sessions":1`) != shared {
		w.Fatalf("law 2: the answer is %s, and the session is shared: %v", answer, shared)
	}
	delete(w.askers, p)
	w.sync()
	has := marksIn(w.shown(site))
	for mark, owner := range w.owner {
		if w.copied[mark] && !whole {
			continue
		}
		hers := whole || owner == p
		if hers && slices.Contains(has, mark) {
			w.Fatalf("law 2: %s outlasts the erasure of %s", mark, p.name)
		}
		if !hers && owner != nil && !w.removed[0][mark] && !slices.Contains(has, mark) {
			w.Fatalf("law 2: the erasure of %s has taken %s", p.name, mark)
		}
		w.judged["erased"]++
	}
	for mark := range w.owner { // replies of staff go with the first asker until somebody else has asked
		if !slices.Contains(has, mark) {
			w.removed[0][mark], w.removed[1][mark] = true, true
		}
	}
	w.heal()
}

func (w *world) note(site int, removed []string) {
	for _, mark := range removed {
		w.removed[site][mark] = true
	}
}

func (w *world) do(site int, method, path string, body object, headers ...string) answer {
	a := w.nodes[site].do(method, path, body, headers...)
	if a.Code/100 != 2 {
		w.Fatalf("%s %s: %d %s", method, path, a.Code, a.Body)
	}
	return a
}

// sync mends the link. The office also does the work of a core node: it removes copies, and erases what arrives late.
func (w *world) sync() {
	w.cut = false
	defer w.noteSettled()
	office, shop := &w.nodes[0].node.Service, &w.nodes[1].node.Service
	err := office.Pull(shop, "shop")
	if err == nil {
		err = w.nodes[0].settle()
	}
	if err == nil {
		err = w.nodes[0].eraseDue()
	}
	if err == nil {
		err = shop.Pull(office, "shop")
	}
	if err != nil {
		w.Fatal(err)
	}
	maps.Copy(w.removed[0], w.removed[1])
	maps.Copy(w.removed[1], w.removed[0])
	maps.Copy(w.had[0], w.had[1])
	maps.Copy(w.had[1], w.had[0])
}

// eraseDue does what the sweep of a core node does about erasures. One batch checks only so many of the earlier cases' sessions.
func (f *fixture) eraseDue() error {
	do := session.EraseDue{Arrived: true}
	for range 1000 {
		var notes []session.DueNote
		err := f.node.Update(func(tx session.Tx) (err error) {
			notes, err = session.NotesFor(do, tx, "shop", 1)
			return err
		})
		if len(notes) == 0 || err != nil {
			return err
		}
		if _, err := f.node.Write(f.t.Context(), session.Command{Space: "shop", Session: session.ErasureSession, Do: do}, service.Local); err != nil {
			return err
		}
	}
	return fmt.Errorf("%s is never done with erasing", f.node.Origin)
}

// noteSettled notes the program's own words that the sync has taken for a copy of something removed. Law 1 wins over law 3.
func (w *world) noteSettled() {
	has := marksIn(w.shown(0))
	for mark := range w.unwitnessed {
		if w.removedInCut && !slices.Contains(has, mark) {
			w.removed[0][mark], w.removed[1][mark] = true, true
		}
	}
	w.unwitnessed, w.removedInCut = map[string]bool{}, false
}

func (w *world) heal() {
	w.sync()
	for site := range w.nodes {
		w.check(site)
	}
	for p := range w.askers {
		if list := w.do(0, "GET", "sessions?label=user="+p.name, nil).Body.String(); !strings.Contains(list, w.name) {
			w.Fatalf("law 3: no list by %s finds the session: %s", p.name, list)
		}
	}
}

// shown returns the session's messages at a site, or nil if the session is not open there.
func (w *world) shown(site int) []object {
	a := w.nodes[site].get("sessions/" + w.name + "/messages?limit=1000")
	var page struct{ Messages []object }
	if a.Code == http.StatusNotFound || a.Code == http.StatusGone {
		return nil
	}
	if err := json.Unmarshal(a.Body.Bytes(), &page); err != nil || a.Code != http.StatusOK {
		w.Fatalf("read messages: %d %s", a.Code, a.Body)
	}
	return page.Messages
}

// look notes whose the new marks at a site are, and checks the session there. Without a cut, the other site gets them too.
func (w *world) look(site int, p *person) {
	shown := w.shown(site)
	for _, message := range shown {
		if mark := marksIn(message); len(mark) > 0 && !w.had[site][mark[0]] && session.IsHearsay(message["id"].(string)) {
			w.unwitnessed[mark[0]] = true
		}
	}
	for _, mark := range marksIn(shown) {
		if _, known := w.owner[mark]; !known {
			w.owner[mark] = p
		}
		w.had[site][mark] = true
	}
	w.check(site)
	if !w.cut {
		w.heal()
	}
}

func (w *world) check(site int) {
	count := map[string]int{}
	for _, mark := range marksIn(w.shown(site)) {
		count[mark]++
	}
	for _, mark := range slices.Sorted(maps.Keys(w.had[site])) {
		switch removed := w.removed[site][mark]; {
		case count[mark] == 0 && !removed:
			w.Fatalf("law 3: the session no longer shows %s", mark)
		case w.copied[mark] && (w.cut || w.lossy): // until the sync, or if a removal has left nothing to compare
		case count[mark] > 0 && removed:
			w.Fatalf("law 1: %s is back", mark)
		case count[mark] > 1 && !w.again[mark]:
			w.Fatalf("law 6: %s is stored %d times", mark, count[mark])
		}
	}
}

func (w *world) turn(p *person, question string) (answer object) {
	p.chat = append(p.chat, says("user", question))
	answer = w.send(p, p.chat, false)
	p.chat = append(p.chat, answer)
	return answer
}

// send makes a request, and judges it. looksBack says that the model may see less than the whole session, because the
// request goes back to an earlier question or call.
func (w *world) send(p *person, sent []object, looksBack bool) (answer object) {
	w.Logf("%s at %d sends %v", p.name, p.site, sent)
	before := w.shown(p.site)
	for _, mark := range marksIn(sent) {
		if _, elsewhere := w.owner[mark]; elsewhere && !w.had[p.site][mark] {
			w.copied[mark] = true
		}
		if w.removed[p.site][mark] {
			w.judged["removed"]++
		}
	}
	isNew := w.certainlyNew(before, sent)
	answer = w.request(p, sent)
	w.askers[p] = true
	got, has := w.input(), marksIn(w.shown(p.site))
	w.Logf("the model gets %v, and the session has %v", marksIn(got), has)

	for _, mark := range slices.Concat(isNew, marksIn(answer)) {
		if !slices.Contains(has, mark) {
			w.Fatalf("law 5: %s is not stored", mark)
		}
		if mark[1] == 'o' {
			w.judged["own turn"]++
		}
	}
	w.checkEnd(sent, got)
	if !p.stored && !slices.Equal(marksIn(got), marksIn(sent)) {
		w.Fatalf("law 4: the model gets %v", got)
	}
	if p.stored && !looksBack {
		callGone := func(mark string) bool { return w.removed[p.site][w.callOf[mark]] } // a model gets no result without its call
		isNew = append(isNew, slices.DeleteFunc(marksIn(before), callGone)...)
	}
	for _, mark := range isNew {
		w.judged["kept"]++
		if !slices.Contains(marksIn(got), mark) {
			w.Fatalf("law 3: the model does not get %s: %v", mark, got)
		}
	}
	for _, mark := range marksIn(got) {
		if p.stored && w.removed[p.site][mark] && !w.copied[mark] {
			w.Fatalf("law 1: the model gets %s", mark)
		}
	}
	w.look(p.site, p)
	return answer
}

// certainlyNew returns the marks that law 5 wants stored: the current question, and all behind the session's last answer.
func (w *world) certainlyNew(session, sent []object) []string {
	from := len(sent) - 1
	if sent[from]["role"] == "assistant" { // the first words of the answer
		from--
	}
	if w.lossy {
		return marksIn(sent[from:])
	}
	if len(session) == 0 {
		return marksIn(sent)
	}
	for _, stored := range slices.Backward(session) {
		marks := marksIn(stored)
		if !strings.Contains(fmt.Sprint(stored), greeting) && (len(marks) == 0 || marks[0][1] != 'm') {
			continue
		}
		same := func(message object) bool {
			return message["role"] == "assistant" && slices.Equal(marksIn(message), marks) && strings.Contains(fmt.Sprint(stored), textOf(message))
		}
		if at := slices.IndexFunc(sent, same); at >= 0 {
			from = min(from, at+1)
		}
		break
	}
	return marksIn(sent[from:])
}

// checkEnd checks law 4: the model's input ends as the request ends, and a result stands under its own call.
func (w *world) checkEnd(sent, got []object) {
	w.judged["end"]++
	asked, last := sent[len(sent)-1], got[len(got)-1]
	if last["role"] != asked["role"] || !strings.HasSuffix(textOf(last), textOf(asked)) {
		w.Fatalf("law 4: the model's input ends with %v", last)
	}
	if asked["role"] != "tool" {
		return
	}
	id, arguments := callIn(got[len(got)-2])
	_, want := callIn(sent[len(sent)-2])
	if id != last["tool_call_id"] || arguments != want && !(w.lossy && arguments == "{}") {
		w.Fatalf("law 4: the result %v stands under the call %v", last, got[len(got)-2])
	}
}

// request sends a chat in the person's API, and returns the answer as a message of Chat Completions.
func (w *world) request(p *person, chat []object) object {
	headers := []string{"Causeway-Session", w.name, "Causeway-User", p.name}
	if p.stored {
		headers = append(headers, "Causeway-History", "stored")
	}
	if !p.responses {
		a := w.do(p.site, "POST", "/chat/completions", chatRequest(chat), headers...)
		p.lastID = a.find("id", "chatcmpl-")
		return answerIn(a, false)
	}
	a := w.do(p.site, "POST", "/responses", responsesRequest(chat), headers...)
	p.lastID = a.id()
	return answerIn(a, true)
}
