package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/examples/chat"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// edgeDoor is a browser's way to an edge. Shutting it breaks every request, also those that are open.
type edgeDoor struct {
	url string

	mu     sync.Mutex
	isShut bool
	open   []context.CancelFunc
}

func newEdgeDoor(t *testing.T, edge string) *edgeDoor {
	target, err := url.Parse(edge)
	if err != nil {
		t.Fatal(err)
	}
	door, proxy := &edgeDoor{}, httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		door.mu.Lock()
		door.open = append(door.open, cancel)
		if door.isShut {
			cancel()
		}
		door.mu.Unlock()
		proxy.ServeHTTP(w, r.WithContext(ctx))
	}))
	t.Cleanup(func() {
		door.shut(true)
		server.Close()
	})
	door.url = server.URL
	return door
}

func (d *edgeDoor) shut(isShut bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, cancel := range d.open {
		if isShut {
			cancel()
		}
	}
	d.isShut = isShut
}

// manySpaces is causeway dev with tokens, and one browser.
type manySpaces struct {
	page        *browsertest.Page
	base        int
	admin, core string
}

func (m *manySpaces) url(port int) string { return fmt.Sprintf("http://%s:%d", devHost, m.base+port) }

func (m *manySpaces) call(t *testing.T, method, url, body string, want int) {
	t.Helper()
	var content any
	if body != "" {
		content = json.RawMessage(body)
	}
	e2etest.Call(t, method, url, content, want, nil, "Authorization", "Bearer "+m.admin)
}

func (m *manySpaces) tokenFor(t *testing.T, scope string) string {
	var made struct{ Token string }
	e2etest.Call(t, "POST", m.core+"/v1/tokens", map[string]string{"subject": "ann", "scope": scope}, http.StatusCreated, &made, "Authorization", "Bearer "+m.admin)
	return made.Token
}

// awaits waits until a node answers a read with this text.
func (m *manySpaces) awaits(t *testing.T, node, path, text string) {
	t.Helper()
	n := &regionNode{t: t, url: node}
	e2etest.Await(t, path+" has "+text, func() bool {
		return strings.Contains(string(n.ask("GET", path, "", "Authorization", "Bearer "+m.admin).body), text)
	})
}

// TestManyEdgesAndSpaces: the chat follows its edge and fits a phone, and the console's requests follow what it shows.
//
//test:norace tests pages, with the same nodes as other tests
func TestManyEdgesAndSpaces(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	m, data := &manySpaces{base: freeBase(t)}, filepath.Join(t.TempDir(), "dev")
	defer dev(t, m.base, data, "--secure", "--cores", "1", "--log", "error")()
	admin, err := os.ReadFile(filepath.Join(data, "token"))
	if err != nil {
		t.Fatal(err)
	}
	m.admin, m.core = strings.TrimSpace(string(admin)), m.url(1)
	for _, edge := range []int{101, 102} {
		m.awaits(t, m.url(edge), "/v1/status", `"attached"`)
	}
	m.page = browsertest.Open(t, "about:blank", 390, 800)
	defer m.page.Go("about:blank")

	t.Run("the chat names its edge without the scope status", m.chatNamesEdge)
	t.Run("the chat fits a phone with 24 edges", m.chatFitsPhone)
	t.Run("the chat drops a conversation that was replaced while it was away", m.chatDropsReplaced)
	t.Run("the chat keeps its messages at a failover", m.chatKeepsMessages)
	t.Run("the node's own sessions are no conversations", m.hidesOwnSessions)
	t.Run("a token for one session finds its name", m.findsOwnName)
	t.Run("no page asks each space", m.asksFewSpaces)
}

// openChat opens the chat at edge-1. Its server names 24 edges, of which all but edge-1 lead to edge-2.
func (m *manySpaces) openChat(t *testing.T, session, scope string) (c chatter, one, two *edgeDoor) {
	one, two = newEdgeDoor(t, m.url(101)), newEdgeDoor(t, m.url(102))
	var nodes []any
	for i := 24; i > 0; i-- {
		api := two.url
		if i == 1 {
			api = one.url
		}
		nodes = append(nodes, map[string]any{"name": fmt.Sprint("edge-", i), "role": "edge", "api": api, "link": map[string]bool{"up": true}})
	}
	mux := http.NewServeMux()
	mux.Handle("/", chat.HandlerFor(one.url, two.url))
	mux.HandleFunc("/nodes.json", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]any{"nodes": nodes}) // the page may have gone
	})
	site := httptest.NewServer(mux)
	t.Cleanup(func() {
		m.page.Go("about:blank")
		site.Close()
	})
	c = chatter{m.page, t}
	c.Go(fmt.Sprintf("%s/?at=edge-1&session=%s#token=%s", site.URL, session, m.tokenFor(t, scope)))
	c.Until(`document.querySelector("#state").textContent === "connected to edge-1"`)
	return c, one, two
}

