package feed_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/feed"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// chain is a core node, a receiver, and the feed "crm" of all spaces between them.
type chain struct {
	t    *testing.T
	node string
	api  *client.Client // with the feed's token
	hook string

	console string // see [feed.Feed.Console]

	mu     sync.Mutex // guards what follows
	got    []gotChange
	reads  []string // the paths of the feed's calls for changes
	log    strings.Builder
	answer func(body string) int // the receiver's status; nil: 200
}

type gotChange struct {
	ID, Space, Type string
	Link            string
	Waits           bool
	Reasons         []string
	Context         json.RawMessage
	Message         struct{ Content any }
}

func newChain(t *testing.T, node string) *chain {
	c := &chain{t: t, node: node, api: e2etest.Admin(t, node, t.TempDir())}
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Changes []gotChange }
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			return // the feed was stopped
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		status := http.StatusOK
		if c.answer != nil {
			status = c.answer(fmt.Sprint(body))
		}
		if status == http.StatusOK {
			c.got = append(c.got, body.Changes...)
		}
		w.WriteHeader(status)
	}))
	t.Cleanup(hook.Close)
	c.hook = hook.URL
	return c
}

func (c *chain) locked(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func (c *chain) await(what string, holds func() bool) {
	c.t.Helper()
	e2etest.Await(c.t, what, func() (yes bool) {
		c.locked(func() { yes = holds() })
		return yes
	})
}

// Do implements [feed.API].
func (c *chain) Do(ctx context.Context, call client.Call, answer any) error {
	if strings.Contains(call.Path, "/changes") {
		c.locked(func() { c.reads = append(c.reads, call.Path) })
	}
	return c.api.Do(ctx, call, answer)
}

// Write takes the feed's log.
func (c *chain) Write(line []byte) (int, error) {
	c.locked(func() { c.log.Write(line) })
	return c.t.Output().Write(line)
}

// start runs the feed. It has no work to do at its end, so stop leaves what a kill would leave.
func (c *chain) start(api feed.API) (stop func()) {
	f := feed.AllSpaces{API: api, Name: "crm", Sink: sinkAt(c.t, c.hook, feed.Options{}), Log: slog.New(slog.NewTextHandler(c, nil)), SkipCheckpoints: true, Console: c.console}
	f.Hurry()
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := f.Run(ctx); ctx.Err() == nil {
			c.t.Errorf("the feed has ended: %v", err)
		}
	})
	c.t.Cleanup(running.Wait)
	return func() {
		cancel()
		running.Wait()
	}
}

func (c *chain) call(method, space, name, rest string, body any) {
	c.t.Helper()
	if status, code := e2etest.Do(c.t, method, c.node+client.Path(space, name, rest), body, nil); status/100 != 2 {
		c.t.Fatalf("%s %s/%s%s: %d %s", method, space, name, rest, status, code)
	}
}

func (c *chain) say(space, name, text string) {
	c.t.Helper()
	if _, code := e2etest.Do(c.t, "GET", c.node+client.Path(space, name, ""), nil, nil); code != "" {
		c.call("POST", space, "", "/sessions", map[string]string{"id": name})
	}
	c.call("POST", space, name, "/messages", map[string]string{"role": "user", "content": text})
}

// idsOf returns the id of each delivery of a message. The caller holds the lock.
func (c *chain) idsOf(text string) (ids []string) {
	for _, change := range c.got {
		if change.Message.Content == text {
			ids = append(ids, change.ID)
		}
	}
	return ids
}

func (c *chain) gets(text string) {
	c.t.Helper()
	c.await(fmt.Sprintf("the receiver has %.20q", text), func() bool { return len(c.idsOf(text)) > 0 })
}

func (c *chain) lacks(text string) {
	c.t.Helper()
	c.locked(func() {
		if len(c.idsOf(text)) > 0 {
			c.t.Errorf("the receiver has %q", text)
		}
	})
}

// withoutPositions is a node to which no write of a position gets through.
type withoutPositions struct{ feed.API }

func (w withoutPositions) Do(ctx context.Context, call client.Call, answer any) error {
	if call.Method == http.MethodPatch && strings.Contains(string(call.Body), "since") {
		<-ctx.Done()
		return ctx.Err()
	}
	return w.API.Do(ctx, call, answer)
}

