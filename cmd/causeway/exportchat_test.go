package main

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestExportAsOpenAI(t *testing.T) {
	t.Parallel()
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	export := func(args ...string) string {
		t.Helper()
		return ok(t, append([]string{"export", "--node", node, "--format", "openai"}, args...)...)
	}
	same := func(t *testing.T, got, want string) {
		t.Helper()
		if got != want+"\n" {
			t.Errorf("got %d bytes, want %d:\n%.900s\n%.900s", len(got), len(want)+1, got, want)
		}
	}
	const call = `{"role":"assistant","content":null,"tool_calls":[{"id":"c1","type":"function","function":{"name":"track","arguments":"{\"n\":7}"}}]}`
	const visit = `{"id":"visit","messages":[{"role":"system","content":"Be kind."},{"role":"user","content":"Where?"},` + call +
		`,{"role":"tool","content":"shelf 9","tool_call_id":"c1"},{"role":"assistant","content":"I will look."},` +
		`{"role":"assistant","content":"On shelf 9."}],"tools":[{"function":{"name":"track"},"type":"function"}]}`
	t.Run("only conversations", func(t *testing.T) {
		importLines(t, node, "default", endpointTurns, `{"id":"empty","turns":[]}`, `{"id":"notes","turns":[{"role":"memory","content":"x"}]}`,
			`{"id":"feed crm","labels":{"kind":"feed"},"turns":[{"role":"user","content":"x"}]}`)
		same(t, export(), visit)
		if out := ok(t, "session", "list", "--node", node); strings.Contains(out, "feed crm") {
			t.Errorf("the list has the position of a feed:\n%s", out)
		}
	})
	t.Run("redacted and replaced", func(t *testing.T) {
		importLines(t, node, "default", `{"id":"s","labels":{"shop":"4"},"turns":[{"id":"pin","role":"user","content":"1234"},`+call+`,
			{"id":"r","role":"tool","tool_call_id":"c1","content":"1234"},{"id":"q","role":"user","content":"Hi"},{"role":"assistant","content":"Old"}]}`)
		ok(t, "session", "append", "s", "assistant", "New", "--parent", "q", "--node", node)
		for _, id := range []string{"pin", "r"} {
			e2etest.Call(t, "DELETE", node+e2etest.Sessions+"/s/messages/"+id, nil, http.StatusOK, nil)
		}
		same(t, export("--space", "default", "--label", "shop=4"), `{"id":"s","messages":[`+call+`,{"role":"tool","content":"[redacted]","tool_call_id":"c1"},`+
			`{"role":"user","content":"Hi"},{"role":"assistant","content":"New"}]}`)
	})
	t.Run("round trip", func(t *testing.T) {
		var pages []string
		for i := range service.MaxPage * 3 / 4 {
			if i%300 == 0 {
				pages = append(pages, fmt.Sprintf(`{"role":"system","content":"Rule %d"}`, i))
			}
			pages = append(pages, fmt.Sprintf(`{"role":"user","content":"%d?"},{"role":"assistant","content":"%[1]d."}`, i))
		}
		for id, messages := range map[string]string{
			"pages":   strings.Join(pages, ","),
			"large":   `{"role":"user","name":"ann","content":"` + strings.Repeat("long ", 400_000) + `"}`,
			"open":    `{"role":"user","content":"Where?"},` + call,
			"picture": `{"role":"user","content":[{"type":"text","text":"See"},{"type":"image_url","image_url":{"url":"https://shop.example/a.png"}}]}`,
		} {
			line := fmt.Sprintf(`{"id":%q,"messages":[%s]}`, id, messages)
			importLines(t, node, "default", line)
			same(t, export("--session", id), line)
		}
		for id, description := range map[string]string{"tools": "short", "long-tools": strings.Repeat("long ", 1000)} {
			line := strings.NewReplacer("visit", id, `{"name":"track"}`, `{"description":"`+description+`","name":"track"}`).Replace(visit)
			importLines(t, node, "default", line)
			same(t, export("--session", id), line)
		}
	})
	t.Run("attachment", func(t *testing.T) {
		ok(t, "session", "create", "bill", "--node", node)
		var file struct{ ID string }
		e2etest.Call(t, "POST", node+e2etest.Sessions+"/bill/files", 42, http.StatusCreated, &file)
		content := `[{"text":"See","type":"text"},{"file":{"file_id":"` + file.ID + `","filename":"a.txt"},"type":"file"}]`
		ok(t, "session", "append", "bill", "user", "--content", content, "--node", node)
		out := filepath.Join(t.TempDir(), "out.jsonl")
		export("--session", "bill", "--out", out)
		ok(t, "import", "--node", node, "--space", "other", out)
		same(t, export("--space", "other", "--partial"), `{"id":"bill","messages":[{"role":"user","content":`+content+`}]}`)
		e2etest.Call(t, "GET", node+"/v1/spaces/other/sessions/bill/files/"+file.ID, nil, http.StatusOK, nil)
	})
}