func (m *manySpaces) chatNamesEdge(t *testing.T) {
	c, one, _ := m.openChat(t, "ben", "write:default/ben")
	one.shut(true)
	c.Until(`document.querySelector("#state").textContent === "connected to edge-2"`)
}

// chatKeepsMessages moves to an edge that has opened the conversation a second time, and lacks what the first edge has.
func (m *manySpaces) chatKeepsMessages(t *testing.T) {
	c, one, _ := m.openChat(t, "dora", "write:default status")
	say(t, "PUT", m.url(0)+"/links/edge-1", "", `{"up": false}`)
	answer := func(edge int, words string) {
		m.call(t, "POST", m.url(edge)+e2etest.Sessions, `{"id": "dora"}`, http.StatusCreated)
		m.call(t, "POST", m.url(edge)+e2etest.Sessions+"/dora/messages", fmt.Sprintf(`{"role": "assistant", "content": %q}`, words), http.StatusCreated)
	}
	answer(101, "Good morning.")
	c.sees("Good morning.", "your messages are safe here")
	answer(102, "How can I help?")
	one.shut(true)
	c.Until(`document.querySelector("#state").textContent === "connected to edge-2"`)
	c.sees("How can I help?")
	c.writes("Is my parcel here?")
	c.sees("you · at edge-2")
	c.is(`[...document.querySelectorAll(".words")].map((e) => e.textContent.trim()).join(" ")`, "Good morning. How can I help? Is my parcel here?")
}

func (m *manySpaces) chatDropsReplaced(t *testing.T) {
	c, one, two := m.openChat(t, "cy", "write:default")
	c.writes("My number is 555.")
	m.awaits(t, m.url(102), e2etest.Sessions+"/cy/messages", "555")
	m.call(t, "POST", m.url(102)+e2etest.Sessions+"/cy/messages", `{"role": "assistant", "content": "Noted."}`, http.StatusCreated)
	c.sees("Noted.")
	two.shut(true)
	one.shut(true)
	c.sees("offline")
	sessions := m.url(102) + e2etest.Sessions
	m.call(t, "DELETE", sessions+"/cy", "", http.StatusOK)
	m.call(t, "POST", sessions, `{"id": "cy"}`, http.StatusCreated)
	m.call(t, "POST", sessions+"/cy/messages", `{"role": "user", "content": "I am new here."}`, http.StatusCreated)
	two.shut(false)
	c.sees("I am new here.")
	c.seesNo("555")
}

func (m *manySpaces) chatFitsPhone(t *testing.T) {
	c, _, _ := m.openChat(t, "ann", "write:default status")
	c.writes("Is my parcel here?")
	c.sees("you · at edge-", "Links to the core")
	const fits = `document.querySelector("#log").clientHeight > 0.4 * innerHeight &&
		document.documentElement.scrollHeight <= innerHeight && document.documentElement.scrollWidth <= innerWidth`
	c.is(fits, "true")
	c.picture("folded")
	c.Eval(`document.querySelector("#links summary").click()`)
	c.sees("edge-24 is linked")
	c.is(fits, "true")
	c.picture("unfolded")
	c.judged("the chat with 24 edges")
}

// openConsole opens a page of the core's console anew.
func (m *manySpaces) openConsole(t *testing.T, token, page string) operator {
	o := operator{chatter{m.page, t}}
	o.Size(1280, 800)
	o.Go("about:blank")
	o.Go(m.core + "/console/#token=" + token)
	o.Until(`!location.hash.includes("token") && document.querySelector("nav a")`)
	o.Eval(fmt.Sprintf("location.hash = %q", page))
	return o
}

func (m *manySpaces) hidesOwnSessions(t *testing.T) {
	const sessions = "/v1/spaces/depot/sessions"
	m.call(t, "POST", m.core+sessions, `{"id": "prompt-help"}`, http.StatusCreated)
	m.call(t, "POST", m.core+sessions, `{"id": "feed the cat"}`, http.StatusCreated)
	m.call(t, "POST", m.core+sessions, `{"id": "feed crm", "labels": {"kind": "feed"}}`, http.StatusCreated)
	m.call(t, "POST", m.core+sessions, `{"id": "updates:prompt:v0123456789ab"}`, http.StatusCreated)
	m.call(t, "POST", m.core+"/v1/spaces/causeway~feeds/sessions", `{"id": "feed all", "labels": {"kind": "feed"}}`, http.StatusCreated)
	m.call(t, "PUT", m.core+"/v1/spaces/depot/rollouts/prompt", `{"content": "Be kind."}`, http.StatusOK)
	o := m.openConsole(t, m.admin, "sessions?space=depot")
	o.lists("depot/feed%20the%20cat depot/prompt-help")
	o.is(`[...document.querySelector("[name=space]").options].map((option) => option.value).join()`, "default,depot")
	o.finds("prompt")
	o.lists("depot/prompt-help")
	o.finds("feed")
	o.lists("depot/feed%20the%20cat")
}

