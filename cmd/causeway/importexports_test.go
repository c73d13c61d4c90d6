package main

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func exportFile(t *testing.T, dir, text string) string {
	t.Helper()
	name := filepath.Join(dir, "conversations.json")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// modelIsTold returns the model view of a session, one line for each message.
func modelIsTold(t *testing.T, node, id string) (lines []string) {
	t.Helper()
	var page struct {
		Messages []struct {
			Role      string
			Content   any
			ToolCalls []struct {
				Function struct{ Name, Arguments string }
			} `json:"tool_calls"`
		}
	}
	e2etest.Call(t, "GET", node+e2etest.Sessions+"/"+id+"/messages?view=model&for=openai&tokens=1000000", nil, 200, &page)
	for _, m := range page.Messages {
		var line strings.Builder
		line.WriteString(m.Role + ":")
		if m.Content != nil {
			line.WriteString(fmt.Sprint(" ", m.Content))
		}
		for _, c := range m.ToolCalls {
			line.WriteString(" " + c.Function.Name + c.Function.Arguments)
		}
		lines = append(lines, line.String())
	}
	return lines
}

// Each file of testdata/exports has the same conversation: instructions, a question with an attachment,
// an answer that reasoned and used a tool, and a second answer that was discarded.
func TestImportOfChatApplications(t *testing.T) {
	t.Parallel()
	_, node := storedNode(t)
	const system, question = "system: Be brief.", "user: Where is it?\n[file slip.txt]\nParcel 7"
	answer := []string{`assistant: find{"n":1310298475610293847}`, "tool: shelf 3", "assistant: On shelf 3.", "user: Thanks.", "user: next"}
	for id, begin := range map[string][]string{
		"chatgpt": {system, "user: Where is it?\n[file slip.txt, not in the export]"}, "claude": {question},
		"openwebui": {system, question}, "openwebui-html": {system, question}, "librechat": {system, question},
	} {
		name := "testdata/exports/" + id + ".json"
		ok(t, "import", "--node", node, name)
		if out := ok(t, "import", "--node", node, name); !strings.Contains(out, "new: 0 conversations, 0 messages") {
			t.Errorf("%s again: %s", id, out)
		}
		e2etest.Say(t, node, id, "user", "next")
		if got, want := modelIsTold(t, node, id), slices.Concat(begin, answer); !slices.Equal(got, want) {
			t.Errorf("%s: the model is told\n%q, want\n%q", id, got, want)
		}
		var tree json.RawMessage
		e2etest.Call(t, "GET", node+e2etest.Sessions+"/"+id+"/messages?view=tree", nil, 200, &tree)
		if !strings.Contains(string(tree), "No idea.") || !strings.Contains(string(tree), `"reasoning":["Look it up."]`) {
			t.Errorf("%s lacks the discarded answer or the reasoning: %s", id, tree)
		}
	}
}

// drawnExport returns a ChatGPT conversation with any roles, dates and forks, and the texts of its chosen branch.
func drawnExport(t *testing.T, id string, rng *rand.Rand) (export string, chosen []string) {
	t.Helper()
	mapping, parents, n := map[string]any{}, map[int]int{}, 2+rng.IntN(14)
	for i := 1; i <= n; i++ {
		parents[i] = max(0, i-1-rng.IntN(3))
		message := map[string]any{"content": map[string]any{"parts": []string{fmt.Sprintf("<%d>", i)}}, "create_time": 1700000000 + rng.IntN(9)}
		role := []string{"user", "assistant", "call", "tool"}[rng.IntN(4)]
		if role == "call" {
			role, message["recipient"] = "assistant", "python"
		}
		message["author"] = map[string]string{"role": role}
		mapping[fmt.Sprint("n", i)] = map[string]any{"parent": fmt.Sprint("n", parents[i]), "message": message}
	}
	current := 1 + rng.IntN(n)
	for i := current; i != 0; i = parents[i] {
		chosen = slices.Insert(chosen, 0, fmt.Sprint(i))
	}
	b, err := json.Marshal(map[string]any{"id": id, "mapping": mapping, "current_node": fmt.Sprint("n", current)})
	if err != nil {
		t.Fatal(err)
	}
	return string(b), chosen
}

// Whatever the tree looks like, a model is told the chosen branch alone, and new messages continue it.
func TestImportShowsTheChosenBranch(t *testing.T) {
	t.Parallel()
	_, node := storedNode(t)
	rng := rand.New(rand.NewPCG(1, 2))
	var exports []string
	var chosen [][]string
	for i := range 300 {
		export, texts := drawnExport(t, fmt.Sprint("c", i), rng)
		exports, chosen = append(exports, export), append(chosen, append(texts, "next"))
	}
	ok(t, "import", "--node", node, exportFile(t, t.TempDir(), strings.Join(exports, "\n")))
	for i, want := range chosen {
		e2etest.Say(t, node, fmt.Sprint("c", i), "user", "<next>")
		var got []string
		for _, piece := range strings.Split(strings.Join(modelIsTold(t, node, fmt.Sprint("c", i)), " "), "<")[1:] {
			text, _, _ := strings.Cut(piece, ">")
			got = append(got, text)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("the model is told %v, want %v, of %s", got, want, exports[i])
		}
	}
}

// What is not imported as the file has it ends with exit code 1, in every format.
func TestImportFailsAloud(t *testing.T) {
	t.Parallel()
	const hello = `{"role":"user","content":"Hello"}`
	node := func(id, parent, content string) string {
		return `"` + id + `":{"parent":"` + parent + `","message":{"author":{"role":"user"},"content":` + content + `}}`
	}
	const words = `{"parts":["Hello"]}`
	for file, want := range map[string]string{
		`{"messages":[{"role":"user","text":"Hello"}]}`:                                       "none could be read",
		`{"messages":[],"log":[` + hello + `]}`:                                               "none could be read",
		`{"chat_messages":{"a":{"text":"Hello"}}}`:                                            "none could be read",
		`{"messages":[` + hello + `,{"role":"assistant","message":"Hi."}]}`:                   "message 2 has text",
		`[{"type":"human","data":{"content":"Hello"}},{"type":"ai","data":{"text":"Hi."}}]`:   "message 2 has text",
		`{"conversations":[{"from":"human","value":"Hello"},{"from":"gpt","text":"Hi."}]}`:    "message 2 has text",
		`{"chat":{"messages":[` + hello + `,{"id":"b","role":"assistant","body":"Hi."}]}}`:    "message b has text",
		`{"conversationId":"c","messages":[{"text":"Hello"},{"messageId":"b","body":"Hi."}]}`: "message b has text",
		`{"chat_messages":[{"sender":"human","content":[{"type":"hologram","shape":3}]}]}`:    `unknown type "hologram"`,
		`{"chat_messages":[{"sender":"human","text":"Hello","created_at":"1.5.2026"}]}`:       "not a date",
		`{"chat_messages":[{"uuid":"a","text":"Hello"},{"uuid":"a","text":"Hi."}]}`:           "two messages have the id",
		`{"mapping":{` + node("a", "", words) + `,` + node("b", "lost", words) + `}}`:         "replies to lost",
		`{"mapping":{` + node("a", "b", words) + `,` + node("b", "a", words) + `}}`:           "cycle",
		"PK\x03\x04": "ZIP archive",
	} {
		_, url := storedNode(t)
		if code, _, said := cli(t, "", "import", "--node", url, exportFile(t, t.TempDir(), file)); code != 1 || !strings.Contains(said, want) {
			t.Errorf("%s: exit code %d, %s; want 1 and %q", file, code, said, want)
		}
	}
}

// A model is told each call of an agent once, and none of the framework's own structures.
func TestImportOfAgentsHistories(t *testing.T) {
	t.Parallel()
	_, node := storedNode(t)
	const asked, answered = `{"role":"user","content":"Where?"}`, `{"role":"assistant","content":"There."}`
	const items = asked + `,{"id":"ml_1","type":"mcp_list_tools","tools":[]},{"id":"rs_1","type":"reasoning","summary":[],"encrypted_content":"x"},` +
		`{"id":"fc_1","type":"function_call","call_id":"c1","name":"find","arguments":"{}"},` +
		`{"type":"function_call_output","call_id":"c1","output":"shelf 3"},` +
		`{"id":"msg_1","type":"message","role":"assistant","phase":"final_answer","content":[{"type":"output_text","text":"There."}]}`
	langChain := func(block string) string {
		return asked + `,{"type":"ai","data":{"content":[` + block + `],"tool_calls":[{"id":"c1","name":"find","args":{}}]}},` +
			`{"type":"tool","data":{"content":"shelf 3","tool_call_id":"c1"}},` + answered
	}
	for id, list := range map[string]string{
		"responses": items,
		"javascript": asked + `,{"type":"reasoning","id":"rs_1","content":[],"providerData":{"encrypted_content":"x"}},` +
			`{"type":"function_call","callId":"c1","name":"find","arguments":"{}"},` +
			`{"type":"function_call_result","callId":"c1","name":"find","output":{"type":"text","text":"shelf 3"}},` + answered,
		"langchain-anthropic": langChain(`{"type":"tool_use","id":"c1","name":"find","input":{}}`),
		"langchain-responses": langChain(`{"type":"reasoning","id":"rs_1"},{"type":"function_call","id":"fc_1","call_id":"c1","name":"find"}`),
	} {
		name := exportFile(t, t.TempDir(), `{"id":"`+id+`","items":[`+list+`]}`)
		ok(t, "import", "--node", node, name)
		if out := ok(t, "import", "--node", node, name); !strings.Contains(out, "new: 0 conversations, 0 messages") {
			t.Errorf("%s again: %s", id, out)
		}
		want := []string{"user: Where?", "assistant: find{}", "tool: shelf 3", "assistant: There."}
		if id == "responses" {
			want[3] = "assistant: [map[text:There. type:text]]"
		}
		if got := modelIsTold(t, node, id); !slices.Equal(got, want) {
			t.Errorf("%s: the model is told\n%q, want\n%q", id, got, want)
		}
	}
	var got, want struct{ Messages []any }
	e2etest.Call(t, "GET", node+e2etest.Sessions+"/responses/messages?view=model&for=responses", nil, 200, &got)
	if err := json.Unmarshal([]byte(`{"messages":[`+items+`]}`), &want); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("Responses is given\n%v, want\n%v (%v)", got, want, err)
	}
}

