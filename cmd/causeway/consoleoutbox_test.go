package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/session"
)

// writeGate stands between the browser and the node. It can keep writes from the node, and notes those that it lets through.
type writeGate struct {
	node   http.Handler
	closed atomic.Bool
	bearer atomic.Pointer[string] // if set, it replaces the browser's token
	keys   sync.Map               // the idempotency keys of the writes that have passed
}

func (g *writeGate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if key := r.Header.Get("Idempotency-Key"); key != "" {
		if g.closed.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		g.keys.Store(key, true)
	}
	if bearer := g.bearer.Load(); bearer != nil && r.Header.Get("Authorization") != "" {
		r.Header.Set("Authorization", *bearer)
	}
	g.node.ServeHTTP(w, r)
}

// sharedDesk is one browser that several people use, with a cluster behind it.
type sharedDesk struct {
	operator
	gate                   *writeGate
	own                    *credentials.Set
	page, core, edge, ctrl string
	adminFile, admin       string
}

// TestConsoleKeepsWhatStaffWrite: an action of staff is stored whole and under its author's name, or its author is told why not.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleKeepsWhatStaffWrite(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	data, at := t.TempDir(), devPorts(freeBase(t))
	defer dev(t, int(at), data, "--secure", "--log", "error")()
	d := sharedDesk{ctrl: at.url(0), core: at.url(1), edge: at.url(101), adminFile: filepath.Join(data, "token")}
	admin, err := os.ReadFile(d.adminFile)
	if err != nil {
		t.Fatal(err)
	}
	d.admin = "Bearer " + strings.TrimSpace(string(admin))
	if d.own, err = credentials.Load(filepath.Join(data, "core-1")); err != nil {
		t.Fatal(err)
	}
	node, err := url.Parse(d.core)
	if err != nil {
		t.Fatal(err)
	}
	d.gate = &writeGate{node: httputil.NewSingleHostReverseProxy(node)}
	front := httptest.NewServer(d.gate)
	t.Cleanup(front.Close)
	d.page = front.URL + "/console/"
	e2etest.AwaitReady(t, d.core)
	d.operator = openConsole(t, d.page)

	for _, c := range []struct {
		name string
		run  func(sharedDesk)
	}{
		{"a waiting reply is sent only as its author", sharedDesk.sendsAsAuthor},
		{"a refused reply is shown to its author", sharedDesk.showsRefusal},
		{"each action is one request that outlasts a reload", sharedDesk.queuesActions},
		{"a draft outlasts pages and tokens", sharedDesk.keepsDraft},
		{"a reply stays in the box if the storage is full", sharedDesk.keepsUnqueuedReply},
		{"an erasure removes what people left", sharedDesk.dropsErased},
		{"a write without an author is shown and not sent", sharedDesk.showsUnowned},
		{"a conflict has only the buttons that work", sharedDesk.settlesConflicts},
	} {
		t.Run(c.name, func(t *testing.T) {
			d.t = t
			d.gate.closed.Store(false)
			d.Eval(`localStorage.clear(), 0`)
			c.run(d)
		})
	}
}

// write changes a session at a node as the administrator.
func (d sharedDesk) write(node, method, path, body string, status int) {
	d.t.Helper()
	e2etest.Call(d.t, method, node+e2etest.Sessions+path, json.RawMessage(body), status, nil, "Authorization", d.admin)
}

// asks opens a conversation with the question "q", which waits for a person.
func (d sharedDesk) asks(id string) {
	d.t.Helper()
	d.write(d.core, "POST", "", fmt.Sprintf(`{"id": %q, "labels": {"waiting.handoff": "yes"}}`, id), http.StatusCreated)
	d.write(d.core, "POST", "/"+id+"/messages", `{"id": "q", "role": "user", "content": "Where is my parcel?"}`, http.StatusCreated)
}

func (d sharedDesk) erase(id string) {
	d.t.Helper()
	e2etest.Call(d.t, "DELETE", d.core+e2etest.Sessions+"/"+id, nil, http.StatusOK, nil, "Authorization", d.admin)
}

func (d sharedDesk) document(id string) (doc session.Document) {
	d.t.Helper()
	e2etest.Call(d.t, "GET", d.core+e2etest.Sessions+"/"+id, nil, http.StatusOK, &doc, "Authorization", d.admin)
	return doc
}

