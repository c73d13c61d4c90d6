// Package openai runs OpenAI's SDKs, and frameworks that use them, against the OpenAI endpoint of real nodes.
package openai

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

const base = "/v1/spaces/default/openai"

func binary(t *testing.T) string {
	t.Helper()
	path, err := launch.Binary(t.Context(), "../..", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// serve starts a model server and returns its URL.
func serve(t *testing.T, model http.Handler) string {
	server := httptest.NewServer(model)
	t.Cleanup(server.Close)
	return server.URL + "/v1"
}

// addSites adds two edges with scripted models. The models "chat" and "responses" are named after their server's API.
func addSites(t *testing.T, c *e2etest.Cluster, moreConfig string) {
	t.Helper()
	text := fmt.Appendf(nil, `models:
  chat: [{url: %[1]q, api: chat, model: scripted, spaces: ["*"]}]
  responses: [{url: %[1]q, api: responses, model: scripted, spaces: ["*"]}]
  slow: [{url: %[2]q, api: chat, model: scripted, spaces: ["*"]}]
%[3]s`, serve(t, &scripted.Model{}), serve(t, &scripted.Model{Delay: 80 * time.Millisecond}), moreConfig)
	for _, name := range []string{"edge-1", "edge-2"} {
		c.AddSiteWith(name, func(cfg *edge.Config) {
			if err := config.Parse("edge.yaml", text, cfg); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func newToken(t *testing.T, c *e2etest.Cluster, scope string) string {
	t.Helper()
	var made struct{ Token string }
	create := client.Call{Method: http.MethodPost, Path: "/v1/tokens",
		Body: fmt.Appendf(nil, `{"subject": "shop", "scope": %q}`, scope)}
	if err := e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data).Do(t.Context(), create, &made); err != nil {
		t.Fatal(err)
	}
	return made.Token
}

// program runs a program beside two edges that require a token, which the program finds in CAUSEWAY_TOKEN.
func program(t *testing.T, name string, args ...string) {
	t.Helper()
	c := e2etest.NewFounded(t, 0)
	addSites(t, c, "tokens: {require: always}")
	token := newToken(t, c, "erase:default ask:chat ask:responses ask:slow")
	const source = "../../client/python/src"
	reads := []string{".", "go", source + "/causeway_sync", source + "/causeway_sync/_threads", "../../client/js"}
	e2etest.ProgramAt(t, c, []string{"CAUSEWAY_TOKEN=" + token, "PYTHONPATH=" + source}, reads, name, args...)
}

func TestPython(t *testing.T) {
	t.Parallel()
	need.Full(t)
	python := filepath.Join(need.Made(t, "integrations/python/.venv"), "bin", "python")
	program(t, python, "-m", "pytest", "-q", "--tb=short", "test_sdk.py", "test_chat.py", "test_guide.py", "test_agents_sdk.py", "test_graph.py")
}

func TestFrameworks(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	program(t, ".venv/bin/python", "-m", "pytest", "-q", "--tb=short", "test_pydantic_ai.py", "test_langchain.py")
}

func TestJavaScript(t *testing.T) {
	t.Parallel()
	need.Full(t)
	need.Made(t, "integrations/openai/node_modules")
	program(t, "node", "--test", "sdk.test.mjs")
}

func TestGo(t *testing.T) {
	t.Parallel()
	need.Full(t)
	program(t, "go", "-C", "go", "test", "-count=1", ".")
}