func TestAllSpaces(t *testing.T) {
	t.Parallel()
	cluster := e2etest.NewFounded(t, 0)
	c := newChain(t, cluster.CoreURL)
	var made struct{ Token string }
	ask := client.Call{Method: "POST", Path: "/v1/tokens", Body: []byte(`{"subject":"crm","scope":"read:store-* write:causeway~feeds"}`)}
	if err := e2etest.Admin(t, c.node, cluster.CoreConfig.Data).Do(t.Context(), ask, &made); err != nil {
		t.Fatal(err)
	}
	c.api.Token = func(context.Context) (string, error) { return made.Token, nil }
	held := func(space string) string {
		var page struct{ Held string }
		e2etest.Call(t, "GET", c.node+client.Path(space, "", "/changes?limit=1&held=true"), nil, 200, &page)
		return page.Held
	}
	overwritten := func(space, value string) {
		c.call("PATCH", space, "visit", "/context", map[string]string{"note": value})
		c.call("PATCH", space, "visit", "/context", map[string]any{"note": nil})
	}
	hasValue := func(value string) bool {
		return slices.ContainsFunc(c.got, func(g gotChange) bool { return strings.Contains(string(g.Context), value) })
	}

	c.say("office", "visit", "not for this token")
	c.say("store-idle", "visit", "idle")
	c.say("store-1", "visit", "before the start")
	overwritten("store-1", "deleted before the start")
	c.say("store-old", "visit", "sent by 0.7.0")
	c.call("POST", "store-old", "", "/sessions", map[string]any{
		"id": "feed crm", "labels": map[string]string{"kind": "feed"}, "context": map[string]string{"since": held("store-old")},
	})
	c.say("store-old", "visit", "not sent by 0.7.0")
	before := held("store-1")
	stop := c.start(c)
	c.gets("before the start")
	c.gets("not sent by 0.7.0")
	c.lacks("sent by 0.7.0")
	c.gets("idle")
	if after := held("store-1"); after != before {
		t.Errorf("the feed has moved the shop's space from %s to %s", before, after)
	}

	t.Log("A refused change stops its own space, until the receiver takes it.")
	c.locked(func() {
		c.answer = func(body string) int {
			if strings.Contains(body, "poison") {
				return http.StatusUnprocessableEntity
			}
			return http.StatusOK
		}
	})
	for n := range 5 { // more than the feed has pages in memory
		c.say(fmt.Sprint("store-bad-", n), "visit", fmt.Sprint("poison ", n))
	}
	c.say("store-bad-0", "visit", "behind the refused change")
	c.await("the log names the space", func() bool {
		return slices.ContainsFunc(strings.Split(c.log.String(), "\n"), func(line string) bool {
			return strings.Contains(line, "level=ERROR") && strings.Contains(line, "space=store-bad-0")
		})
	})
	c.say("store-new", "visit", "in a new space")
	c.gets("in a new space")
	c.lacks("behind the refused change")
	c.locked(func() { c.answer = nil })
	c.gets("behind the refused change")
	for n := range 5 {
		c.gets(fmt.Sprint("poison ", n))
	}

	t.Log("An idle space costs no calls, and checkpoints are left out.")
	c.call("PATCH", "store-1", "visit", "/context", map[string]any{"langgraph": map[string]string{"k": "checkpoint 1"}})
	c.call("PATCH", "store-1", "visit", "/context", map[string]any{"langgraph": map[string]string{"k": "checkpoint 2"}, "cart": "tea"})
	c.await("the cart", func() bool { return hasValue("tea") })
	c.locked(func() {
		idle := slices.DeleteFunc(slices.Clone(c.reads), func(path string) bool { return !strings.Contains(path, "store-idle") })
		if len(idle) > 4 { // the version, the page, and an empty page for each of the node's first two answers
			t.Errorf("the calls for an idle space are %q", idle)
		}
	})
	stop()

	t.Log("The feed gets what was deleted while it was stopped, and nothing that was erased.")
	overwritten("store-1", "deleted while stopped")
	c.say("store-late", "eve", "erased while stopped")
	c.call("DELETE", "store-late", "eve", "", nil)
	c.say("store-late", "visit", "late")
	overwritten("store-late", "deleted in an unseen space")
	stop = c.start(c)
	c.await("the deleted values", func() bool { return hasValue("deleted while stopped") && hasValue("deleted in an unseen space") })
	stop()

	t.Log("A message that was sent just before a kill comes again with its id.")
	c.say("store-busy", "visit", "in flight")
	stop = c.start(withoutPositions{c})
	c.gets("in flight")
	stop()
	stop = c.start(c)
	c.await("the repeat", func() bool { return len(c.idsOf("in flight")) >= 2 })
	stop()

	c.lacks("erased while stopped")
	c.lacks("not for this token")
	c.locked(func() {
		if ids := c.idsOf("in flight"); ids[0] != ids[1] || len(c.idsOf("before the start")) != 1 {
			t.Errorf("the message in flight has the ids %q, and an older one %q", ids, c.idsOf("before the start"))
		}
		if hasValue("deleted before the start") || hasValue("checkpoint") {
			t.Errorf("the receiver has a checkpoint, or a value that was deleted before the first start: %+v", c.got)
		}
	})
}

// The positions go to all regions, so they must not name what a pinned space holds.
func TestAllSpacesAwaitsAValueWithoutStoringNames(t *testing.T) {
	t.Parallel()
	node, arrive := e2etest.LackingNode(t)
	c := newChain(t, node)
	stop := c.start(c)
	home, name := changefeed.ID{Name: "crm", AllSpaces: true}.PositionIn("default")
	var stored json.RawMessage
	c.gets("my parcel")
	e2etest.Await(t, "the awaited changes are stored", func() bool {
		e2etest.Call(t, "GET", node+client.Path(home, name, ""), nil, 200, &stored)
		return strings.Contains(string(stored), "awaited")
	})
	stop()
	if text := string(stored); strings.Contains(text, `"ann"`) || strings.Contains(text, "default") || strings.Contains(text, `"files"`) {
		t.Errorf("the position is %s", text)
	}
	arrive()
	defer c.start(c)()
	c.gets(e2etest.LargePage())
}
