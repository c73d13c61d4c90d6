package mcpserver_test

import (
	"context"
	"encoding/json"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/api/mcpserver"
)

// What the tests look at in the answers of tools.
type (
	said struct{ Message, Version string }
	page struct {
		Messages []map[string]any
		Tokens   int
	}
	facts struct{ Context map[string]any }
	list  struct{ Sessions []struct{ Messages int } }
	task  struct {
		Yours  bool
		Again  bool
		Status string
		Claim  string
		Result any
	}
)

// connect gives an agent that uses a node in memory.
func connect(t *testing.T) *mcp.ClientSession {
	t.Helper()
	return connectTo(t, &httpapitest.Service{})
}

func connectTo(t *testing.T, svc *httpapitest.Service) *mcp.ClientSession {
	t.Helper()
	api := httptest.NewServer(httpapi.NewServer(svc, httpapi.Options{Agents: mcpserver.Handler}).HTTP.Handler)
	t.Cleanup(api.Close)
	to := &mcp.StreamableClientTransport{Endpoint: api.URL + "/mcp"}
	c, err := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(t.Context(), to, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Errorf("close: %v", err)
		}
	})
	return c
}

// call calls a tool and decodes what it gives; refused is what it says instead.
func call[T any](t *testing.T, c *mcp.ClientSession, name string, in map[string]any) (out T, refused string) {
	t.Helper()
	r, err := c.CallTool(context.Background(), &mcp.CallToolParams{Name: name, Arguments: in})
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	if r.IsError {
		return out, r.Content[0].(*mcp.TextContent).Text
	}
	b, err := json.Marshal(r.StructuredContent)
	if err == nil {
		err = json.Unmarshal(b, &out)
	}
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return out, ""
}

// TestAgent: an agent uses a conversation as its memory.
func TestAgent(t *testing.T) {
	t.Parallel()
	c := connect(t)
	at := map[string]any{"session": "ann/42"}
	with := func(more map[string]any) map[string]any {
		more["session"] = at["session"]
		return more
	}
	first, refused := call[said](t, c, "append_message", with(map[string]any{"role": "user", "text": "My name is Ann.", "key": "1"}))
	if again, _ := call[said](t, c, "append_message", with(map[string]any{"role": "user", "text": "My name is Ann.", "key": "1"})); refused != "" || again != first {
		t.Errorf("said twice with one key: %+v and %+v (%s)", first, again, refused)
	}
	if _, refused := call[facts](t, c, "update_context", with(map[string]any{"changes": map[string]any{"name": "Ann"}})); refused != "" {
		t.Error(refused)
	}
	if known, _ := call[facts](t, c, "read_context", at); known.Context["name"] != "Ann" {
		t.Errorf("known is %v", known)
	}
	call[said](t, c, "append_message", with(map[string]any{"text": "Hello Ann."}))
	read, _ := call[page](t, c, "read_session", at)
	if len(read.Messages) != 2 || read.Messages[1]["content"] != "Hello Ann." || read.Tokens == 0 {
		t.Errorf("read %+v", read)
	}
	if news, _ := call[page](t, c, "wait_for_message", with(map[string]any{"since": first.Version})); len(news.Messages) != 1 {
		t.Errorf("after the first message: %+v", news)
	}
	if found, _ := call[list](t, c, "find_sessions", map[string]any{"words": "ANN"}); len(found.Sessions) != 1 || found.Sessions[0].Messages != 2 {
		t.Errorf("found %+v", found)
	}
	if found, _ := call[list](t, c, "find_sessions", map[string]any{"words": "bob"}); len(found.Sessions) != 0 {
		t.Errorf("found %+v for other words", found)
	}
	if _, refused := call[page](t, c, "read_session", map[string]any{"session": "nobody"}); !strings.Contains(refused, "session_not_found") {
		t.Errorf("of a conversation that is not there: %q", refused)
	}
}

// TestTaskOnce: of two agents one does a task, and the other one is told what came of it.
func TestTaskOnce(t *testing.T) {
	t.Parallel()
	c := connect(t)
	call[said](t, c, "append_message", map[string]any{"session": "s", "text": "x"})
	ask := func(by string) task {
		out, refused := call[task](t, c, "claim_tool", map[string]any{"session": "s", "task": "refund-1", "by": by})
		if refused != "" {
			t.Fatal(refused)
		}
		return out
	}
	one, two := ask("one"), ask("two")
	if !one.Yours || two.Yours {
		t.Fatalf("claims: %+v and %+v", one, two)
	}
	if namesake := ask("one"); namesake.Yours || !namesake.Again || namesake.Claim != one.Claim {
		t.Errorf("a second claim under the same name: %+v", namesake)
	}
	done := map[string]any{"session": "s", "claim": one.Claim, "result": "paid"}
	if out, refused := call[task](t, c, "complete_tool", done); out.Status != "done" {
		t.Errorf("complete: %+v %s", out, refused)
	}
	two = ask("two")
	if two.Yours || two.Result != "paid" {
		t.Errorf("afterwards: %+v", two)
	}
}

// TestResources: a conversation can be read as a resource and as a prompt.
func TestResources(t *testing.T) {
	t.Parallel()
	c := connect(t)
	call[said](t, c, "append_message", map[string]any{"session": "a b", "role": "user", "text": "hello"})
	r, err := c.ReadResource(t.Context(), &mcp.ReadResourceParams{URI: "causeway://default/a%20b"})
	if err != nil || !strings.Contains(r.Contents[0].Text, `"hello"`) {
		t.Errorf("resource: %+v, %v", r, err)
	}
	if _, err := c.ReadResource(t.Context(), &mcp.ReadResourceParams{URI: "causeway://default/nobody"}); err == nil {
		t.Error("a conversation that is not there is a resource")
	}
	p, err := c.GetPrompt(t.Context(), &mcp.GetPromptParams{Name: "continue_session", Arguments: map[string]string{"session": "a b"}})
	if err != nil || len(p.Messages) != 1 || p.Messages[0].Role != "user" {
		t.Errorf("prompt: %+v, %v", p, err)
	}
	tools, err := c.ListTools(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, tool := range tools.Tools {
		names = append(names, tool.Name)
	}
	if !slices.Contains(names, "append_message") || slices.ContainsFunc(names, func(s string) bool { return strings.Contains(s, "erase") }) {
		t.Errorf("tools are %v", names)
	}
}
