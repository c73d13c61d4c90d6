package openai

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

const (
	orderRequest  = "Please order my medicine"
	personRequest = "Is that a person?"
)

// clinics is the cluster of [TestStory], with a program for each language.
type clinics struct {
	*e2etest.Cluster
	first, second            *clinic
	programs                 map[string]driver
	patient, staff, operator string // tokens
}

// clinic is an edge with a cloud model and a local one.
type clinic struct {
	*e2etest.Site
	cloud, local clinicModel
}

func newClinics(t *testing.T) *clinics {
	python := filepath.Join(need.Made(t, "integrations/python/.venv"), "bin", "python")
	need.Made(t, "integrations/js/node_modules")
	c := &clinics{Cluster: e2etest.NewFounded(t, 0)}
	c.first, c.second = c.addClinic(t, "edge-1"), c.addClinic(t, "edge-2")
	c.patient = c.newToken(t, e2etest.TokenRequest{Subject: "patient", Scope: "write:default", Say: []string{"user"}})
	c.staff = c.newToken(t, e2etest.TokenRequest{Subject: nurse, Scope: "write:default", Say: []string{"assistant"}})
	c.operator = c.newToken(t, e2etest.TokenRequest{Subject: "operator", Scope: "erase:* status"})
	c.programs = map[string]driver{
		"python":     startDriver(t, "", "", python, "story.py"),
		"javascript": startDriver(t, "", "", "node", "../js/story.mjs"),
	}
	return c
}

func (c *clinics) addClinic(t *testing.T, name string) *clinic {
	site := new(clinic)
	text := fmt.Appendf(nil, `models:
  assistant:
    - {url: %q, api: responses, model: cloud, spaces: ["*"]}
    - {url: %q, api: chat, model: local, spaces: ["*"]}`, serve(t, &site.cloud), serve(t, &site.local))
	site.Site = c.AddSiteWith(name, func(cfg *edge.Config) { must(t, config.Parse("edge.yaml", text, cfg)) })
	return site
}

func (c *clinics) newToken(t *testing.T, request e2etest.TokenRequest) string {
	body, err := json.Marshal(request)
	must(t, err)
	var made struct{ Token string }
	create := client.Call{Method: http.MethodPost, Path: "/v1/tokens", Body: body}
	must(t, e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data).Do(t.Context(), create, &made))
	return made.Token
}

// as returns the header that shows a token.
func (*clinics) as(token string) []string { return []string{"Authorization", "Bearer " + token} }

// connect cuts or restores a clinic's links to the core and the cloud model. All nodes agree before a cut and after a repair.
func (c *clinics) connect(t *testing.T, site *clinic, online bool) {
	if !online {
		c.Converge("default", c.URLs()...)
	}
	site.Cut(online)
	site.cloud.cut.Store(!online)
	e2etest.Await(t, "the edge to notice", func() bool {
		status := e2etest.StatusOf(t, site.URL)
		return status.InMode("link_down") != online && !(online && status.InMode("model_server_down"))
	})
	if online {
		c.Converge("default", c.URLs()...)
	}
}

// clinicModel is a scripted model that calls its tool only for [orderRequest], and keeps its requests.
type clinicModel struct {
	cut atomic.Bool

	mu       sync.Mutex // guards requests
	requests []askedQuestion
}

type askedQuestion struct{ body, question string }

func (m *clinicModel) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil || m.cut.Load() {
		panic(http.ErrAbortHandler)
	}
	type message struct {
		Role    string
		Content json.RawMessage
	}
	var request struct{ Messages, Input []message }
	var question string
	if json.Unmarshal(body, &request) == nil { // a probe may have another form
		for _, message := range slices.Concat(request.Messages, request.Input) {
			if message.Role == "user" {
				question = string(message.Content)
			}
		}
	}
	m.mu.Lock()
	m.requests = append(m.requests, askedQuestion{string(body), question})
	m.mu.Unlock()
	if !strings.Contains(question, orderRequest) {
		body = bytes.Replace(body, []byte(`"tools":`), []byte(`"unused_tools":`), 1)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	scripted.Model{}.ServeHTTP(w, r)
}

// lastRequest returns the body of the last request that asks a question, or "".
func (m *clinicModel) lastRequest(question string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, request := range slices.Backward(m.requests) {
		if strings.Contains(request.question, question) {
			return request.body
		}
	}
	return ""
}

// newStory takes the name of the adapter's guide.
func (c *clinics) newStory(t *testing.T, language, adapter string) *story {
	name := adapter + "-" + language
	return &story{clinics: c, name: name, adapter: adapter, program: c.programs[language], person: "patient-of-" + name, word: rand.Text(),
		token: c.newToken(t, e2etest.TokenOfPage(t, "../../docs/integrate/"+adapter+".md"))}
}

// stepResult is the reply of story.py or story.mjs. Doses are all that the adapter's tool has ordered.
type stepResult struct {
	Chat, Error string
	Doses       []int
}

// do calls a function of the adapter's program at a clinic. The step "" only reports.
func (s *story) do(t *testing.T, at *clinic, step string, arguments ...string) (result stepResult) {
	t.Helper()
	must(t, s.program.turns.Encode(map[string]any{"adapter": s.adapter, "node": at.URL, "token": s.token, "person": s.person,
		"do": step, "arguments": append([]string{}, arguments...)}))
	must(t, s.program.answers.Decode(&result))
	return result
}

func (s *story) must(t *testing.T, at *clinic, step string, arguments ...string) stepResult {
	t.Helper()
	result := s.do(t, at, step, arguments...)
	if result.Error != "" {
		t.Fatalf("%s%q at %s: %s", step, arguments, at.Name, result.Error)
	}
	return result
}

// isServed reports whether serve runs the agent, which then answers and resumes by itself.
func (s *story) isServed() bool { return s.adapter == "langgraph" }

func (s *story) unlessServed(t *testing.T, step string) {
	t.Helper()
	if !s.isServed() {
		s.must(t, s.first, step, s.chat)
	}
}

// session returns the story's session at a clinic, for the holder of a token.
func (s *story) session(t *testing.T, at *clinic, token string) *client.Session {
	c, err := client.New(at.URL)
	must(t, err)
	c.Tries, c.Token = 3, func(context.Context) (string, error) { return token, nil }
	return c.Session("default", s.chat)
}
