package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// tokenKinds are the kinds of token that the manual shows. A token that writes has a space to itself, because its walk
// uses up what there is to decide. Those of all spaces come first. reaches has patterns for views and buttons that a
// walk must find.
var tokenKinds = []struct{ name, space, scope, say, reaches string }{
	{"status", "a", "status", "", "#$"},
	{"reader", "a", "read:* status", "", "#$,#session$,#rollouts,#waiting"},
	{"change feed", "a", "read:* write:causeway~feeds", "", "#session$,#rollouts"},
	{"customer", "b", "write:b", "user", "#session$"},
	{"support", "c", "write:c", "assistant", "#session$,#waiting,Take over,Hand back,Send,(Keep|Take) this"},
	{"backend", "d", "write:d ask:assistant", "", "#session$,Pause,Set label"},
	{"agent", "e", "erase:e ask:assistant", "checkpoint user assistant tool system", "#session$,Erase …"},
	{"memory", "b", "write:b", "memory", "#session$"},
	{"prefix", "f", "write:f/ann-*", "", "#session$,Take over"},
	{"one session", "g", "write:g/ann-1 ask:assistant", "user", "#session$"},
	{"admin", "a", "admin", "", "#edge$,#session$,#rollout$,#person,Pause,Take over,Erase for good"},
}

// staffCluster is a core node and an edge that ask for tokens.
type staffCluster struct {
	announced
	core, edge string
}

func (c staffCluster) call(t *testing.T, method, url, body string, want int, into any) {
	t.Helper()
	var content any
	if body != "" {
		content = json.RawMessage(body)
	}
	e2etest.Call(t, method, url, content, want, into, "Authorization", "Bearer "+c.Token)
}

func (c staffCluster) token(t *testing.T, subject, scope, say string) string {
	t.Helper()
	body, err := json.Marshal(struct {
		Subject string   `json:"subject"`
		Scope   string   `json:"scope"`
		Say     []string `json:"say,omitempty"`
	}{subject, scope, strings.Fields(say)})
	if err != nil {
		t.Fatal(err)
	}
	var made struct{ Token string }
	c.call(t, "POST", c.core+"/v1/tokens", string(body), http.StatusCreated, &made)
	return made.Token
}

// fill gives each space a rollout, a conversation with all that staff can decide, and an ended one with conflicts.
func (c staffCluster) fill(t *testing.T, spaces []string) {
	t.Helper()
	c.call(t, "PUT", c.Control+"/links/edge-1", `{"up": false}`, http.StatusOK, nil)
	for _, space := range spaces {
		path := "/v1/spaces/" + space
		for _, node := range []string{c.core, c.edge} {
			for id, user := range map[string]string{"ann-1": "ann", "ann-2": "eve-" + space} {
				chat := node + path + "/sessions/" + id
				c.call(t, "POST", node+path+"/sessions", fmt.Sprintf(`{"id": %q, "labels": {"user": %q}}`, id, user), http.StatusCreated, nil)
				c.call(t, "POST", chat+"/messages", `{"id": "q", "role": "user", "content": "My kettle leaks."}`, http.StatusCreated, nil)
				c.call(t, "PATCH", chat+"/messages/q", fmt.Sprintf(`{"content": "My kettle leaks at %s."}`, node), http.StatusOK, nil)
				c.call(t, "PATCH", chat+"/context", fmt.Sprintf(`{"pickup": %q}`, node), http.StatusOK, nil)
			}
		}
		chat := c.core + path + "/sessions/ann-1"
		for _, id := range []string{"c1", "c2", "c3"} {
			c.call(t, "PUT", chat+"/tools/"+id+"/approval", `{"tool": "refund", "arguments": {"euros": 20}}`, http.StatusOK, nil)
		}
		c.call(t, "PATCH", chat+"/context", `{"causeway_unanswered": {"q": {"reason": "failed"}}}`, http.StatusOK, nil)
		c.call(t, "PUT", c.core+path+"/rollouts/prompt", `{"content": "Be kind.", "steps": [{"share": 100, "hold": "24h"}]}`, http.StatusOK, nil)
	}
	c.call(t, "PUT", c.Control+"/links/edge-1", `{"up": true}`, http.StatusOK, nil)
	for _, space := range spaces {
		sessions := c.core + "/v1/spaces/" + space + "/sessions/"
		for _, id := range []string{"ann-1", "ann-2"} {
			e2etest.Await(t, "the core has both conflicts of "+id, func() bool {
				var about struct{ Conflicts []any }
				c.call(t, "GET", sessions+id, "", http.StatusOK, &about)
				return len(about.Conflicts) >= 2
			})
		}
		c.call(t, "POST", sessions+"ann-2/transitions", `{"to": "ended"}`, http.StatusOK, nil)
	}
}