// In Claude's export a parent that is null means the beginning, unless no message names a parent.
func TestImportOfAnEditedFirstQuestion(t *testing.T) {
	t.Parallel()
	_, node := storedNode(t)
	for id, c := range map[string]struct{ parent, want string }{
		"linked": {`"q1"`, "user: New?"}, "unlinked": {"null", "user: Old? assistant: Old. user: New?"},
	} {
		ok(t, "import", "--node", node, exportFile(t, t.TempDir(), `{"uuid":"`+id+`","chat_messages":[`+
			`{"uuid":"q1","sender":"human","text":"Old?","parent_message_uuid":null,"created_at":"2026-01-01T00:00:00Z"},`+
			`{"uuid":"a1","sender":"assistant","text":"Old.","parent_message_uuid":`+c.parent+`},`+
			`{"uuid":"q2","sender":"human","text":"New?","parent_message_uuid":null,"created_at":"2026-01-02T00:00:00Z"}]}`))
		if got := strings.Join(modelIsTold(t, node, id), " "); got != c.want {
			t.Errorf("%s: the model is told %q, want %q", id, got, c.want)
		}
	}
}

// A later export in which the person went back to a replaced branch cannot be followed, and says so.
func TestImportAgainOnAnotherBranch(t *testing.T) {
	t.Parallel()
	_, node := storedNode(t)
	export := func(more string) string {
		return exportFile(t, t.TempDir(), `{"conversationId":"c","messages":[{"messageId":"q","isCreatedByUser":true,"text":"q"},`+
			`{"messageId":"a","parentMessageId":"q","text":"a"},{"messageId":"b","parentMessageId":"q","text":"b"}`+more+`]}`)
	}
	const onB = `,{"messageId":"b2","parentMessageId":"b","text":"b2"}`
	ok(t, "import", "--node", node, export(""))
	ok(t, "import", "--node", node, export(onB))
	code, _, said := cli(t, "", "import", "--node", node, export(onB+`,{"messageId":"a2","parentMessageId":"a","text":"a2"}`))
	if code != 1 || !strings.Contains(said, "stays on the branch with message b") {
		t.Errorf("exit code %d, %s", code, said)
	}
}

