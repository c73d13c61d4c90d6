package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// is fails the test unless an expression has a value in the page.
func (c chatter) is(expression, want string) {
	c.t.Helper()
	if got := c.Eval(expression); got != want {
		c.t.Errorf("%.200s = %.200q, want %.200q", expression, got, want)
	}
}

// TestDesk: a person takes a conversation over while its agent is cut off, replies, hands back and erases. The console
// and the customer's page show each step.
func TestDesk(t *testing.T) {
	t.Parallel()
	browsertest.Path(t)
	base := freeBase(t)
	defer dev(t, base, t.TempDir(), "--log", "error")()
	url := func(port int) string { return fmt.Sprintf("http://%s:%d", devHost, base+port) }
	hello := url(101) + e2etest.Sessions + "/hello"
	ann := chatter{browsertest.Open(t, url(0)+"/chat/?name=Ann&at=edge-1", 390, 800), t}
	ann.sees("connected to edge-1")
	ann.writes("Is **4711** here?")
	ann.sees("you · at edge-1")
	say(t, "POST", hello+"/messages", "agent", `{"role": "assistant", "content": "It is on **shelf 3**.`+strings.Repeat(`\n- more`, 40)+`"}`)
	e2etest.Converge(t, "default", url(101), url(102))

	o := openConsole(t, url(102)+"/console/#sessions")
	o.sees("agent: It is on shelf 3. more")
	o.Size(390, 800)
	o.Eval(`document.querySelector(".inbox a").click()`)
	say(t, "PUT", url(0)+"/links/edge-1", "", `{"up": false}`)
	o.presses("Take over")
	o.sees("console took over")
	o.writes("I will **look**.")
	o.sees("console (human)")
	o.is(`scrollY > 0 && [...document.querySelectorAll(".bar a, h1, textarea")].map((e) => e.getBoundingClientRect())
		.filter(({ top, bottom }) => top >= 0 && bottom <= innerHeight).length`, "3")
	say(t, "POST", hello+"/messages", "agent", `{"role": "assistant", "content": "Anything else?"}`)
	say(t, "PUT", url(0)+"/links/edge-1", "", `{"up": true}`)
	ann.sees("has taken over from the assistant")
	o.sees("without knowing that a person had taken over")
	o.presses("Hand back")
	ann.seesNo("has taken over from the assistant")
	for _, page := range []chatter{o.chatter, ann} {
		page.sees("without knowing that a person had taken over", "Is **4711** here?", "I will **look**.")
		page.is(`[...document.querySelectorAll(".words strong, .missed .words")].map((e) => e.textContent)`, "[shelf 3 Anything else?]")
	}
	o.judged("the desk")

	say(t, "POST", hello+"/clear", "", "")
	say(t, "POST", hello+"/messages", "Ann", `{"role": "user", "content": "My number is 555."}`)
	for _, page := range []chatter{o.chatter, ann} {
		page.sees("My number is 555.")
		page.seesNo("4711")
	}

	warnsOfEndpoint(o, url(101))

	// Another tab has left unsent messages behind.
	ann.Eval(fmt.Sprintf(`import("./causeway.js").then(({ Client }) => {
		const tab = new Client({ nodes: [%q] });
		tab.close();
		for (const id of ["hello", "other"]) tab.session(id).append({ role: "user", content: "unsent" });
		return 0;
	})`, url(101)))
	o.presses("Erase …")
	o.Eval(`document.querySelector("#confirm[open] .danger").click()`)
	for _, page := range []chatter{o.chatter, ann} {
		page.sees("This conversation was erased.")
		page.is(`document.querySelector("main").outerHTML.includes("My number")`, "false")
	}
	// The page has sent what the tab left. The session "other" does not exist, so that message is kept as refused.
	ann.Until(`Object.keys(localStorage).every((name) => name.startsWith("refused/"))`)
	ann.is(`Object.values(localStorage).map((text) => JSON.parse(text).write.session)`, "[other]")
	say(t, "POST", url(101)+e2etest.Sessions, "", `{"id": "hello"}`)
	ann.is(fmt.Sprintf("fetch(%q).then((answer) => answer.status)", hello), "200") // the browser has not kept the 410
	rendersMarkdown(ann)
}

// warnsOfEndpoint checks the note that appears when the customer writes through the OpenAI endpoint. A reply that is being
// typed keeps its text and the focus.
func warnsOfEndpoint(o operator, node string) {
	o.seesNo("OpenAI endpoint")
	o.Eval(`document.querySelector(".reply textarea").focus()`)
	o.Type("I refunded")
	say(o.t, "POST", node+"/v1/spaces/default/openai/conversations/hello/items", "Ann", `{"items": [{"role": "user", "content": "And my refund?"}]}`)
	o.sees("does not reach the customer's program unless that program follows the session", "only if the program uses the stored history")
	o.is(`document.activeElement.value`, "I refunded")
	o.looksRight("endpoint")
}