// hasReplies checks the messages after the question, each as "actor: text", in any order.
func (d sharedDesk) hasReplies(id string, want ...string) {
	d.t.Helper()
	var page struct {
		Messages []struct{ Actor, Content string }
	}
	e2etest.Call(d.t, "GET", d.core+e2etest.Sessions+"/"+id+"/messages", nil, http.StatusOK, &page, "Authorization", d.admin)
	var got []string
	for _, m := range page.Messages[1:] {
		got = append(got, m.Actor+": "+m.Content)
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		d.t.Errorf("replies in %s = %q, want %q", id, got, want)
	}
}

// signIn gives the browser a new token of the support staff.
func (d sharedDesk) signIn(name string, change ...func(*token.Claims)) {
	d.t.Helper()
	staff := func(c *token.Claims) { c.Subject, c.Say = name, []string{"assistant"} }
	d.Eval(fmt.Sprintf("location.hash = 'token=%s'", tokenOf(d.t, d.own, "write:default", slices.Insert(change, 0, staff)...)))
	d.Until(`!location.hash.includes("token") && sessionStorage.identity`)
}

func (d sharedDesk) opens(id string) {
	d.t.Helper()
	d.Eval(fmt.Sprintf(`location.hash = "session/default/%s"`, id))
	d.Until(fmt.Sprintf(`document.querySelector(".bar h1")?.title === %q && document.querySelector(".thread")`, id))
}

func (d sharedDesk) reloads(address string) {
	d.t.Helper()
	d.Go("about:blank")
	d.Go(d.page + address)
}

// reconnects lets writes through, and waits until the page has none left.
func (d sharedDesk) reconnects() {
	d.t.Helper()
	d.sees("Waiting to be sent")
	d.gate.closed.Store(false)
	d.Eval(`dispatchEvent(new Event("online"))`)
	d.seesNo("Waiting to be sent")
}

func (d sharedDesk) drafts(text string) {
	d.t.Helper()
	d.Eval(`document.querySelector("textarea").focus()`)
	d.Type(text)
}

func (d sharedDesk) hasDraft(text string) {
	d.t.Helper()
	d.Until(fmt.Sprintf(`document.querySelector("textarea")?.value === %q`, text))
}

// clicks presses a button as soon as no action is pending.
func (d sharedDesk) clicks(text string) {
	d.t.Helper()
	d.Until(`!document.querySelector("[aria-disabled=true]")`)
	d.presses(text)
}

func (d sharedDesk) sendsAsAuthor() {
	d.asks("author")
	d.signIn("sue")
	d.opens("author")
	d.gate.closed.Store(true)
	d.writes("From Sue.")
	d.sees("you · not sent yet", "The node does not answer.")
	d.looksRight("waiting")
	d.reloads("")
	d.signIn("bob")
	d.opens("author")
	d.is(`document.body.innerText.includes("From Sue.")`, "false")
	d.writes("From Bob.")
	d.reconnects()
	d.signIn("sue")
	d.opens("author")
	d.sees("sue (human)", "bob (human)")
	d.hasReplies("author", "bob: From Bob.", "sue: From Sue.")
}

func (d sharedDesk) showsRefusal() {
	d.asks("refused")
	d.signIn("sue")
	d.opens("refused")
	d.gate.closed.Store(true)
	d.writes("Too late.")
	d.write(d.core, "POST", "/refused/transitions", `{"to": "ended"}`, http.StatusOK)
	d.reloads("#waiting")
	d.reconnects()
	d.sees("“Reply” in refused was refused: session has ended.", "Too late.")
	d.signIn("bob")
	d.opens("refused")
	d.is(`document.body.innerText.includes("Too late.")`, "false")
	d.signIn("sue")
	d.reloads("#sessions")
	d.sees("was refused", "Too late.")
	d.looksRight("refused")
	d.clicks("Move to my draft")
	d.sees("Your draft was not sent", "Too late.")
	d.seesNo("was refused")
	d.write(d.core, "POST", "/refused/transitions", `{"to": "reopened"}`, http.StatusOK)
	d.hasDraft("Too late.")
}

