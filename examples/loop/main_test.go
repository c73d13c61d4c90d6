package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/session/sessiontest"
	"github.com/causeway-sync/causeway/internal/store"
)

// What the APIs answer to a question, with a tool call and more than requests can
// have, and to the result of the call. N is the number of the answer.
var answers = map[string][2]string{
	"openai": {`{"id":"chatcmpl-N","choices":[{"index":0,"finish_reason":"tool_calls","message":{"role":"assistant","content":null,` +
		`"refusal":null,"annotations":[],"tool_calls":[{"id":"call_N","type":"function","function":{"name":"fetch_parcel","arguments":"{}"}}]}}]}`,
		`{"choices":[{"message":{"role":"assistant","content":"On shelf 3.","refusal":null,"annotations":[]}}]}`},
	"responses": {`{"id":"resp_N","output":[{"id":"rs_N","type":"reasoning","summary":[],"encrypted_content":"x"},` +
		`{"id":"fc_N","type":"function_call","status":"completed","call_id":"call_N","name":"fetch_parcel","arguments":"{}"}]}`,
		`{"output":[{"id":"msg_N","type":"message","role":"assistant","status":"completed",` +
			`"content":[{"type":"output_text","text":"On shelf 3.","annotations":[],"logprobs":[]}]}]}`},
	"anthropic": {`{"id":"msg_N","type":"message","role":"assistant","model":"m","content":[{"type":"thinking","thinking":"Hm.","signature":"s"},` +
		`{"type":"tool_use","id":"toolu_N","name":"fetch_parcel","input":{}}],"stop_reason":"tool_use","stop_sequence":null,"usage":{"input_tokens":9}}`,
		`{"id":"msg_N","type":"message","role":"assistant","content":[{"type":"text","text":"On shelf 3.","citations":null}],"stop_reason":"end_turn"}`},
	"interactions": {`{"id":"v1_N","steps":[{"type":"thought","signature":"c2ln"},{"type":"function_call","id":"xN","name":"fetch_parcel","arguments":{}}]}`,
		`{"steps":[{"type":"model_output","content":[{"type":"text","text":"On shelf 3."}]}]}`},
	"gemini": {`{"candidates":[{"content":{"role":"model","parts":[{"functionCall":{"name":"fetch_parcel","args":{}},"thoughtSignature":"c2ln"}]}}]}`,
		`{"candidates":[{"content":{"role":"model","parts":[{"text":"On shelf 3."}]}}]}`},
}

// strictModel is a model's server that refuses what its API does not take.
type strictModel struct {
	api     string
	mu      sync.Mutex
	answers int
	refused []string
}

func (m *strictModel) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var ask struct{ Messages, Input, Contents []json.RawMessage }
	err := json.NewDecoder(r.Body).Decode(&ask)
	list := append(append(ask.Messages, ask.Input...), ask.Contents...)
	if err == nil {
		err = sessiontest.Valid(m.api, list)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil || len(list) == 0 {
		m.refused = append(m.refused, fmt.Sprintf("%v: %s", err, list))
		http.Error(w, `{"error":"refused"}`, http.StatusBadRequest)
		return
	}
	m.answers++
	answer := answers[m.api][0]
	if strings.Contains(string(list[len(list)-1]), "shelf 3") {
		answer = answers[m.api][1]
	}
	fmt.Fprint(w, strings.ReplaceAll(answer, "N", fmt.Sprint(m.answers)))
}

// steps passes requests on until one at which the agent dies: before it has an
// effect, or after it, without an answer.
type steps struct {
	next  http.Handler
	left  *int
	after bool
	die   context.CancelFunc
}

func (s steps) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	*s.left--
	if *s.left == 0 {
		if s.after {
			s.next.ServeHTTP(httptest.NewRecorder(), r)
		}
		s.die()
		panic(http.ErrAbortHandler) // the connection ends
	}
	s.next.ServeHTTP(w, r)
}

func openNode(t *testing.T) http.Handler {
	t.Helper()
	o := store.DefaultOptions(t.TempDir())
	o.ReserveBytes = 1 << 20
	n, err := node.Open(node.Config{Name: "edge-1", Role: node.Standalone{}, Store: o, Spaces: []string{node.AllSpaces}, CoreTimeout: time.Second,
		Sweep: time.Second, Log: slog.New(slog.DiscardHandler), Clock: clock.DefaultConfig()})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- n.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	return httpapi.Handler(n, slog.New(slog.DiscardHandler))
}

// The agent dies at each of its steps and begins again: no model refuses what it is
// told, and each tool runs once.
func TestAgentThatDiesAtEachStep(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	for api := range answers {
		t.Run(api, func(t *testing.T) {
			t.Parallel()
			errands := filepath.Join(t.TempDir(), "errands")
			m := &strictModel{api: api}
			died, runs := 0, 0
			for _, after := range []bool{false, true} {
				for step := 1; ; step++ {
					runs++
					if !dies(t, n, m, fmt.Sprintf("%s-%v-%d", api, after, step), errands, step, after) {
						break
					}
					died++
				}
			}
			done, err := os.ReadFile(errands)
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Count(string(done), "\n"); got != runs || died < 14 {
				t.Errorf("%d errands in %d sessions, with %d deaths", got, runs, died)
			}
			if len(m.refused) > 0 {
				t.Errorf("the model refused %d requests: %s", len(m.refused), m.refused[0])
			}
		})
	}
}

// dies has the agent answer in a session of its own, once until it dies at a step and
// then to the end. It returns false if there was no such step.
func dies(t *testing.T, node http.Handler, m *strictModel, id, errands string, step int, after bool) bool {
	t.Helper()
	left := 0 // nobody dies
	ctx, die := context.WithCancel(t.Context())
	defer die()
	at := httptest.NewServer(steps{node, &left, after, die})
	defer at.Close()
	of := httptest.NewServer(steps{m, &left, after, die})
	defer of.Close()
	c, err := client.New(at.URL)
	if err != nil {
		t.Fatal(err)
	}
	s := c.Session("default", id)
	s.Actor = "loop-1"
	if _, err := s.Open(t.Context(), client.Opening{}); err != nil {
		t.Fatal(err)
	}
	for _, d := range []client.Draft{{Role: "system", Text: "Be kind."}, {Role: "user", Text: "Where is my parcel?"}} {
		if _, err := s.Append(t.Context(), d); err != nil {
			t.Fatal(err)
		}
	}
	left = step
	first := answer(ctx, s, model{api: m.api, url: of.URL}, errands)
	if left = 0; first != nil {
		if ctx.Err() == nil {
			t.Fatalf("step %d: %v", step, first)
		}
		if err := answer(t.Context(), s, model{api: m.api, url: of.URL}, errands); err != nil {
			t.Fatalf("after a death at step %d: %v", step, err)
		}
	}
	page, err := s.ForModel(t.Context(), m.api, 1000)
	if err != nil || !strings.Contains(string(page.Messages), "On shelf 3.") {
		t.Errorf("%s ends with %s, %v", id, page.Messages, err)
	}
	return first != nil
}