// LibreChat's recursive export is nested deeper than other files may be, and chats without an id may share a line.
func TestImportOfLongAndUnnamedChats(t *testing.T) {
	t.Parallel()
	_, node := storedNode(t)
	const chat = `{"chat":{"messages":[{"role":"user","content":"Hello"}]}}`
	ok(t, "import", "--node", node, exportFile(t, t.TempDir(), `[`+chat+`,`+chat+`,{"conversationId":"long","messagesTree":[`+
		strings.Repeat(`{"isCreatedByUser":true,"text":"x","children":[`, 200)+strings.Repeat("]}", 200)+`]}]`))
	for id, want := range map[string]int{"conversations-1": 1, "conversations-1-2": 1, "long": 200} {
		if got := len(modelIsTold(t, node, id)); got != want {
			t.Errorf("%s has %d messages, want %d", id, got, want)
		}
	}
}

// Pictures beside ChatGPT's export and inside that of Open WebUI reach the model.
func TestImportOfPictures(t *testing.T) {
	t.Parallel()
	node, dir := e2etest.NewCluster(t, 1).Sites[0].URL, t.TempDir()
	picture := []byte("\x89PNG\r\n\x1a\n" + strings.Repeat("p", 300_000))
	if err := os.WriteFile(filepath.Join(dir, "file-Ab12-parcel.png"), picture, 0o600); err != nil {
		t.Fatal(err)
	}
	url := "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture)
	ok(t, "import", "--node", node, exportFile(t, dir, `[{"id":"chatgpt","mapping":{"a":{"message":{"author":{"role":"user"},"content":{"parts":[`+
		`{"content_type":"image_asset_pointer","asset_pointer":"file-service://file-Ab12"},"Mine?"]}}}}},`+
		`{"id":"openwebui","chat":{"messages":[{"role":"user","content":"Mine?","files":[{"type":"image","url":"`+url+`"}]}]}}]`))
	for _, id := range []string{"chatgpt", "openwebui"} {
		if got := strings.Join(modelIsTold(t, node, id), ""); !strings.Contains(got, url) || !strings.Contains(got, "Mine?") {
			t.Errorf("%s: the model is told %.200s", id, got)
		}
	}
}
