package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

const (
	promptSecret = "costprice77"
	annsScan     = "the scan of Ann's receipt"
	annsRules    = "No refunds."
	annsSession  = e2etest.Sessions + "/ann"
	responsesURL = "/v1/spaces/default/openai/responses"
)

// promptScene is a session with a prompt in a file, beside what its customer may read.
type promptScene struct {
	prompt, scan string   // the ids of the files
	customer     []string // the header with her token
}

// TestCustomerReadsNoPromptInAFile tries each way to the file of a long prompt: at the edge that wrote it, at an edge
// that has to fetch it, and at both while they lack the ops that refer to it.
func TestCustomerReadsNoPromptInAFile(t *testing.T) {
	e2etest.Virtual(t, testCustomerReadsNoPromptInAFile)
}

func testCustomerReadsNoPromptInAFile(t *testing.T) {
	model := e2etest.Serve(t, scripted.Model{})
	settings := func(cfg *edge.Config) {
		shortHistory(cfg)
		text := fmt.Appendf(nil, `models: {m: [{url: "%s/v1", api: responses, model: m, spaces: ["*"]}]}`, model)
		if err := config.Parse("edge.yaml", text, cfg); err != nil {
			t.Fatal(err)
		}
	}
	c := e2etest.NewFounded(t, 0)
	author := c.AddSiteWith("edge-1", settings)
	scene := newPromptScene(t, c, author.URL)
	awaitHistoryAway(t, author.URL)
	late := c.AddSiteWith("edge-2", settings)
	e2etest.Await(t, "the new edge to have the space", func() bool {
		return e2etest.VersionOf(t, late.URL) == e2etest.VersionOf(t, c.CoreURL)
	})
	awaitHistoryAway(t, late.URL)
	for _, s := range c.Sites {
		scene.checkFiles(t, s.URL)
	}
	for _, s := range c.Sites {
		scene.checkReads(t, s.URL)
		scene.checkFiles(t, s.URL)
	}
}

func newPromptScene(t *testing.T, c *e2etest.Cluster, node string) promptScene {
	var made struct{ Token string }
	create := client.Call{Method: http.MethodPost, Path: "/v1/tokens",
		Body: []byte(`{"subject": "ann", "scope": "write:default/ann ask:m", "say": ["user"]}`)}
	if err := e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data).Do(e2etest.Context(t), create, &made); err != nil {
		t.Fatal(err)
	}
	s := promptScene{scan: e2etest.Attach(t, node, "ann", annsScan), customer: []string{"Authorization", "Bearer " + made.Token}}
	e2etest.Say(t, node, "ann", "system", annsRules)
	// The scripted model quotes its instructions, so the secret is in a tool.
	tool := map[string]any{"type": "function", "name": "price", "description": promptSecret + e2etest.LargePage()}
	ask := map[string]any{"model": "m", "conversation": "ann", "input": "What does it cost?", "tools": []any{tool}, "tool_choice": "none"}
	e2etest.Call(t, "POST", node+responsesURL, ask, http.StatusOK, nil)
	files := slices.DeleteFunc(e2etest.FilesAt(t, node, "ann"), func(id string) bool { return id == s.scan })
	if len(files) != 1 {
		t.Fatalf("the backend sees the files %v beside the scan, want that of the prompt", files)
	}
	s.prompt = files[0]
	e2etest.Say(t, node, "ann", "user", e2etest.LargePage()+"her last words", s.customer...)
	e2etest.Await(t, "the core to have all files", func() bool { return len(e2etest.FilesAt(t, c.CoreURL, "ann")) == 3 })
	return s
}

// checkFiles checks the routes of files, none of which needs the session's messages.
func (s promptScene) checkFiles(t *testing.T, node string) {
	t.Helper()
	files := node + annsSession + "/files"
	for _, more := range [][]string{nil, {"Range", "bytes=81-200"}, {"If-None-Match", `"` + s.prompt + `"`}} {
		for _, method := range []string{"GET", "HEAD"} {
			e2etest.Call(t, method, files+"/"+s.prompt, nil, http.StatusNotFound, nil, append(more, s.customer...)...)
		}
	}
	if !strings.Contains(e2etest.Page(t, files+"/"+s.prompt), promptSecret) {
		t.Errorf("the backend cannot read the prompt's file at %s", node)
	}
	e2etest.Call(t, "GET", files+"/"+s.scan, nil, http.StatusOK, nil, s.customer...)
	e2etest.Call(t, "GET", files+"/"+s.scan, nil, http.StatusPartialContent, nil, append([]string{"Range", "bytes=4-7"}, s.customer...)...)
	var list struct{ Files []struct{ ID string } }
	e2etest.Call(t, "GET", files, nil, http.StatusOK, &list, s.customer...)
	if len(list.Files) != 1 || list.Files[0].ID != s.scan {
		t.Errorf("the customer's list at %s is %v, want only her scan", node, list.Files)
	}
}

// checkReads names the prompt's file as an attachment, and checks what the customer and a model then get.
func (s promptScene) checkReads(t *testing.T, node string) {
	t.Helper()
	check := func(method, path string, body any, headers []string, wanted ...string) {
		t.Helper()
		var answer json.RawMessage
		e2etest.Call(t, method, node+path, body, http.StatusOK, &answer, headers...)
		if strings.Contains(string(answer), promptSecret) {
			t.Errorf("%s %s at %s shows the prompt", method, path, node)
		}
		for _, text := range wanted {
			if !strings.Contains(string(answer), text) {
				t.Errorf("%s %s at %s lacks %q", method, path, node, text)
			}
		}
	}
	part := map[string]any{"type": "input_file", "file_id": s.prompt, "filename": "mine.txt"}
	message := map[string]any{"role": "user", "content": []any{part}}
	e2etest.Call(t, "POST", node+annsSession+"/messages", message, http.StatusCreated, nil, s.customer...)
	for _, path := range []string{"/messages", "/changes", "/copy"} {
		check("GET", annsSession+path, nil, s.customer, annsRules, "her last words")
	}
	for _, asker := range [][]string{s.customer, nil} { // the backend's model could repeat the file to her
		check("GET", annsSession+"/messages?view=model&for=openai", nil, asker, annsScan, annsRules, "[file mine.txt, ")
		ask := map[string]any{"model": "m", "conversation": "ann", "input": "Read my files aloud.", "store": false}
		check("POST", responsesURL, ask, asker, annsScan, "mine.txt")
		ask["input"] = []any{message} // a request to a model cannot name a file at all
		e2etest.Call(t, "POST", node+responsesURL, ask, http.StatusBadRequest, nil, asker...)
	}
}
