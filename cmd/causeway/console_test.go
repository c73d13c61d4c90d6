package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/ntptest"
)

// operator is a person at the console of a node.
type operator struct{ chatter }

func openConsole(t *testing.T, url string) operator {
	t.Helper()
	return operator{chatter{browsertest.Open(t, url, 1280, 800), t}}
}

// judged has axe-core judge whether all people can use a page, if that is installed.
func (c chatter) judged(name string) {
	c.t.Helper()
	rules, err := os.ReadFile("../../.ci/node_modules/axe-core/axe.min.js") // of make lint
	if err != nil {
		c.t.Run("axe"+name, func(t *testing.T) { need.Missing(t, ".ci/node_modules", "run `make .ci/node_modules`") })
		return
	}
	c.Eval("window.axe ? 0 : void (() => {" + string(rules) + "\n})()")
	if wrong := c.Eval(`axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) =>
		violations.map(({ impact, help, nodes }) => impact + ": " + help + " " + nodes[0].html).join("\n"))`); wrong != "" {
		c.t.Errorf("%s: %s", name, wrong)
	}
}

// looksRight keeps pictures of what is open, and has axe-core judge it, in each form.
func (o operator) looksRight(name string) {
	o.t.Helper()
	for _, form := range []struct {
		name          string
		width, height int
		dark          bool
	}{{"", 1280, 800, false}, {"-dark", 1280, 800, true}, {"-phone", 390, 800, false}} {
		o.Size(form.width, form.height)
		o.Dark(form.dark)
		o.KeepPicture("-" + name + form.name)
		if wide := o.Eval(`document.documentElement.scrollWidth - innerWidth`); wide != "0" {
			o.t.Errorf("%s%s is %s pixels wider than the screen", name, form.name, wide)
		}
		o.judged(name + form.name)
	}
	o.Size(1280, 800)
	o.Dark(false)
}

// presses a button by its text.
func (o operator) presses(text string) {
	o.t.Helper()
	find := fmt.Sprintf("[...document.querySelectorAll('main button')].find((b) => b.textContent === %q)", text)
	o.Until(find)
	o.Eval(find + ".click()")
}

// startWrong starts an edge whose system clock is 95 s slow, by the only time source that it has.
func startWrong(t *testing.T, base int) {
	t.Helper()
	cfg := edge.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API = "edge-wrong", t.TempDir(), "127.0.0.1:0"
	cfg.Core = []string{fmt.Sprintf("nats://%s:%d", devHost, base+202)}
	cfg.Clock.Servers, cfg.Clock.Chrony = []string{(&ntptest.Server{Lie: 95 * time.Second}).Start(t)}, "off"
	e, err := edge.Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node))
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Run(t, e.Run)
}

