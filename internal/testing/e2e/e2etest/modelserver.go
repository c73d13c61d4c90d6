package e2etest

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/service"
)

// ModelRollout is the path of the rollout of model settings in the default space.
const ModelRollout = "/v1/spaces/default/rollouts/" + rollout.Models

// ModelServer has the scripted models small, medium and large, and answers 404 for others.
type ModelServer struct {
	URL    string
	Away   atomic.Bool                  // it closes every connection
	Before atomic.Pointer[func([]byte)] // gets the body of each request for an answer

	asked sync.Map // has the names of models
}

// NewModelServer runs a model server until the test ends.
func NewModelServer(t testing.TB) *ModelServer {
	s := new(ModelServer)
	s.URL = Serve(t, s) + "/v1"
	return s
}

// ServeHTTP implements [http.Handler].
func (s *ModelServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil || s.Away.Load() {
		panic(http.ErrAbortHandler)
	}
	var request struct{ Model string }
	if json.Unmarshal(body, &request) == nil {
		s.asked.Store(request.Model, true)
		if !slices.Contains([]string{"small", "medium", "large"}, request.Model) {
			http.Error(w, `{"error":{"code":"model_not_found"}}`, http.StatusNotFound)
			return
		}
		if before := s.Before.Load(); before != nil {
			(*before)(body)
		}
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	scripted.Model{}.ServeHTTP(w, r)
}

// WasAsked reports whether a request has named a model.
func (s *ModelServer) WasAsked(model string) bool {
	_, asked := s.asked.Load(model)
	return asked
}

// Follow is [ModelServer.Offer] for an edge that follows [ModelRollout].
func (s *ModelServer) Follow(cfg *edge.Config) {
	cfg.ModelSettings = "default"
	s.Offer(cfg)
}

// Offer gives an edge this server with the model small under the name assistant.
func (s *ModelServer) Offer(cfg *edge.Config) {
	cfg.Models = modelserver.Config{"assistant": {{URL: s.URL, API: modelserver.Chat, Model: "small", Spaces: []string{"*"}}}}
}

// Chat asks the assistant of a node, and returns which model has answered. An error fails the test. Any goroutine may call it.
func Chat(t testing.TB, node, question string) (model string) {
	t.Helper()
	var answer struct{ Model string }
	request := map[string]any{"model": "assistant", "messages": []map[string]string{{"role": "user", "content": question}}}
	if status, code := Do(t, http.MethodPost, node+"/v1/spaces/default/openai/chat/completions", request, &answer); status != http.StatusOK {
		t.Errorf("a customer at %s gets the status %d %s", node, status, code)
	}
	return answer.Model
}

// AwaitRollout waits until a rollout with a version is in some state, and returns that.
func AwaitRollout(t testing.TB, url, what string, holds func(service.Rollout) bool) (r service.Rollout) {
	t.Helper()
	Await(t, what, func() bool {
		r = service.Rollout{}
		status, _ := Do(t, http.MethodGet, url, nil, &r)
		return status == http.StatusOK && len(r.Versions) > 0 && holds(r)
	})
	return r
}
