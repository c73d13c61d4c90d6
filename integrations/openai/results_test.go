package openai

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// article matches the number of an article. Each question has its own, and so have its call and its result.
var article = regexp.MustCompile(`#\d+`)

// modelRequest is what a model server gets, in either API.
type modelRequest struct {
	Messages, Input []modelItem
	Tools           []modelFunction
	body            []byte
}

type modelItem struct {
	modelFunction
	Role, Type      string
	Content, Output json.RawMessage
	ToolCallID      string          `json:"tool_call_id"`
	ToolCalls       []modelFunction `json:"tool_calls"`
}

// modelFunction is a tool or a call. Chat Completions nests the details in Function.
type modelFunction struct {
	ID, Name, Arguments string
	CallID              string `json:"call_id"`
	Function            *modelFunction
}

func (f modelFunction) details() modelFunction {
	if f.Function != nil {
		return *f.Function
	}
	return f
}

func (r modelRequest) items() []modelItem { return slices.Concat(r.Messages, r.Input) }

func (r modelRequest) offers(tool string) bool {
	return slices.ContainsFunc(r.Tools, func(f modelFunction) bool { return f.details().Name == tool })
}

// questions returns the articles that the user's messages name.
func (r modelRequest) questions() (articles []string) {
	for _, item := range r.items() {
		if item.Role == "user" {
			articles = append(articles, article.FindAllString(string(item.Content), 1)...)
		}
	}
	return articles
}

// results describes each result of a tool as "ARTICLE OF THE CALL: ARTICLE OF THE RESULT".
func (r modelRequest) results(tool string) (pairs []string) {
	calls := map[string]modelFunction{}
	note := func(id string, result []byte) {
		if call, known := calls[id]; !known || call.Name == tool {
			pairs = append(pairs, fmt.Sprintf("%s: %s", article.FindString(call.Arguments), article.Find(result)))
		}
	}
	for _, item := range r.items() {
		for _, call := range item.ToolCalls {
			calls[call.ID] = call.details()
		}
		switch {
		case item.Type == "function_call":
			calls[item.CallID] = item.modelFunction
		case item.Type == "function_call_output":
			note(item.CallID, item.Output)
		case item.Role == "tool":
			note(item.ToolCallID, item.Content)
		}
	}
	return pairs
}

// clerk is a model that looks up the article of the last question with a tool, and answers when it has that result.
type clerk struct {
	mu  sync.Mutex // guards got
	got []modelRequest
}

func (c *clerk) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body bytes.Buffer
	_, err := body.ReadFrom(r.Body)
	request := modelRequest{body: body.Bytes()}
	if err != nil || json.Unmarshal(request.body, &request) != nil || len(request.questions()) == 0 { // a check by the node
		scripted.Model{}.ServeHTTP(w, httptest.NewRequestWithContext(r.Context(), r.Method, r.URL.Path, &body))
		return
	}
	c.mu.Lock()
	c.got = append(c.got, request)
	c.mu.Unlock()
	scripted.Model{}.ServeHTTP(w, httptest.NewRequestWithContext(r.Context(), r.Method, r.URL.Path, strings.NewReader(request.cue())))
}

// cue returns the request for which the scripted model gives the clerk's reply. That model quotes the input, and takes
// the arguments of a call from the tool's schema.
func (r modelRequest) cue() string {
	questions := r.questions()
	asked := questions[len(questions)-1]
	tool, parameter, value := "stock", "article", asked
	if r.offers("ask_stock") {
		tool, parameter = "ask_stock", "input"
	}
	if slices.ContainsFunc(r.results(tool), func(pair string) bool { return strings.HasSuffix(pair, ": "+asked) }) {
		tool, parameter, value = "submit", "answer", "seven "+asked
	}
	arguments := fmt.Sprintf(`{%q: %q}`, parameter, value)
	switch {
	case r.offers(tool):
		return fmt.Sprintf(`{"stream": true, "input": "", "tools": [{"type": "function", "name": %q, "parameters": {"const": %s}}]}`, tool, arguments)
	case len(r.Tools) == 0: // DSPy reads the calls out of the text
		value = fmt.Sprintf("\n<next_thought>\nNext.\n</next_thought>\n<tool_calls>\n{\"tool_calls\": [{\"name\": %q, \"args\": %s}]}\n</tool_calls>\n", tool, arguments)
	}
	return fmt.Sprintf(`{"stream": true, "input": %q}`, value)
}

