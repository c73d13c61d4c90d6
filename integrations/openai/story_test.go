package openai

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
	"github.com/causeway-sync/causeway/internal/testing/streamtest"
)

const (
	nurse    = "nurse-kim"
	proposed = `{"mg":1}` // by the scripted model
	changed  = `{"mg":125}`
)

// TestStory takes one patient for each adapter through two clinics. The programs use the nodes' endpoint and
// the token as their guide recommends.
func TestStory(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	c := newClinics(t)
	stories := []*story{
		c.newStory(t, "python", "langgraph"), c.newStory(t, "python", "openai-agents"),
		c.newStory(t, "javascript", "langgraph"), c.newStory(t, "javascript", "openai-agents"), c.newStory(t, "javascript", "ai-sdk"),
	}
	all := func(chapter string, tell func(*story, *testing.T)) {
		stories = slices.DeleteFunc(stories, func(s *story) bool {
			return !t.Run(chapter+"/"+s.name, func(t *testing.T) { tell(s, t) }) // a chapter builds on those before it
		})
	}
	bystander := rand.Text()
	e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]any{"id": "other"}, http.StatusCreated, nil, c.as(c.operator)...)
	e2etest.Say(t, c.CoreURL, "other", "user", bystander, c.as(c.operator)...)

	all("photos", (*story).sendPhotos)
	c.connect(t, c.first, false)
	all("approval", (*story).changeDose)
	c.connect(t, c.first, true)
	all("takeover", (*story).takeOver)
	c.connect(t, c.first, false) // so that only the second clinic can answer
	all("move", (*story).move)
	c.connect(t, c.first, true)
	all("export", (*story).export)
	all("aside", (*story).askAside)

	before := c.readDisks(t)
	all("erasure", (*story).erase)
	for _, s := range stories {
		c.FinishErasure(t, "/v1/spaces/default/erasures/"+s.erasure)
	}
	after := c.readDisks(t)
	all("disks", func(s *story, t *testing.T) {
		for node, files := range after {
			if len(storetest.Holding(before[node], s.word)) == 0 || len(storetest.Holding(files, bystander)) == 0 {
				t.Errorf("the search of %s does not find what is stored", node)
			}
			for _, text := range slices.Concat([]string{s.word}, s.photosAsSent()) {
				if paths := storetest.Holding(files, text); len(paths) > 0 {
					t.Errorf("%s has %.40q in %q after the erasure", node, text, paths)
				}
			}
		}
	})
}

// story is one patient's conversation through one adapter.
type story struct {
	*clinics
	name, adapter string
	program       driver
	token         string
	person, chat  string
	word          string // is in each of her questions and photos
	questions     []string
	erasure       string
}

// photo returns a file that begins like a PNG.
func (s *story) photo(n int) []byte { return fmt.Appendf(nil, "\x89PNG\r\n\x1a\n%s-%d", s.word, n) }

func (s *story) photosAsSent() []string {
	return []string{base64.StdEncoding.EncodeToString(s.photo(0)), base64.StdEncoding.EncodeToString(s.photo(1))}
}

func (s *story) question(text string) string {
	s.questions = append(s.questions, text+" "+s.word)
	return s.questions[len(s.questions)-1]
}

// sendPhotos sends one photo in the framework's form, and one as a file of the session.
func (s *story) sendPhotos(t *testing.T) {
	s.must(t, s.first, "start")
	s.must(t, s.second, "start")
	s.chat = s.must(t, s.first, "create").Chat
	s.must(t, s.first, "ask", s.chat, s.question("I have a rash"), "data:image/png;base64,"+s.photosAsSent()[0])
	s.awaitAnswer(t, s.first, &s.first.cloud, "Pictures: 1.")

	patient := s.session(t, s.first, s.patient)
	file, err := patient.PutFile(t.Context(), bytes.NewReader(s.photo(1)))
	must(t, err)
	content := fmt.Appendf(nil, `[{"type": "text", "text": %q}, %s]`, s.question("It has spread"), file.Part("rash.png"))
	_, err = patient.Append(t.Context(), client.Draft{Role: "user", Content: content})
	must(t, err)
	s.unlessServed(t, "answer")
	s.awaitAnswer(t, s.first, &s.first.cloud, "Pictures: 2.")
}