// signsIn opens the console by a link with a token, and waits for the first screen.
func (o operator) signsIn(subject, token string) {
	o.t.Helper()
	o.Eval(fmt.Sprintf("location.hash = 'token=%s'", token))
	o.Until(fmt.Sprintf(`document.querySelector("#person span")?.textContent === %q`, subject))
}

const consoleTabs = `[...document.querySelectorAll("header nav a")].map((a) => a.firstChild.data).join()`

// TestConsoleFollowsTheToken: what the console offers and says depends on who is signed in.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleFollowsTheToken(t *testing.T) {
	t.Parallel()
	browsertest.Path(t)
	c := staffCluster{announced: devOnFreePorts(t, nil, "--secure", "--edges", "1")}
	c.core, c.edge = c.Nodes[0].API, c.Nodes[1].API
	var spaces []string
	for _, kind := range tokenKinds {
		spaces = append(spaces, kind.space)
	}
	slices.Sort(spaces)
	c.fill(t, slices.Compact(spaces))
	page := browsertest.Open(t, c.core+"/console/", 1280, 800)
	run := func(name string, test func(*testing.T, operator)) {
		t.Run(name, func(t *testing.T) { test(t, operator{chatter{page, t}}) })
	}

	run("people sign in and out", c.signInAndOut)
	run("a wrong address says so", c.wrongAddresses)
	run("an action asks first, runs once and shows its failure", c.actions)
	run("a failed read is shown", c.failedReads)
	script, err := os.ReadFile("testdata/consolewalk.js")
	if err != nil {
		t.Fatal(err)
	}
	page.Eval(string(script) + "; 0")
	for _, kind := range tokenKinds {
		run("the node refuses nothing that is offered to "+kind.name, func(t *testing.T, o operator) {
			if kind.name != "support" {
				need.Full(t)
			}
			o.signsIn(kind.name, c.token(t, kind.name, kind.scope, kind.say))
			var walk struct{ Views, Pressed, Faults []string }
			told := o.Eval(fmt.Sprintf("walk(%q)", kind.space))
			if err := json.Unmarshal([]byte(told), &walk); err != nil {
				t.Fatal(err)
			}
			reached := slices.Concat(walk.Views, walk.Pressed)
			t.Logf("reached %q", reached)
			for _, fault := range walk.Faults {
				t.Error(fault)
			}
			for want := range strings.SplitSeq(kind.reaches, ",") {
				if !slices.ContainsFunc(reached, regexp.MustCompile(want).MatchString) {
					t.Errorf("the walk did not reach %q", want)
				}
			}
		})
	}
}