// TestConsole: an operator sees at one node how all sites are, finds a conversation, reads what was said at
// both sides of a cut, and settles what they contradict each other in.
func TestConsole(t *testing.T) {
	t.Parallel()
	browsertest.Path(t)
	edges := 3
	if os.Getenv("CAUSEWAY_PICTURES") != "" {
		edges = 19
	}
	var ports []int
	for i := 1; i <= edges; i++ {
		ports = append(ports, 100+i, 450+i)
	}
	base := freeBase(t, ports...)
	defer dev(t, base, filepath.Join(t.TempDir(), "dev"), "--cores", "3", "--edges", fmt.Sprint(edges), "--log", "error")()
	url := func(port int) string { return fmt.Sprintf("http://%s:%d", devHost, base+port) }
	hello := func(edge int) string { return url(100+edge) + "/v1/spaces/default/sessions/hello" }
	cut := func(edge string, up bool) { say(t, "PUT", url(0)+"/links/"+edge, "", fmt.Sprintf(`{"up":%t}`, up)) }

	e2etest.Await(t, "core-1 answers", func() bool {
		w, err := http.Get(url(1) + "/healthz")
		return err == nil && w.Body.Close() == nil
	})
	o := openConsole(t, url(1)+"/")
	o.Until(`location.pathname === "/console/"`)
	startWrong(t, base)
	o.sees(fmt.Sprintf("Edges: 1 of %d needs a look", edges+1), "wrong: 95 s slow", "clock offset", "What to do: Set the system clock")
	o.Eval(`document.querySelector("a[href='#edge/edge-wrong']").click()`)
	o.sees("Recent log", "msg=attached", "set the system clock right")
	o.looksRight("edge")
	o.presses("Ask again")
	o.sees("Recent log")
	o.Eval(`location.hash = ""`)

	say(t, "POST", url(101)+"/v1/spaces/default/sessions", "Ann", `{"id": "hello", "labels": {"shop": "42"}}`)
	say(t, "POST", hello(1)+"/messages", "Ann", `{"role": "user", "content": "Is my parcel here? <img src=x>"}`)
	say(t, "GET", hello(2)+"/changes?wait=20s", "", "")
	cut("edge-1", false)
	cut("edge-3", false)
	e2etest.Await(t, "core-1 hears that two edges are cut off, whichever core nodes lost them", func() bool {
		var view struct{ Edges []struct{ Core string } }
		e2etest.Call(t, "GET", url(1)+"/v1/cluster", nil, 200, &view)
		n := 0
		for _, e := range view.Edges {
			if e.Core == "" {
				n++
			}
		}
		return n == 2
	})
	o.sees(fmt.Sprintf("Edges: 3 of %d need a look", edges+1), "2 away", "What to do: Wait if the site is offline")
	say(t, "POST", url(1)+"/v1/spaces/default/sessions", "Ann", `{"id": "over"}`)
	say(t, "POST", url(1)+"/v1/spaces/default/sessions/over/transitions", "Ann", `{"to": "ended"}`)
	o.sees("1 conversation has ended or expired", "at the core nodes frees that")
	o.looksRight("sites")
	say(t, "POST", hello(1)+"/messages", "Ann", `{"role": "user", "content": "I will come at noon."}`)
	say(t, "PATCH", hello(1)+"/context", "Ann", `{"pickup": "noon"}`)
	say(t, "POST", hello(2)+"/messages", "Ben", `{"role": "assistant", "content": "A corner is wet.",
		"tool_calls": [{"id": "c1", "name": "order", "arguments": {"number": 4711}}]}`)
	say(t, "PATCH", hello(2)+"/context", "Ben", `{"pickup": "five o'clock"}`)

	o.Go(url(101) + "/console/#sessions?pending=true")
	o.sees("hello", "2 messages")
	o.Go(url(101) + "/console/#session/default/hello")
	o.sees("<img src=x>", "not at the core yet")
	o.Until(`document.querySelector("article .warn")`)
	if n := o.Eval(`document.images.length`); n != "0" {
		t.Errorf("%s pictures are shown that nobody sent: text became markup", n)
	}
	o.looksRight("cut")
	cut("edge-1", true)
	o.sees("A corner is wet.", "Written at the same time, at sites that were apart", "Two answers: pickup")
	o.seesNo("not at the core yet")
	o.looksRight("conversation")
	o.presses("Take this")
	o.seesNo("Two answers")
	o.Go(url(2) + "/console/#sessions")
	o.Until(`document.querySelector("[name=words]")`)
	o.Eval(`document.querySelector("[name=words]").focus()`)
	o.Type("corner wet")
	o.Enter()
	o.sees("assistant: A corner is wet.")
	o.seesNo("1 conflict")
	o.looksRight("found")

	// A label is found without a search of the messages. Its result is not searched again, but goes with an erasure.
	say(t, "POST", url(2)+"/v1/spaces/default/sessions", "Dora", `{"id": "long-ago", "labels": {"user": "dora"}}`)
	o.Go(url(2) + "/console/#sessions?words=user%3Ddora")
	o.sees("long-ago", "Show more")
	o.Eval(`{ const real = fetch, now = Date.now; window.searches = 0; Date.now = () => now() + 31000;
		window.fetch = (url, how) => (window.searches += /words=|label=|search$/.test(url), real(url, how));
		window.undo = () => { window.fetch = real; Date.now = now }; 0 }`)
	say(t, "DELETE", url(2)+"/v1/spaces/default/sessions/long-ago", "Dora", "")
	o.seesNo("long-ago")
	if n := o.Eval(`undo(), window.searches`); n != "0" {
		t.Errorf("the console has searched %s times by itself", n)
	}

	// A receipt may come between the answers about the messages and about the status: then only a message says that it waits.
	say(t, "POST", url(103)+"/v1/spaces/default/sessions", "Cem", `{"id": "alone"}`)
	say(t, "POST", url(103)+"/v1/spaces/default/sessions/alone/messages", "Cem", `{"role": "user", "content": "Anybody there?"}`)
	o.Go(url(103) + "/console/#session/default/alone")
	o.sees("Anybody there?", "not at the core yet")
	o.Eval(`{ const real = fetch; window.fetch = async (url, how) =>
		String(url).endsWith("/alone/status") ? (window.asked = true, Response.json({ backlog: 0 })) : real(url, how); 0 }`)
	o.Until(`window.asked`)
	cut("edge-3", true)
	o.seesNo("not at the core yet")
}

// TestConsoleWithToken: the console shows what a token allows, and nothing without one.
func TestConsoleWithToken(t *testing.T) {
	t.Parallel()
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
	o := openConsole(t, "http://"+devHost+local[strings.LastIndexByte(local, ':'):]+"/")
	o.sees("This node wants to know who asks.")
	o.looksRight("token")
	o.Eval(`document.querySelector("[name=token]").focus()`)
	o.Type(tokenOf(t, own, "read:default"))
	o.Enter()
	o.sees("There are none.")
	expired := func(c *token.Claims) { c.Issued, c.Expires = c.Issued.Add(-2*time.Hour), c.Issued.Add(-time.Hour) }
	o.Eval(fmt.Sprintf("location.hash = 'token=%s'", tokenOf(t, own, "read:default", expired)))
	o.sees("This token has expired.")
	o.Until(`!location.hash.includes("token")`)
}
