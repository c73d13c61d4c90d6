package openai

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

const (
	python, javaScript = "clients.py", "clients.mjs"
	manual             = "../../docs/integrate/openai-clients.md"

	reasoningModel, plainModel = "gpt-5.6-luna", "gpt-4o-mini" // clients choose their fields by the name
	compactionModel            = "gpt-6-luna"                  // the default of the Agents SDK
	unknownModel               = "assistant"                   // DSPy asks a model that it does not know for calls in text

	turnsOfAPhase = 4 // the Agents SDK then compacts at the end of each phase, and the other server goes on from that
)

// row is a program of clients.py or clients.mjs, with what is expected of it.
type row struct {
	title, library, file, program string
	sessions                      int    // that hold text of one chat, with working copies
	compacts, hosted              bool   // hosted: it uses a tool that a vendor hosts
	copies                        bool   // each instance also writes its turns to a conversation of its own
	instructions, result          string // as the model gets them, if the framework changes them
}

func rows() []row {
	return []row{
		{title: "OpenAI Python, Responses", library: "openai", file: python, program: "responses", sessions: 1},
		{title: "OpenAI Python, Chat Completions", library: "openai", file: python, program: "chat"},
		{title: "OpenAI JavaScript, Responses", library: "openai", file: javaScript, program: "responses", sessions: 1},
		{title: "OpenAI JavaScript, Chat Completions", library: "openai", file: javaScript, program: "chat"},
		{title: "Agents SDK", library: "openai-agents", file: python, program: "agents", sessions: 1},
		{title: "Agents SDK, `OpenAIConversationsSession`", library: "openai-agents", file: python, program: "agents-conversation", sessions: 2, copies: true},
		{title: "Agents SDK, compaction session", library: "openai-agents", file: python, program: "agents-compaction", sessions: 1, compacts: true},
		{title: "Agents SDK, hosted web search", library: "openai-agents", file: python, program: "agents-search", hosted: true},
		{title: "LangChain", library: "langchain", file: python, program: "langchain"},
		{title: "LangChain, `use_responses_api`", library: "langchain", file: python, program: "langchain-responses", sessions: 1},
		{title: "Pydantic AI", library: "pydantic-ai-slim", file: python, program: "pydantic", sessions: 1},
		{title: "LiteLLM", library: "litellm", file: python, program: "litellm"},
		{title: "AI SDK", library: "ai", file: javaScript, program: "ai", sessions: 1},
		{title: "Google ADK", library: "google-adk", file: python, program: "adk",
			instructions: "Be brief\n\nYou are an agent. Your internal name is \"clerk\".", result: `{"result": "seven scripted"}`},
		{title: "Microsoft Agent Framework", library: "agent-framework-core", file: python, program: "microsoft", sessions: 1},
		{title: "LlamaIndex, `FunctionAgent`", library: "llama-index-core", file: python, program: "llamaindex"},
		{title: "Pipecat, with text for speech", library: "pipecat-ai", file: python, program: "pipecat", result: `"seven scripted"`},
	}
}