func (d sharedDesk) queuesActions() {
	d.asks("queued")
	d.write(d.core, "PATCH", "/queued/labels", `{"waiting.handoff": null, "waiting.failed": "yes"}`, http.StatusOK)
	d.write(d.core, "PATCH", "/queued/context", `{"causeway_unanswered": {"q": {"reason": "failed"}}}`, http.StatusOK)
	d.signIn("sue")
	d.opens("queued")
	deliver := func(act func(), wantLabels string) session.Document {
		d.t.Helper()
		d.Until(`document.querySelector(".thread")`)
		d.gate.closed.Store(true)
		d.gate.keys.Clear()
		act()
		d.sees("Waiting to be sent")
		d.reloads("#session/default/queued")
		d.reconnects()
		requests := 0
		for range d.gate.keys.Range {
			requests++
		}
		doc := d.document("queued")
		if labels := fmt.Sprint(doc.Labels); requests != 1 || labels != wantLabels {
			d.t.Errorf("%d requests left the labels %s, want 1 and %s", requests, labels, wantLabels)
		}
		return doc
	}

	doc := deliver(func() { d.clicks("Take over") }, "map[waiting.failed:yes waiting.handoff:yes]")
	if takeover, _ := client.TakenOver(doc); takeover.By != "sue" || takeover.From.Before(doc.CreatedAt) {
		d.t.Errorf("after the takeover the context is %s, want a takeover by sue", doc.Context)
	}
	doc = deliver(func() { d.clicks("Hand back and try again") }, "map[waiting.failed:yes]")
	_, taken := client.TakenOver(doc)
	retried := []client.UnansweredQuestion{{Question: "q", Reason: "failed", Retrying: true}}
	if taken || !slices.Equal(client.Unanswered(doc), retried) || !strings.Contains(string(doc.Context), `"back_by":"sue"`) {
		d.t.Errorf("after the hand-back the context is %s, want a hand-back by sue and a retry", doc.Context)
	}
	d.clicks("Take over")
	d.sees("sue took over")
	doc = deliver(func() { d.writes("It comes today.") }, "map[]")
	if left := client.Unanswered(doc); len(left) > 0 {
		d.t.Errorf("after the reply %v are unanswered, want none", left)
	}
	d.hasReplies("queued", "sue: It comes today.")
}

func (d sharedDesk) keepsDraft() {
	d.asks("draft")
	d.signIn("sue")
	d.opens("draft")
	d.drafts("Dear customer")
	d.Eval(`location.hash = "waiting"`)
	d.sees("Waiting for a person")
	d.opens("draft")
	d.hasDraft("Dear customer")
	d.reloads("#session/default/draft")
	d.hasDraft("Dear customer")
	d.signIn("bob")
	d.opens("draft")
	d.hasDraft("")
	d.signIn("sue")
	d.opens("draft")
	d.hasDraft("Dear customer")

	expired := "Bearer " + tokenOf(d.t, d.own, "write:default", func(c *token.Claims) {
		c.Issued, c.Expires = c.Issued.Add(-2*time.Hour), c.Issued.Add(-time.Hour)
	})
	d.gate.closed.Store(true)
	d.drafts("")
	d.Enter()
	d.sees("Waiting to be sent")
	d.drafts("P.S.")
	d.gate.bearer.Store(&expired)
	d.gate.closed.Store(false)
	d.Eval(`dispatchEvent(new Event("online")), ` + lookAgain)
	d.sees("This token has expired.")
	d.gate.bearer.Store(nil)
	d.signIn("sue")
	d.opens("draft")
	d.sees("sue (human)")
	d.hasDraft("P.S.")
	d.hasReplies("draft", "sue: Dear customer")
}

func (d sharedDesk) keepsUnqueuedReply() {
	d.asks("full")
	d.signIn("sue")
	d.opens("full")
	d.Eval(`{ const real = Storage.prototype.setItem; Storage.prototype.setItem = function (name, value) {
		if (this === localStorage) throw new Error("no room");
		real.call(this, name, value) }; 0 }`)
	d.drafts("Keep me.")
	d.sees("no room for your draft")
	d.Enter()
	d.sees("“Reply” failed: no room.")
	d.hasDraft("Keep me.")
	d.reloads("")
}