// changeDose has the nurse correct a call of the fallback model, and send her decision twice.
func (s *story) changeDose(t *testing.T) {
	s.must(t, s.first, "ask", s.chat, s.question(orderRequest), "")
	var waiting []approvals.Approval
	e2etest.Await(t, "the approval to be listed", func() bool {
		waiting = s.waitingApprovals(t)
		return len(waiting) > 0
	})
	if len(waiting) != 1 || waiting[0].Tool != "order" || string(waiting[0].Arguments) != proposed {
		t.Fatalf("the waiting list has %+v, want order with %s", waiting, proposed)
	}
	url := e2etest.ToolURL(s.first.URL, s.chat, waiting[0].Call, "decision")
	decision := map[string]any{"verdict": "change", "arguments": json.RawMessage(changed)}
	e2etest.Call(t, "POST", url, decision, http.StatusForbidden, nil, s.as(s.patient)...)
	for range 2 {
		e2etest.Call(t, "POST", url, decision, http.StatusOK, nil, s.as(s.staff)...)
		s.unlessServed(t, "resume")
	}
	s.awaitAnswer(t, s.first, &s.first.local, "Ordered 125 mg.")
	e2etest.Await(t, "the approval to be closed", func() bool { return len(s.waitingApprovals(t)) == 0 })
	e2etest.Await(t, "the review of the outage to list the chat", func() bool {
		var review struct{ Sessions []struct{ ID string } }
		e2etest.Call(t, "GET", s.first.URL+e2etest.Sessions+"?label=model.fallback=yes", nil, http.StatusOK, &review, s.as(s.staff)...)
		return slices.Contains(review.Sessions, struct{ ID string }{s.chat})
	})
}

func (s *story) waitingApprovals(t *testing.T) []approvals.Approval {
	var list struct {
		Waiting []struct {
			ID        string
			Approvals []approvals.Approval
		}
	}
	e2etest.Call(t, "GET", s.first.URL+"/v1/waiting", nil, http.StatusOK, &list, s.as(s.staff)...)
	for _, entry := range list.Waiting {
		if entry.ID == s.chat {
			return entry.Approvals
		}
	}
	return nil
}

// takeOver has the nurse answer a question. The chapter export shows that no model has answered it later.
func (s *story) takeOver(t *testing.T) {
	desk := s.session(t, s.first, s.staff)
	desk.Actor = nurse
	_, err := desk.TakeOver(t.Context())
	must(t, err)
	want := "taken_over"
	if s.isServed() {
		want = "" // the patient's page only appends
	}
	if got := s.do(t, s.first, "ask", s.chat, s.question(personRequest), "").Error; got != want {
		t.Fatalf("a question during the takeover gives the error %q, want %q", got, want)
	}
	_, err = desk.Reply(t.Context(), "Yes, this is Kim.")
	must(t, err)
	_, err = desk.HandBack(t.Context())
	must(t, err)
}

// move asks at the second clinic, whose model must get all that happened at the first.
func (s *story) move(t *testing.T) {
	s.must(t, s.second, "ask", s.chat, s.question("What was I given?"), "")
	request := s.awaitAnswer(t, s.second, &s.second.cloud, "Pictures: 2.")
	for _, text := range []string{"Yes, this is Kim.", "Ordered 125 mg.", `\"mg\":125`} {
		if !strings.Contains(strings.ReplaceAll(request, `": `, `":`), text) {
			t.Errorf("the model's request lacks %s: %s", text, request)
		}
	}
}

// export checks that the conversation is stored once, with who said what and who approved what.
func (s *story) export(t *testing.T) {
	if doses := s.must(t, s.first, "").Doses; !slices.Equal(doses, []int{125}) {
		t.Errorf("the tool has ordered %v, want 125 once", doses)
	}
	for _, model := range []*clinicModel{&s.first.cloud, &s.first.local, &s.second.cloud, &s.second.local} {
		if request := model.lastRequest(personRequest + " " + s.word); request != "" {
			t.Errorf("a model was asked during the takeover: %s", request)
		}
	}
	var questions, humans []string
	var record []approvals.Approval
	for line := range strings.Lines(e2etest.Page(t, s.CoreURL+"/v1/export?as=rows&label=user="+s.person)) {
		var row struct {
			Session, Person, Role, Text string
			Human                       bool
			Approvals                   []approvals.Approval
		}
		must(t, json.Unmarshal([]byte(line), &row))
		if row.Session != s.chat || row.Person != s.person {
			t.Errorf("the export has a row of another session or person: %s", line)
		}
		if row.Role == "user" {
			questions = append(questions, row.Text)
		} else if row.Human {
			humans = append(humans, row.Text)
		}
		record = append(record, row.Approvals...)
	}
	if !slices.EqualFunc(questions, s.questions, strings.HasPrefix) || !slices.Equal(humans, []string{"Yes, this is Kim."}) {
		t.Errorf("the export has the questions %q and the replies of staff %q, want %q and Kim's", questions, humans, s.questions)
	}
	if len(record) != 1 || len(record[0].Decisions) != 1 || record[0].Outcome == nil {
		t.Fatalf("the export has the approvals %+v, want one with one decision and an outcome", record)
	}
	a := record[0]
	got := fmt.Sprintf("proposed %s, %s by %s at %s, %s %s", a.Arguments, a.Decision.Verdict, a.Decision.By, a.Decision.Node, a.Outcome.State, a.Outcome.Arguments)
	if want := fmt.Sprintf("proposed %s, change by %s at %s, ran %s", proposed, nurse, s.first.Name, changed); got != want || a.Decision.At.IsZero() {
		t.Errorf("the export says %q at %v, want %q and a time", got, a.Decision.At, want)
	}
}