// take returns the requests since the previous call.
func (c *clerk) take() []modelRequest {
	c.mu.Lock()
	defer c.mu.Unlock()
	got := c.got
	c.got = nil
	return got
}

// toolChat is a chat with the three headers, in which each question needs a tool.
type toolChat struct {
	title, file, program, model string
	tool                        string // that the agent which faces the customer calls
	inherits                    bool   // its inner agent sends the three headers too
	asked                       []string
}

// turn asks for the next article, and checks what the model got for the answer.
func (c *toolChat) turn(t *testing.T, s *shop, model *clerk) {
	asked, name := fmt.Sprintf("#%d", 41+len(c.asked)), c.program+"-"+c.model
	c.asked = append(c.asked, asked)
	var answer struct{ Text, Error string }
	must(t, s.drivers[c.file].turns.Encode(map[string]any{"chat": name, "program": c.program, "model": c.model, "user": "",
		"person": "ann", "question": "Do you have " + asked + "?", "stream": false}))
	must(t, s.drivers[c.file].answers.Decode(&answer))
	got := model.take()
	if answer.Error != "" || !strings.Contains(answer.Text, "seven "+asked) {
		t.Fatalf("the question for %s got %+v", asked, answer)
	}
	var want []string
	for _, a := range c.asked {
		want = append(want, a+": "+a)
	}
	last := got[len(got)-1]
	if results := last.results(c.tool); !slices.Equal(results, want) {
		t.Fatalf("the model got the calls and results %q, want %q:\n%s", results, want, last.body)
	}
	if c.tool == "ask_stock" {
		c.checkInnerAgent(t, got)
	}
}

// checkInnerAgent checks the four requests of a turn: the second and the third are the inner agent's.
func (c *toolChat) checkInnerAgent(t *testing.T, got []modelRequest) {
	if len(got) != 4 {
		t.Fatalf("the model got %d requests, want 4", len(got))
	}
	items := got[3].items()
	if end := items[len(items)-1]; end.Role != "tool" && end.Type != "function_call_output" {
		t.Errorf("the outer agent's input does not end with its tool's result:\n%s", got[3].body)
	}
	if c.inherits {
		return
	}
	if questions := got[3].questions(); !slices.Equal(questions, c.asked) {
		t.Errorf("the outer agent got the questions %q, want only the customer's, %q", questions, c.asked)
	}
	if questions := got[1].questions(); len(questions) != 1 {
		t.Errorf("the inner agent got the questions %q, want only its own", questions)
	}
}

// TestFrameworksGetEachResultUnderItsCall runs agents that reword their history, call inner agents or send only the new
// turn. Two turns go to the cloud's model, and two to the site's.
func TestFrameworksGetEachResultUnderItsCall(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	model := &clerk{}
	s := newShop(t, e2etest.NewFounded(t, 0), "edge-1", model)
	chats := []*toolChat{
		{title: "DSPy", file: python, program: "dspy", model: plainModel, tool: "stock"},
		{title: "DSPy with calls in text", file: python, program: "dspy", model: unknownModel, tool: "stock"},
		{title: "DSPy with its history", file: python, program: "dspy-history", model: plainModel, tool: "stock"},
		{title: "DSPy with its history and calls in text", file: python, program: "dspy-history", model: unknownModel, tool: "stock"},
		{title: "Agents SDK", file: python, program: "agents-inner", model: plainModel, tool: "ask_stock"},
		{title: "Agents SDK with RunConfig", file: python, program: "agents-inherit", model: plainModel, tool: "ask_stock", inherits: true},
		{title: "AI SDK", file: javaScript, program: "ai-prompt", model: plainModel, tool: "stock"},
	}
	for _, phase := range []string{"online", "offline"} {
		s.connect(t, phase == "online")
		chats = slices.DeleteFunc(chats, func(c *toolChat) bool { // a chat that has failed cannot go on
			return !t.Run(phase+"/"+c.title, func(t *testing.T) {
				for range 2 {
					c.turn(t, s, model)
				}
			})
		})
	}
}