func (m *manySpaces) findsOwnName(t *testing.T) {
	m.call(t, "POST", m.core+e2etest.Sessions, `{"id": "eve-1"}`, http.StatusCreated)
	m.call(t, "POST", m.core+e2etest.Sessions, `{"id": "eve-2"}`, http.StatusCreated)
	o := m.openConsole(t, m.tokenFor(t, "read:default/eve-1"), "sessions")
	o.sees("Your token cannot list this space.")
	o.finds("eve-1")
	o.lists("default/eve-1")
	o.finds("eve-2")
	o.sees("There are none.")
}

func (m *manySpaces) asksFewSpaces(t *testing.T) {
	const count = 60
	for i := range count {
		m.call(t, "POST", fmt.Sprintf("%s/v1/spaces/shop-%04d/batch", m.core, i), fmt.Sprintf(`{"writes": [
			{"session": "visit", "type": "open", "body": {"labels": {"app": "till", "model.fallback": "yes"}}},
			{"session": "visit", "type": "append", "body": {"role": "user", "content": "My kettle has the number k%04d."}}]}`, i), http.StatusOK)
	}
	m.call(t, "POST", m.core+e2etest.Sessions, `{"id": "newcomer"}`, http.StatusCreated)
	m.call(t, "PUT", m.core+"/v1/spaces/default/rollouts/greeting", `{"content": "Hello."}`, http.StatusOK)
	var o operator
	const rows = `!document.body.innerText.includes("Searching …") && document.querySelectorAll(".inbox li").length`
	newest := fmt.Sprintf("in shop-%04d", count-1)
	for _, c := range []struct {
		page, sees string
		most       int // spaces that the page may ask
	}{
		{"", "Who is attached where", 0},
		{"rollouts", "greeting", 1},
		{"sessions", "newcomer", 1},
		{"waiting", "Waiting", 0},
		{"edges", "edge-2", 0},
		{"edge/edge-2", "edge-2", 0},
		{"session/shop-0007/visit", "k0007", 1},
		{"sessions?words=k0007", "in shop-0007", 1},
		{"sessions?words=toaster&names=all", "There are none.", 0},
		{"sessions?words=kettle", newest, 45},
		{"sessions?words=kettles&loose=true", "Show more", 45},
		{"sessions?words=visit", newest, 45},
		{"sessions?words=vis", newest, 45},
		{"sessions?words=app%3Dtill", newest, 45},
		{"sessions?fallback=true", newest, 45},
	} {
		o = m.openConsole(t, m.admin, "no-such-page") // a new document, so that no request of the page before is counted
		o.Eval(`{ const real = fetch; window.fetch = (url, how) => (asked.add(/\/spaces\/([^/]+)/.exec(url)?.[1]), real(url, how)); window.asked = new Set(); 0 }`)
		o.Eval(fmt.Sprintf(`new Promise((done) => { addEventListener("hashchange", () => done(0), { once: true }); location.hash = %q })`, c.page))
		o.Until(fmt.Sprintf(`new RegExp(%q).test(document.querySelector("main").innerText) && !document.body.innerText.includes("Searching …")`, c.sees))
		asked := strings.Fields(o.Eval(`[...asked].filter(Boolean).join(" ")`))
		t.Logf("#%s asks %d of %d spaces", c.page, len(asked), count)
		if len(asked) > c.most {
			t.Errorf("#%s asks %d spaces, want at most %d", c.page, len(asked), c.most)
		}
	}
	o.looksRight("spaces")
	for o.Eval(`document.body.innerText.includes("Show more")`) == "true" {
		o.presses("Show more")
		o.Until(rows)
	}
	o.is(rows, fmt.Sprint(count))

	o.is(`[...document.querySelector("[name=space]").list.options].filter(({ value }) => value.startsWith("shop-")).length`, fmt.Sprint(count))
	o.Eval(`document.querySelector("[name=space]").focus()`)
	o.Type("shop-0042")
	o.Enter()
	o.lists("shop-0042/visit")
}
