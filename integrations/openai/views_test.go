package openai

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestOrdinarySession: turns at two sites merge after a cut, and the other views of a session show them.
func TestOrdinarySession(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 0)
	addSites(t, c, "")
	here, there := c.Sites[0].URL, c.Sites[1].URL
	var conversation struct{ ID string }
	e2etest.Call(t, "POST", here+base+"/conversations", struct{}{}, 200, &conversation)
	ask := func(node, fields string) item {
		var r response
		body := json.RawMessage(fmt.Sprintf(`{"model": "chat", "conversation": %q, %s}`, conversation.ID, fields))
		e2etest.Call(t, "POST", node+base+"/responses", body, 200, &r)
		return r.Output[0]
	}
	call := ask(here, `"input": "Any kettles?", "tools": [{"type": "function", "name": "stock", "parameters": {"type": "object"}}]`)
	ask(here, `"input": [{"type": "function_call_output", "call_id": "`+call.CallID+`", "output": "seven"}]`)
	c.Converge("default", c.URLs()...)
	c.Sites[0].Cut(false)
	ask(here, `"input": "In red?"`)
	ask(there, `"input": "In blue?"`)
	c.Sites[0].Cut(true)
	c.Converge("default", c.URLs()...)
	if text := ask(there, `"input": "Both."`).Content[0].Text; strings.Count(text, "In red?") != 1 || strings.Count(text, "In blue?") != 1 {
		t.Errorf("after the cut, the model lacks a turn: %s", text)
	}
	for name, check := range map[string]func(t *testing.T, node, id string){
		"console": inConsole, "MCP": overMCP, "search": inSearch, "export": inExport, "command line": inCommandLine,
	} {
		t.Run(name, func(t *testing.T) { check(t, there, conversation.ID) })
	}
}

func inConsole(t *testing.T, node, id string) {
	page := browsertest.Open(t, node+"/console/#sessions", 1280, 1100)
	page.Until(`document.querySelector(".inbox a[href*='` + id + `']")`)
	page.Until(`document.querySelector(".inbox").textContent.includes("10 messages")`) // without the five closing messages
	page.Eval(`document.querySelector(".inbox a").click()`)
	page.Until(`document.querySelector(".talk")?.textContent.includes("Both.")`)
	page.KeepPicture("")
	for expression, want := range map[string]string{
		`document.querySelectorAll(".says").length`:                       "9", // four questions, four answers and a call
		`document.querySelectorAll(".fork").length`:                       "1",
		`document.querySelector(".says details").textContent`:             "⚙ stock done{}gaveseven",
		`document.querySelector(".thread p").textContent.split(" · ")[0]`: "10 messages",
	} {
		if got := page.Eval(expression); got != want {
			t.Errorf("%s is %q, want %q", expression, got, want)
		}
	}
}

func overMCP(t *testing.T, node, id string) {
	agent, err := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(t.Context(), &mcp.StreamableClientTransport{Endpoint: node + "/mcp"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer agent.Close()
	resource, err := agent.ReadResource(t.Context(), &mcp.ReadResourceParams{URI: "causeway://default/" + id})
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{"the resource": resource.Contents[0].Text}
	for tool, arguments := range map[string]map[string]string{
		"read_session":     {"session": id},
		"wait_for_message": {"session": id, "since": e2etest.Messages(t, node, "default", id)[0].Version},
	} {
		result, err := agent.CallTool(t.Context(), &mcp.CallToolParams{Name: tool, Arguments: arguments})
		if err != nil {
			t.Fatal(err)
		}
		texts[tool] = result.Content[0].(*mcp.TextContent).Text
	}
	prompt, err := agent.GetPrompt(t.Context(), &mcp.GetPromptParams{Name: "continue_session", Arguments: map[string]string{"session": id}})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"Any kettles?", "[call stock] {}", "[result] seven"} {
		if got := prompt.Messages[i].Content.(*mcp.TextContent).Text; got != want {
			t.Errorf("message %d of the prompt is %q, want %q", i, got, want)
		}
	}
	for name, text := range texts {
		if !strings.Contains(text, "In red?") || strings.Contains(text, `"content":""`) {
			t.Errorf("%s lacks a turn, or has an empty message: %s", name, text)
		}
	}
}

func inSearch(t *testing.T, node, id string) {
	for query, want := range map[string]bool{"kettles": true, "seven": true, "completed": false, "output_text": false} {
		var found struct{ Hits []struct{ Session string } }
		e2etest.Call(t, "POST", node+"/v1/spaces/default/search", map[string]string{"query": query}, 200, &found)
		if got := len(found.Hits) > 0 && found.Hits[0].Session == id; got != want {
			t.Errorf("%q finds %v", query, found.Hits)
		}
	}
	var found struct {
		Hits []struct{ After []struct{ Text string } }
	}
	query := map[string]any{"query": "kettles", "roles": []string{"user", "tool"}, "around": 4}
	e2etest.Call(t, "POST", node+"/v1/spaces/default/search", query, 200, &found)
	if after := found.Hits[0].After; len(after) != 4 || after[1].Text != "[result] seven" || !strings.HasPrefix(after[3].Text, "In ") {
		t.Errorf("behind the question stand %q, want a call, its result, the answer and the next question", after)
	}
}

func inCommandLine(t *testing.T, node, id string) {
	for command, want := range map[string]string{
		"session list":           id + ` +\w+ +10 `,
		"session get " + id:      `(?s), 10 messages.*assistant \(\S+ at edge-1\):  \[call stock\] {}.*assistant \(\S+ at edge-2\):`,
		"export --format openai": `"messages":\[{"role":"user","content":"Any kettles\?"},{"role":"assistant","content":null,"tool_calls":`,
	} {
		out, err := exec.CommandContext(t.Context(), binary(t), append(strings.Fields(command), "--node", node)...).CombinedOutput()
		if err != nil || !regexp.MustCompile(want).Match(out) {
			t.Errorf("%s: %v, want %s in\n%s", command, err, want, out)
		}
	}
}

// inExport imports an export into another cluster, which must then list the same items.
func inExport(t *testing.T, node, id string) {
	causeway := binary(t)
	other, file := e2etest.NewCluster(t, 1).Sites[0].URL, filepath.Join(t.TempDir(), "export.jsonl")
	for _, args := range [][]string{{"export", "--node", node, "--out", file}, {"import", "--node", other, file}} {
		if out, err := exec.CommandContext(t.Context(), causeway, args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v: %s", args, err, out)
		}
	}
	var want, got struct{ Data []any }
	e2etest.Call(t, "GET", node+base+"/conversations/"+id+"/items", nil, 200, &want)
	e2etest.Call(t, "GET", other+base+"/conversations/"+id+"/items", nil, 200, &got)
	if len(want.Data) != 10 || fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("imported\n%v, exported\n%v", got, want)
	}
}
