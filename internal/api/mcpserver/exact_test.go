package mcpserver_test

import (
	"bytes"
	"encoding/base64"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/api/mcpserver"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// overStdio returns the transport of an agent that has started its own server for a node.
func overStdio(t *testing.T, node string) mcp.Transport {
	t.Helper()
	api, err := client.New(node)
	if err != nil {
		t.Fatal(err)
	}
	serverIn, agentOut := io.Pipe()
	agentIn, serverOut := io.Pipe()
	ended := make(chan error, 1)
	go func() { ended <- mcpserver.Serve(t.Context(), mcpserver.Outside{Client: api}, serverIn, serverOut) }()
	t.Cleanup(func() { t.Logf("the server ended: %v", <-ended) })
	return &mcp.IOTransport{Reader: agentIn, Writer: agentOut}
}

// agent calls tools about one conversation.
type agent struct {
	*mcp.ClientSession
	t  *testing.T
	id string
}

// text calls a tool and returns the text of its result, in which the SDK rounds no number.
func (a agent) text(name string, in map[string]any) string {
	a.t.Helper()
	in["session"] = a.id
	r, err := a.CallTool(a.t.Context(), &mcp.CallToolParams{Name: name, Arguments: in})
	if err != nil {
		a.t.Fatalf("%s: %v", name, err)
	}
	text := r.Content[0].(*mcp.TextContent).Text
	if r.IsError {
		a.t.Fatalf("%s: %s", name, text)
	}
	return text
}

// TestToolsAsDescribed checks numbers, keys, files and erased ids at a running node, over both transports.
func TestToolsAsDescribed(t *testing.T) {
	t.Parallel()
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	for name, transport := range map[string]mcp.Transport{
		"http": &mcp.StreamableClientTransport{Endpoint: node + "/mcp"}, "stdio": overStdio(t, node),
	} {
		c, err := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(t.Context(), transport, nil)
		if err != nil {
			t.Fatal(err)
		}
		for what, check := range map[string]func(agent, string){"numbers": longNumbers, "keys": anyKeys, "files": files, "erased": erasedID} {
			t.Run(name+" "+what, func(t *testing.T) {
				check(agent{c, t, name + what}, node+e2etest.Sessions+"/"+name+what)
			})
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
}

func longNumbers(a agent, url string) {
	const id, digits = 1310298475610293847, "1310298475610293847"
	got := map[string]string{"update_context": a.text("update_context", map[string]any{"changes": map[string]any{"ids": []int64{id}}})}
	got["read_context"] = a.text("read_context", map[string]any{})
	first, _ := call[said](a.t, a.ClientSession, "append_message", map[string]any{"session": a.id, "text": "x"})
	e2etest.Call(a.t, http.MethodPost, url+"/messages", map[string]any{"role": "user", "content": map[string]int64{"n": id}}, 201, nil)
	got["wait_for_message"] = a.text("wait_for_message", map[string]any{"since": first.Version})
	got["read_session"] = a.text("read_session", map[string]any{})
	claimed, _ := call[task](a.t, a.ClientSession, "claim_tool", map[string]any{"session": a.id, "task": "t", "by": "one"})
	a.text("complete_tool", map[string]any{"claim": claimed.Claim, "result": int64(id)})
	got["claim_tool"] = a.text("claim_tool", map[string]any{"task": "t", "by": "two"})
	r, err := a.ReadResource(a.t.Context(), &mcp.ReadResourceParams{URI: "causeway://default/" + a.id})
	if err != nil {
		a.t.Fatal(err)
	}
	got["resource"] = r.Contents[0].Text
	for name, text := range got {
		if !strings.Contains(text, digits) {
			a.t.Errorf("%s lacks %s: %s", name, digits, text)
		}
	}
}

func anyKeys(a agent, _ string) {
	seen := map[string]bool{}
	for _, key := range []string{"schlüssel 1", strings.Repeat("k", 300), "a\nb", "k", " k", `"k"`, " "} {
		first := a.text("append_message", map[string]any{"text": "x", "key": key})
		if again := a.text("append_message", map[string]any{"text": "x", "key": key}); again != first || seen[first] {
			a.t.Errorf("key %q gave %s and %s, after %v", key, first, again, seen)
		}
		seen[first] = true
	}
}

func files(a agent, _ string) {
	content := bytes.Repeat([]byte{0, 0xff, 0xfe, 0xfb}, 1000)
	var stored struct{ File string }
	for name, data := range map[string]string{
		"a.bin": base64.StdEncoding.EncodeToString(content), "ä.bin": base64.RawURLEncoding.EncodeToString(content),
	} {
		var refused string
		in := map[string]any{"session": a.id, "name": name, "data": data}
		if stored, refused = call[struct{ File string }](a.t, a.ClientSession, "store_file", in); refused != "" {
			a.t.Fatalf("%s: %s", name, refused)
		}
	}
	r, err := a.CallTool(a.t.Context(), &mcp.CallToolParams{Name: "read_file", Arguments: map[string]any{"session": a.id, "file": stored.File}})
	if err != nil || r.IsError || !bytes.Equal(r.Content[0].(*mcp.EmbeddedResource).Resource.Blob, content) {
		a.t.Errorf("the file did not come back: %v", err)
	}
	for text, isText := range map[string]bool{"BMI,age\n22,40": true, "ID3 tags": true, "OTTO GmbH": true, "BM:\x00\x00\x00": false} {
		stored, _ = call[struct{ File string }](a.t, a.ClientSession, "store_file", map[string]any{"session": a.id, "name": "t", "text": text})
		r, err := a.CallTool(a.t.Context(), &mcp.CallToolParams{Name: "read_file", Arguments: map[string]any{"session": a.id, "file": stored.File}})
		if err != nil {
			a.t.Fatal(err)
		}
		if got, ok := r.Content[0].(*mcp.TextContent); ok != isText || ok && got.Text != text {
			a.t.Errorf("%q is read as %+v", text, r.Content[0])
		}
	}
	both := map[string]any{"session": a.id, "name": "b", "text": "x", "data": "eA=="}
	if _, refused := call[said](a.t, a.ClientSession, "store_file", both); !strings.Contains(refused, "not both") {
		a.t.Errorf("text and data together: %q", refused)
	}
}

func erasedID(a agent, url string) {
	if text := a.text("claim_tool", map[string]any{"task": "first", "by": "one"}); !strings.Contains(text, `"yours":true`) {
		a.t.Errorf("a claim under a new id gives %s", text)
	}
	for name, in := range map[string]map[string]any{
		"append_message": {"text": "again", "key": "1"}, "update_context": {"changes": map[string]any{"k": 1}}, "store_file": {"name": "n", "text": "again"},
		"claim_tool": {"task": "t", "by": "one"},
	} {
		a.text("append_message", map[string]any{"text": "forget me"})
		e2etest.Call(a.t, http.MethodDelete, url, nil, 200, nil)
		a.text(name, in)
		if text := a.text("read_session", map[string]any{}); strings.Contains(text, "forget me") {
			a.t.Errorf("after %s the conversation has %s", name, text)
		}
	}
}