func (c staffCluster) signInAndOut(t *testing.T, o operator) {
	pastes := func(token string) {
		o.sees("This node wants to know who asks.")
		o.is(consoleTabs, "")
		o.Eval(`document.querySelector("[name=token]").focus()`)
		o.Type(token)
		o.Enter()
	}
	pastes(c.token(t, "sue", "write:c", "assistant"))
	o.sees("sue", "ann-1")
	o.is(consoleTabs, "Conversations,People,Rollouts,Waiting")
	o.looksRight("support")
	o.Eval(`location.hash = "session/c/ann-1"`)
	o.sees("My kettle leaks")
	o.Eval(`document.querySelector("#person button").click()`)
	o.is(`location.hash + sessionStorage.getItem("token") + /sue|kettle|ann-1/.test(document.body.innerText + document.title)`, "false")
	pastes(c.token(t, "bob", "status", ""))
	o.sees("bob", "edge-1")
	o.is(consoleTabs, "Sites")
	o.is(`document.querySelectorAll("a[href^='#edge/']").length`, "0")
	o.Eval(`location.hash = "edge/edge-1"`)
	o.sees("Your token does not show this.")
	o.signsIn("model", c.token(t, "model", "ask:assistant", ""))
	o.sees("Your token shows no page of the console.")
}

func (c staffCluster) wrongAddresses(t *testing.T, o operator) {
	o.signsIn("ann", c.token(t, "ann", "read:a", ""))
	for _, address := range []string{"session/a", "session/a/", "session/a/ann-1/more", "session/a/100%", "edge", "sesions", "constructor"} {
		o.Eval(`location.hash = "sessions"`)
		o.sees("ann-1")
		o.Eval(fmt.Sprintf("location.hash = %q", address))
		o.sees("The console has no such page.", "#"+address)
		o.is(`document.querySelector("main").children.length`, "1")
	}
	o.looksRight("address")
}

func (c staffCluster) actions(t *testing.T, o operator) {
	o.signsIn("cem", c.token(t, "cem", "read:a", ""))
	o.Eval(`Promise.all([import("./console.js"), import("./ui.js")]).then(([{ app }, { fill }]) => {
		const place = document.querySelector("header").appendChild(document.createElement("div"));
		const erase = () => (window.runs++, app.client.call("DELETE", "/v1/spaces/a/sessions/ann-1"));
		Object.assign(window, { app, place, runs: 0 });
		fill(place, [app.button("Erase …", erase, { key: "erase", confirm: "Really?" })]);
	})`)
	o.Eval(`place.firstChild.click()`)
	o.looksRight("question")
	o.Eval(`document.querySelector("#confirm[open] button").click()`)
	o.is(`runs + " " + document.querySelector("#confirm").open`, "0 false")
	o.is(`place.firstChild.dispatchEvent(new MouseEvent("click", { detail: 2 })), document.querySelector("#confirm").open`, "false")
	o.is(`{ const agree = document.querySelector("#confirm .danger"); for (const b of [place.firstChild, agree, agree, place.firstChild, agree]) b.click(); runs }`, "1")
	o.sees("“Erase” failed:", "erase:a")
	o.is(`app.look().then(() => document.querySelectorAll("#failures .card").length)`, "1")
	o.looksRight("failure")
	o.Eval(`document.querySelector("#failures button").click(), place.remove()`)
	o.seesNo("“Erase” failed:")

	const failures = `.then((ok) => ok + " " + document.querySelector("#failures").textContent)`
	o.is(`app.act("form", () => Promise.reject(new Error("no")))`+failures, "false That failed: no.Dismiss")
	o.is(`app.act("form", () => {})`+failures, "true ")
}

func (c staffCluster) failedReads(t *testing.T, o operator) {
	o.signsIn("dora", c.token(t, "dora", "read:a", ""))
	o.Eval(`location.hash = "waiting"`)
	o.sees("ann-1")
	for answer, want := range map[string]string{
		`Promise.reject(new TypeError("Failed to fetch"))`:                                     "does not answer",
		`Response.json({ code: "invalid_request", title: "It is too long" }, { status: 400 })`: "It is too long",
	} {
		o.Eval(`window.realFetch = fetch; window.fetch = async (url, how) => (/waiting/.test(url) ? ` + answer + ` : realFetch(url, how));
			dispatchEvent(new Event("hashchange"))`)
		o.sees(want)
		o.Eval(`window.fetch = realFetch; dispatchEvent(new Event("hashchange"))`)
		o.seesNo(want)
	}
}