func (d sharedDesk) dropsErased() {
	d.signIn("sue")
	for _, id := range []string{"kept", "erased"} {
		d.asks(id)
		d.opens(id)
		d.drafts("Draft for " + id)
	}
	d.asks("open")
	d.signIn("bob")
	d.opens("open")
	d.gate.closed.Store(true)
	d.writes("Secret reply.")
	d.drafts("Secret draft.")
	d.erase("erased")
	d.erase("open")
	d.sees("This conversation was erased.")
	d.reconnects()
	d.reloads("#waiting")
	d.sees("“Reply” in open was refused")
	d.Until(`!/Secret|for erased/.test(JSON.stringify([localStorage, sessionStorage]))`)
	d.is(`JSON.stringify(localStorage).includes("Draft for kept")`, "true")
	d.clicks("Dismiss")
	d.seesNo("was refused")

	d.Eval(`for (const [name, text] of Object.entries(localStorage)) {
		if (name.startsWith("draft/")) localStorage[name] = JSON.stringify({ ...JSON.parse(text), at: Date.now() - 31 * 86400e3 });
	}; 0`)
	d.reloads("#waiting")
	d.Until(`!JSON.stringify(localStorage).includes("Draft for kept")`)
}

func (d sharedDesk) showsUnowned() {
	d.asks("unowned")
	d.Eval(`import("./causeway.js").then(({ Client }) => {
		const shared = new Client({ nodes: [location.origin], queue: "causeway-console" });
		shared.close();
		shared.session("unowned").reply("Who wrote this?");
		return 0;
	})`)
	d.signIn("ann", func(c *token.Claims) { c.Say = []string{"user"} })
	d.opens("unowned")
	d.is(`document.body.textContent.includes("Who wrote this?")`, "false")
	d.signIn("bob")
	d.opens("unowned")
	d.sees("Its author is not known")
	d.writes("From Bob.")
	d.sees("bob (human)")
	d.hasReplies("unowned", "bob: From Bob.")
	d.clicks("Move to my draft")
	d.hasDraft("Who wrote this?")
	d.seesNo("Its author is not known")
}

func (d sharedDesk) settlesConflicts() {
	for _, id := range []string{"edits", "over"} {
		d.asks(id)
		d.write(d.core, "POST", "/"+id+"/messages", `{"id": "a", "role": "assistant", "content": "Soon."}`, http.StatusCreated)
		d.write(d.core, "POST", "/"+id+"/transitions", `{"to": "active"}`, http.StatusOK)
		d.write(d.core, "POST", "/"+id+"/transitions", `{"to": "paused"}`, http.StatusOK)
		within(d.t, "the edge has "+id, func() bool {
			code, out, _ := cli(d.t, "", "session", "get", "--node", d.edge, "--token-file", d.adminFile, id)
			return code == 0 && strings.Contains(out, "paused")
		})
	}
	say(d.t, "PUT", d.ctrl+"/links/edge-1", "", `{"up": false}`)
	for node, word := range map[string]string{d.core: "one", d.edge: "two"} {
		d.write(node, "PATCH", "/edits/messages/q", fmt.Sprintf(`{"content": "question %s"}`, word), http.StatusOK)
		d.write(node, "PATCH", "/edits/messages/a", fmt.Sprintf(`{"content": "answer %s"}`, word), http.StatusOK)
		d.write(node, "PATCH", "/over/context", fmt.Sprintf(`{"pickup": %q}`, word), http.StatusOK)
	}
	d.write(d.core, "POST", "/over/transitions", `{"to": "ended"}`, http.StatusOK)
	d.write(d.edge, "POST", "/over/transitions", `{"to": "active"}`, http.StatusOK)
	say(d.t, "PUT", d.ctrl+"/links/edge-1", "", `{"up": true}`)

	const offered = `[...document.querySelectorAll(".choices li:has(button) b")].map((b) => b.textContent).sort().join()`
	d.signIn("sue")
	d.opens("edits")
	d.Until(`document.querySelectorAll(".choices").length === 2`)
	d.is(offered, "answer one,answer two")
	d.clicks("Take this")
	d.Until(`document.querySelectorAll(".choices").length === 1`)

	d.opens("over")
	d.Until(`document.querySelectorAll(".choices").length === 2`)
	d.is(offered, "active")
	d.clicks("Take this")
	d.Until(offered + ` === "one,two"`)
	d.clicks("Keep this")
	d.seesNo("Two answers")
}
