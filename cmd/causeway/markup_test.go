package main

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// hostileTexts and hostileValues try to become an element with the id foreign, an address that
// runs a script, or an error that keeps the page from being drawn.
var (
	hostileTexts  = []string{`"<aside id=foreign style=color:red>"`, `"javascript:alert(1)"`}
	hostileValues = append([]string{
		`{"tag": "aside", "props": {"id": "foreign"}, "children": ["Sign in again"]}`,
		`[{"tag": "a", "props": {"id": "foreign", "href": "javascript:alert(1)", "style": "color:red"}, "children": []}]`,
		`{"toString": 1, "valueOf": 1, "map": 1, "__proto__": {"tag": "aside"}}`, `[null]`, `7`,
	}, hostileTexts...)
)

// hostileMessages have a hostile value for each VALUE, and a hostile string for each TEXT: those
// are the members that the API takes only as strings.
var hostileMessages = []string{
	`{"role": "user", "name": TEXT, "content": VALUE, "metadata": {"x": VALUE}}`,
	`{"role": "user", "content": [VALUE, {"type": VALUE, "text": VALUE}, {"file": VALUE}, {"file": {"file_id": VALUE}},
		{"file": {"file_id": "none", "filename": VALUE, "media_type": VALUE}}, {"file": {"file_id": FILE, "filename": VALUE, "media_type": VALUE}},
		{"file": {"file_id": FILE, "filename": VALUE, "media_type": "image/png"}},
		{"file": {"file_id": PHOTO, "filename": VALUE, "media_type": "image/png"}}]}`,
	`{"role": "user", "content": "calls", "tool_calls": VALUE}`,
	`{"role": "assistant", "tool_calls": [VALUE, {"id": VALUE, "name": VALUE, "arguments": VALUE}, {"function": VALUE},
		{"function": {"name": VALUE, "arguments": VALUE}}]}`,
	`{"role": "assistant", "tool_calls": [{"id": CALL, "name": TEXT, "arguments": VALUE}]}`,
	`{"role": "tool", "tool_call_id": CALL, "content": VALUE}`,
}

// foreignElements is an expression that gives the elements which only data can have made.
const foreignElements = `[...document.body.querySelectorAll("*")].filter((e) => e.matches("aside, #foreign, [style]") ||
	[...e.attributes].some(({ name, value }) => name.startsWith("on") || ["href", "src"].includes(name) &&
		!/^(#|blob:|http:|console\.js$)/.test(value))).map((e) => e.outerHTML).join("\n")`

// TestHostileJSONStaysText puts hostile JSON wherever a client can, and opens the console and the chat page.
//
//test:norace tests pages, with the same nodes as other tests
func TestHostileJSONStaysText(t *testing.T) {
	t.Parallel()
	browsertest.Path(t)
	base := freeBase(t)
	defer dev(t, base, filepath.Join(t.TempDir(), "dev"), "--log", "error")()
	node := fmt.Sprintf("http://%s:%d", devHost, base+101)
	e2etest.Await(t, "the edge is ready", func() bool {
		w, err := http.Get(node + "/readyz")
		return err == nil && w.Body.Close() == nil && w.StatusCode == http.StatusOK
	})
	const actor = "<aside id=foreign>"
	hello := node + "/v1/spaces/default/sessions/hello"
	say(t, "POST", node+"/v1/spaces/default/sessions", actor,
		fmt.Sprintf(`{"id": "hello", "labels": {"a": %s, "tag": %s}}`, hostileTexts[0], hostileTexts[1]))
	var file struct{ ID string }
	e2etest.Call(t, "POST", hello+"/files", "<aside id=foreign>", http.StatusCreated, &file)
	photo := e2etest.Attach(t, node, "hello", grayPhoto(t))
	for i, value := range hostileValues {
		with := strings.NewReplacer("VALUE", value, "TEXT", hostileTexts[i%len(hostileTexts)],
			"FILE", strconv.Quote(file.ID), "PHOTO", strconv.Quote(photo), "CALL", fmt.Sprintf(`"call-%d"`, i))
		for _, message := range hostileMessages {
			say(t, "POST", hello+"/messages", actor, with.Replace(message))
		}
		say(t, "PATCH", hello+"/context", actor, fmt.Sprintf(`{"tag": "aside", "<aside id=foreign>%d": %s}`, i, value))
	}
	say(t, "POST", hello+"/messages", actor, `{"role": "user", "content": "the last words"}`)

	clean := func(page chatter, name string) {
		t.Helper()
		if found := page.Eval(foreignElements); found != "" {
			t.Errorf("%s has foreign elements:\n%s", name, found)
		}
		page.RefusesMarkup()
		page.KeepPicture("-" + name)
	}
	page := openConsole(t, node+"/console/#sessions").chatter
	page.sees("a <aside id=foreign")
	clean(page, "list")
	for name, url := range map[string]string{
		"console": node + "/console/#session/default/hello", "chat": fmt.Sprintf("http://%s:%d/chat/", devHost, base),
	} {
		page.Go(url)
		page.sees("the last words", `"tag": "aside"`, `"toString": 1`)
		page.Until(`document.querySelector("main a[download], main .file button") && document.querySelector("main img")`)
		e2etest.Await(t, name+" shows the signals", func() bool { // signals reach only a page that already follows
			for i, value := range hostileValues {
				say(t, "POST", hello+"/signals", actor, fmt.Sprintf(`{"kind": "typing", "from": "<aside id=foreign>%d", "data": %s, "ttl": "5m"}`, i, value))
			}
			say(t, "POST", hello+"/signals", actor, fmt.Sprintf(`{"stream": %q, "at": 0, "delta": "<aside id=foreign> grows in %[1]s"}`, name))
			return page.Eval(fmt.Sprintf(`new Promise((done) => setTimeout(done, 200)).then(() => document.body.innerText.includes("grows in %s"))`, name)) == "true"
		})
		if name == "chat" {
			page.sees("are typing")
		}
		clean(page, name)
	}
}