// askAside pins a question. The program then trims or summarises its history, runs an agent as a tool, and asks for a title.
func (s *story) askAside(t *testing.T) {
	chat, pinned := s.session(t, s.first, s.operator), personRequest+" "+s.word
	history, err := chat.History(t.Context(), 0)
	must(t, err)
	for _, m := range history {
		if m.Role == "user" && strings.Contains(string(m.Content), pinned) {
			e2etest.Call(t, "PATCH", s.first.URL+client.Path("default", s.chat, "/messages/"+m.ID), map[string]any{"pinned": true}, http.StatusOK, nil, s.as(s.operator)...)
		}
	}
	question := orderRequest + " again " + s.word
	s.must(t, s.first, "ask_aside", s.chat, question)
	for _, side := range []string{"Specialist: ", "Title: "} {
		if s.first.cloud.lastRequest(side+question) == "" {
			t.Errorf("the model got no request %q", side+question)
		}
	}
	var request struct {
		Messages, Input []struct {
			Role    string
			Content json.RawMessage
		}
	}
	must(t, json.Unmarshal([]byte(s.first.cloud.lastRequest(`"`+question)), &request))
	var roles []string
	for _, m := range slices.Concat(request.Messages, request.Input) {
		if strings.Contains(string(m.Content), `"`+pinned+`"`) || m.Role == "user" && strings.Contains(string(m.Content), `"text":"I have a rash`) {
			roles = append(roles, m.Role)
		}
	}
	if !slices.Equal(roles, []string{"user"}) {
		t.Errorf("want the pin as the user's, and no other early question, in %s", request)
	}
	var sessions struct{ Sessions []struct{ ID string } }
	e2etest.Call(t, "GET", s.first.URL+e2etest.Sessions, nil, http.StatusOK, &sessions, s.as(s.operator)...)
	if slices.ContainsFunc(sessions.Sessions, func(one struct{ ID string }) bool { return strings.HasPrefix(one.ID, "chain_") }) {
		t.Errorf("the endpoint has stored a chain: %v", sessions)
	}
}

func (s *story) erase(t *testing.T) {
	var erased service.ErasedEverywhere
	e2etest.Call(t, "POST", s.CoreURL+"/v1/erasures", map[string]any{"label": "user=" + s.person}, http.StatusOK, &erased, s.as(s.operator)...)
	if len(erased.Spaces) != 1 {
		t.Fatalf("the erasure covers %+v, want one space", erased.Spaces)
	}
	s.erasure = erased.Spaces[0].ID
}

// awaitAnswer waits until the session ends with an answer that quotes each question once, and has a text. It returns
// the request for that answer, which must have the photos that were sent so far.
func (s *story) awaitAnswer(t *testing.T, at *clinic, model *clinicModel, text string) (request string) {
	t.Helper()
	var last string
	defer func() {
		if t.Failed() {
			t.Logf("the last message is %s", last)
		}
	}()
	chat, question := s.session(t, at, s.staff), s.questions[len(s.questions)-1]
	e2etest.Await(t, "the answer", func() bool {
		document, err := chat.Document(t.Context())
		must(t, err)
		if failed := client.Unanswered(document); len(failed) > 0 {
			t.Fatalf("the agent has given up: %+v", failed)
		}
		tail, err := chat.Tail(t.Context(), 1)
		must(t, err)
		last = string(tail[0].Content)
		return tail[0].Role == "assistant" && strings.Contains(last, question)
	})
	if !strings.Contains(last, text) || strings.Count(last, s.word) != len(s.questions) {
		t.Fatalf("want an answer with %q, and each of %d questions once", text, len(s.questions))
	}
	request = model.lastRequest(question)
	for i, photo := range s.photosAsSent()[:min(2, len(s.questions))] {
		if !strings.Contains(request, `"data:image/png;base64,`+photo+`"`) {
			t.Fatalf("the expected model did not get photo %d: %q", i, request)
		}
	}
	return request
}

// readDisks returns the files of each node, by the node's name and the file's path.
func (c *clinics) readDisks(t *testing.T) map[string]map[string][]byte {
	disks := map[string]map[string][]byte{}
	for node, data := range map[string]string{"the core": c.CoreConfig.Data, c.first.Name: c.first.Dir, c.second.Name: c.second.Dir} {
		disks[node] = storetest.ReadFiles(t, data)
		if streams := filepath.Join(data, "streams"); disk.Exists(streams) {
			maps.Copy(disks[node], streamtest.Contents(t, streams, nil))
		}
	}
	return disks
}