// rendersMarkdown checks what becomes an element, and what stays text.
func rendersMarkdown(page chatter) {
	const link = `<a href="https://a.example/x" title="https://a.example/x" target="_blank" rel="noopener noreferrer">`
	render := func(text, then string) string {
		quoted, err := json.Marshal(text)
		if err != nil {
			page.t.Fatal(err)
		}
		return fmt.Sprintf(`import("./markdown.js").then(({ markdown }) => {
			const box = document.createElement("div");
			box.append(markdown(%s));
			return box.%s;
		})`, quoted, then)
	}
	for text, want := range map[string]string{
		"3. *a* `<b>`":                 `<ol start="3"><li><em>a</em> <code>&lt;b&gt;</code></li></ol>`,
		"```\n<i>":                     "<pre>&lt;i&gt;</pre>",
		"<img src=x onerror=alert(1)>": "<p>&lt;img src=x onerror=alert(1)&gt;</p>",
		"[a](https://a.example/x)":     "<p>" + link + "a</a></p>",
		"![a](https://a.example/x)":    "<p>" + link + "Image: a</a></p>",
	} {
		page.is(render(text, "innerHTML"), want)
	}
	for _, address := range []string{"javascript:alert(1)", "JAVA&#115;cript:alert(1)", "data:image/png;base64,AA", "#token=x", "/v1/backup", ""} {
		page.is(render(fmt.Sprintf("[a](%s) ![a](%[1]s) <%[1]s> [b]\n\n[b]: %[1]s", address), `querySelectorAll("a, img").length`), "0")
	}
	stars := strings.Repeat("*", 10_000)
	page.is(render(stars+"a"+stars, `querySelectorAll("strong").length`), "24")
	page.is(render(strings.Repeat("*a* ", 20_000), `querySelector(".verbatim").textContent.length`), "80000")
}

// TestDeskRights: the console offers what the token allows, and nothing else.
func TestDeskRights(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	cfg := core.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.NATS, cfg.Tokens.Require = "core-1", t.TempDir(), "127.0.0.1:0", "127.0.0.1:0", "always"
	own, err := credentials.Found(cfg.Data, "acme", "core-1", credentials.Settings{ClusterName: "acme"})
	if err != nil {
		t.Fatal(err)
	}
	startCore(t, cfg)
	local, err := credentials.Address(cfg.Data)
	if err != nil {
		t.Fatal(err)
	}
	node, admin := "http://"+devHost+local[strings.LastIndexByte(local, ':'):], "Bearer "+tokenOf(t, own, "admin")
	e2etest.Call(t, "POST", node+"/v1/spaces/shop/sessions", map[string]any{"id": "ö@x (1)"}, http.StatusCreated, nil, "Authorization", admin)
	o := openConsole(t, node+"/console/")
	const buttons = `[...document.querySelectorAll("main button")].map((b) => b.textContent).join()`
	for _, c := range []struct{ scope, say, list, conversation string }{
		{"read:shop erase:shop/ben erase:shop2", "", "Find", ""},
		{"write:shop", "user", "Find", ""},
		{"write:sh*", "assistant", "Find", "Take over,Send"},
		{"write:shop", "", "Find", "Take over,Set label,Send"},
		{"read:shop erase:shop/%C3%B6@x%20%28*", "", "Find", "Take over,Erase …,Set label,Send"},
		{"erase:shop", "", "Find", "Take over,Erase …,Set label,Send"},
	} {
		o.Eval(fmt.Sprintf("location.hash = 'token=%s'", tokenOf(t, own, c.scope, func(claims *token.Claims) {
			if c.say != "" {
				claims.Say = []string{c.say}
			}
		})))
		o.Until(`location.hash === "#sessions"`)
		o.sees("ö@x (1)")
		o.is(buttons, c.list)
		o.Eval(`document.querySelector(".inbox a").click()`)
		o.Until(`document.querySelector(".thread")`)
		o.is(buttons, c.conversation)
	}
	o.Eval(`document.querySelector(".bar a").click()`)
	o.Until(`document.querySelector(".inbox")`)
	e2etest.Call(t, "DELETE", node+"/v1/spaces/shop/sessions/ö@x (1)", nil, http.StatusOK, nil, "Authorization", admin)
	o.Eval(`dispatchEvent(new Event("hashchange"))`) // the page looks again, without waiting for its timer
	o.sees("There are none.")

	for _, id := range []string{"ann-1", "ben-1"} {
		sessions := node + "/v1/spaces/depot/sessions"
		e2etest.Call(t, "POST", sessions, map[string]any{"id": id, "labels": map[string]string{"waiting.handoff": "yes"}}, http.StatusCreated, nil, "Authorization", admin)
		e2etest.Call(t, "POST", sessions+"/"+id+"/messages", map[string]any{"role": "user", "content": "kettle"}, http.StatusCreated, nil, "Authorization", admin)
	}
	staff := tokenOf(t, own, "read:shop write:depot/ann-*", func(claims *token.Claims) { claims.Say = []string{"assistant"} })
	o.Eval(fmt.Sprintf("location.hash = 'token=%s'", staff))
	o.counts(1)
	o.Eval(`location.hash = "sessions"`)
	o.sees("Your token cannot list this space.")
	o.finds("kettle")
	o.lists("depot/ann-1")
	o.Eval(`document.querySelector(".inbox a").click()`)
	o.presses("Take over")
	o.sees("Ann Öster took over")
	o.writes("I am here.")
	o.counts(0)
}