// version returns the pinned version of the row's library.
func (r row) version(t *testing.T) string {
	pins := map[string]string{python: "requirements.txt", javaScript: "package.json"}[r.file]
	found := regexp.MustCompile(`(?m)(?:^|")` + r.library + `(?:==|": ")([\d.]+)`).FindStringSubmatch(read(t, pins))
	if found == nil {
		t.Fatalf("%s lacks %s", pins, r.library)
	}
	return found[1]
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// standIn is a scripted model server that can be cut off.
type standIn struct {
	model http.Handler
	cut   atomic.Bool
	last  atomic.Value // the body of the last request with tools, which probes and summaries lack
}

func (s *standIn) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil || s.cut.Load() {
		panic(http.ErrAbortHandler)
	}
	if bytes.Contains(body, []byte(`"tools":`)) {
		s.last.Store(string(body))
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	s.model.ServeHTTP(w, r)
}

// take returns the last request with tools since the previous call, or "".
func (s *standIn) take() string {
	body, _ := s.last.Swap("").(string)
	return body
}

// driver is a running clients.py or clients.mjs.
type driver struct {
	turns   *json.Encoder
	answers *json.Decoder
}

func startDriver(t *testing.T, node, token, interpreter, file string) driver {
	read(t, file) // tells go test what the result depends on
	cmd := exec.CommandContext(t.Context(), interpreter, file)
	cmd.Env = append(os.Environ(), "OPENAI_BASE_URL="+node+base, "OPENAI_API_KEY="+token, "LOGURU_LEVEL=WARNING", "DSPY_CACHEDIR="+t.TempDir(),
		"PYTHONPATH=../../client/python/src",
		"OPENAI_AGENTS_DISABLE_TRACING=1", "LANGSMITH_TRACING=false", "LITELLM_LOCAL_MODEL_COST_MAP=True", // no calls to other hosts
		"OTEL_SDK_DISABLED=true", "HF_HUB_OFFLINE=1", "ORT_DISABLE_TELEMETRY=1", "AGENT_FRAMEWORK_USER_AGENT_DISABLED=true")
	cmd.Stderr = t.Output()
	in, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the status says only that the test's end killed it
	return driver{json.NewEncoder(in), json.NewDecoder(out)}
}

// shop is an edge with a cloud model and a local one, and its clients.
type shop struct {
	*e2etest.Site
	cloud, local standIn
	drivers      map[string]driver
}

func newShop(t *testing.T, c *e2etest.Cluster, name string, script http.Handler) *shop {
	s, text := &shop{cloud: standIn{model: script}, local: standIn{model: script}}, []byte("models:")
	cloud, local := serve(t, &s.cloud), serve(t, &s.local)
	for _, model := range []string{reasoningModel, plainModel, compactionModel, unknownModel} {
		text = fmt.Appendf(text, `
  %s:
    - {url: %q, api: responses, model: %[1]s, spaces: ["*"]}
    - {url: %[3]q, api: chat, model: small, spaces: ["*"]}`, model, cloud, local)
	}
	s.Site = c.AddSiteWith(name, func(cfg *edge.Config) { must(t, config.Parse("edge.yaml", text, cfg)) })
	token := newToken(t, c, "write:default ask:*")
	s.drivers = map[string]driver{
		python:     startDriver(t, s.URL, token, ".venv/bin/python", python),
		javaScript: startDriver(t, s.URL, token, "node", javaScript),
	}
	return s
}

// connect cuts or restores the links to the core and the cloud model. The node has to notice a cut by itself.
func (s *shop) connect(t *testing.T, online bool) {
	s.Cut(online)
	s.cloud.cut.Store(!online)
	if online {
		e2etest.Await(t, "the cloud model", func() bool { return !e2etest.StatusOf(t, s.URL).InMode("model_server_down") })
	}
}

// chat is one conversation of a program. Its name is a word of each question.
type chat struct {
	row
	name, model string
	user        string // is sent in the field user
	person      string // is sent in Causeway-User, with the other two headers
	questions   []string
}

func (c *chat) label() string { return fmt.Sprintf("%s/%s/%s/%s", c.file, c.program, c.model, c.name) }

// turn asks the next question, and checks who answered and what that model got. Every other turn is streamed.
func (s *shop) turn(t *testing.T, c *chat, online bool) {
	question := fmt.Sprintf("%s q%02d", c.name, len(c.questions))
	c.questions = append(c.questions, question)
	var answer struct{ Text, Error string }
	must(t, s.drivers[c.file].turns.Encode(map[string]any{"chat": c.name, "program": c.program, "model": c.model, "user": c.user,
		"person": c.person, "question": question, "stream": len(c.questions)%2 == 0}))
	must(t, s.drivers[c.file].answers.Decode(&answer))
	cloud, local := s.cloud.take(), s.local.take()
	if c.hosted {
		if !regexp.MustCompile(`Error code: 400 .*tools\[0\]`).MatchString(answer.Error) {
			t.Fatalf("got %+v, want a 400 that names the tool", answer)
		}
		return
	}
	if answer.Error != "" {
		t.Fatalf("%s: %s", question, answer.Error)
	}
	if (cloud != "") != online || (local != "") == online {
		t.Fatalf("%s: the cloud model was asked: %t, the local one: %t", question, cloud != "", local != "")
	}
	c.checkHistory(t, cloud+local, answer.Text)
}

// checkHistory checks a request to a model and the scripted answer, which quotes all but the assistant's messages.
func (c *chat) checkHistory(t *testing.T, request, answer string) {
	summarised := 0
	if c.compacts && c.person == "" { // the stored history replaces the program's summary
		summarised = (len(c.questions) - 1) / turnsOfAPhase * turnsOfAPhase
	}
	for _, question := range c.questions[:summarised] { // a scripted summary quotes them
		if !strings.Contains(request, question) {
			t.Fatalf("the summary lacks %q: %s", question, request)
		}
	}
	recent := c.questions[summarised:]
	want := fmt.Sprintf(`"%s". Instructions: "%s". Tool results: "%s".`,
		strings.Join(recent, `", "`), cmp.Or(c.instructions, "Be brief"),
		strings.Join(slices.Repeat([]string{cmp.Or(c.result, "seven scripted")}, len(recent)), `", "`))
	if summarised == 0 {
		want = fmt.Sprintf("Messages: %d. The user said: %s", 4*len(recent)-1, want) // question, call, result and answer
	}
	if !strings.HasSuffix(answer, want) {
		t.Fatalf("the answer\n%s\ndoes not end with\n%s", answer, want)
	}
}

// found returns the number of the chat's messages in each session of a node, except for working copies.
func (c *chat) found(t *testing.T, node string, roles ...string) map[string]int {
	return search(t, node, map[string]any{"query": c.name, "roles": roles, "limit": 100})
}

// questionsInCopies returns the number of the chat's questions in each working copy of a session.
func (c *chat) questionsInCopies(t *testing.T, node, session string) map[string]int {
	var list struct{ Sessions []struct{ ID string } }
	e2etest.Call(t, "GET", node+"/v1/spaces/default/sessions?label=chain.copy_of="+session, nil, 200, &list)
	counts := map[string]int{}
	for _, chain := range list.Sessions {
		query := map[string]any{"query": c.name, "roles": []string{"user"}, "limit": 100, "session": chain.ID}
		counts[chain.ID] = search(t, node, query)[chain.ID]
	}
	return counts
}

// search returns the number of hits in each session.
func search(t *testing.T, node string, query map[string]any) map[string]int {
	var page struct {
		Hits     []struct{ Session string }
		Complete bool
	}
	e2etest.Await(t, "a complete search", func() bool {
		e2etest.Call(t, "POST", node+"/v1/spaces/default/search", query, 200, &page)
		return page.Complete
	})
	counts := map[string]int{}
	for _, hit := range page.Hits {
		counts[hit.Session]++
	}
	return counts
}

// checkStored checks how often the chat is stored, and that erasing its user leaves nothing of it.
func (c *chat) checkStored(t *testing.T, node string) {
	sessions, questions := c.sessions, len(c.questions)
	if c.compacts && c.user == "" { // each compaction begins a chain, which repeats no question
		sessions, questions = questions/turnsOfAPhase, turnsOfAPhase
	}
	wantCopies := 0
	if c.copies && c.user == "" { // the question links a new chain to the conversation, unless the chain has labels
		wantCopies = 1
	}
	listed, copies := c.found(t, node), map[string]int{}
	for session := range listed {
		maps.Copy(copies, c.questionsInCopies(t, node, session))
	}
	if len(listed) != sessions-wantCopies || len(copies) != wantCopies {
		t.Errorf("the chat is in %d sessions and %d working copies, want %d and %d", len(listed), len(copies), sessions-wantCopies, wantCopies)
	}
	asked := c.found(t, node, "user")
	maps.Copy(asked, copies)
	for session, n := range asked {
		if n != questions {
			t.Errorf("%s has %d questions, want %d", session, n, questions)
		}
	}
	if c.user != "" {
		e2etest.Call(t, "POST", node+"/v1/spaces/default/erasures", map[string]any{"label": "user=" + c.user}, 200, nil)
		if left := c.found(t, node); len(left) > 0 {
			t.Errorf("erasing the user left %v", left)
		}
	}
}

// checkStoredOnce checks that the named session has each turn once and in order, and that the node has made no copy.
func (c *chat) checkStoredOnce(t *testing.T, node string, instances int) {
	var items struct{ Data []struct{ Type, Role string } }
	e2etest.Call(t, "GET", node+base+"/conversations/"+c.name+"/items?order=asc&limit=100", nil, 200, &items)
	var kinds []string
	for _, item := range items.Data {
		kinds = append(kinds, cmp.Or(item.Role, item.Type))
	}
	turn := []string{"user", "function_call", "function_call_output", "assistant"}
	if !slices.Equal(kinds, slices.Repeat(turn, len(c.questions))) {
		t.Errorf("the session has %v, want %d times %v", kinds, len(c.questions), turn)
	}
	sessions := 1
	if c.copies {
		sessions += instances
	}
	if all := c.found(t, node); len(all) != sessions {
		t.Errorf("the chat is in the sessions %v, want %d", all, sessions)
	}
}

// checkMemory checks the table's columns for a chat with the three headers. The other shop's program has never seen the chat.
func (c *chat) checkMemory(t *testing.T, cluster *e2etest.Cluster, home, other *shop) {
	c.checkStoredOnce(t, home.URL, 1)
	other.turn(t, c, true)
	cluster.Converge("default", cluster.URLs()...)
	c.checkStoredOnce(t, home.URL, 2)
	e2etest.Call(t, "POST", other.URL+"/v1/spaces/default/erasures", map[string]any{"label": "user=" + c.person}, 200, nil)
	cluster.Converge("default", cluster.URLs()...)
	for _, s := range []*shop{home, other} {
		if left := c.found(t, s.URL); len(left) > 0 {
			t.Errorf("erasing the person left %v at %s", left, s.URL)
		}
	}
}

// TestClientsAsDocumented takes ordinary programs through an outage, and checks the manual's table. UPDATE=1 rewrites it.
func TestClientsAsDocumented(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	cluster := e2etest.NewFounded(t, 0)
	s, other := newShop(t, cluster, "edge-1", scripted.Model{}), newShop(t, cluster, "edge-2", scripted.Model{})
	var chats []*chat
	for i, r := range rows() {
		for j, model := range []string{reasoningModel, plainModel} {
			name := fmt.Sprintf("chat%02d%d", i, j)
			chats = append(chats, &chat{row: r, model: model, name: name + "plain"},
				&chat{row: r, model: model, name: name + "user", user: "ann" + name})
			if !r.hosted {
				chats = append(chats, &chat{row: r, model: model, name: name + "headers", person: "Zoë+" + name + "@example.com"})
			}
		}
	}
	for _, phase := range []string{"online", "offline", "back online"} {
		online := phase != "offline"
		s.connect(t, online)
		chats = slices.DeleteFunc(chats, func(c *chat) bool { // a chat that has failed cannot go on
			return !t.Run(phase+"/"+c.label(), func(t *testing.T) {
				for range turnsOfAPhase {
					s.turn(t, c, online)
				}
			})
		})
	}
	cluster.Converge("default", cluster.URLs()...)
	checked := 0
	for _, c := range chats {
		t.Run("stored/"+c.label(), func(t *testing.T) {
			if c.person == "" {
				c.checkStored(t, s.URL)
			} else {
				c.checkMemory(t, cluster, s, other)
			}
			checked++
		})
	}
	if !t.Failed() && checked == len(chats) { // -run may have left some out
		checkTable(t)
	}
}

func checkTable(t *testing.T) {
	const head = "| client | version | sessions for one chat | stored once | remembered at another site | erased by person |\n"
	lines := []string{head, "|---|---|---|---|---|---|\n"}
	for _, r := range rows() {
		memory := "yes | yes | yes"
		if r.hosted {
			memory = "- | - | -"
		} else if r.copies {
			memory = "no, twice | yes | yes"
		}
		lines = append(lines, fmt.Sprintf("| %s | %s | %d | %s |\n", r.title, r.version(t), r.sessions, memory))
	}
	page, table := read(t, manual), strings.Join(lines, "")
	old := regexp.MustCompile(regexp.QuoteMeta(head) + `(\|.*\n)*`).FindString(page)
	if old != "" && os.Getenv("UPDATE") != "" {
		must(t, os.WriteFile(manual, []byte(strings.Replace(page, old, table, 1)), 0o644))
	} else if old != table {
		t.Errorf("%s lacks this table; UPDATE=1 writes it:\n%s", manual, table)
	}
}
