package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// counter is a proxy before a node that counts calls and bytes.
type counter struct {
	node         atomic.Value // URL
	calls, bytes atomic.Int64
	client       *client.Client
}

func newCounter(t *testing.T, node string) *counter {
	t.Helper()
	c := &counter{}
	c.node.Store(node)
	proxy := httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: strings.TrimPrefix(c.node.Load().(string), "http://")})
	}}
	server := e2etest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder()
		proxy.ServeHTTP(answer, r)
		c.calls.Add(1)
		c.bytes.Add(int64(len(r.RequestURI)+answer.Body.Len()) + r.ContentLength)
		maps.Copy(w.Header(), answer.Header())
		w.WriteHeader(answer.Code)
		if _, err := answer.Body.WriteTo(w); err != nil {
			t.Error(err)
		}
	}))
	var err error
	if c.client, err = client.New(server); err != nil {
		t.Fatal(err)
	}
	return c
}

// A turn costs the same at message 2,000 as at message 20, while the history fits into the client's memory.
func TestHistoryCost(t *testing.T) { e2etest.Virtual(t, testHistoryCost) }

func testHistoryCost(t *testing.T) {
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	via := newCounter(t, node)
	message := json.RawMessage(`{"role":"user","content":"` + strings.Repeat("x", 500) + `"}`)
	lengths := map[string]int{"short": 20, "other": 20, "long": 2000}
	for id, n := range lengths {
		e2etest.Call(t, "POST", node+client.Path("default", "", "/sessions"), object{"id": id}, 201, nil)
		body := object{"messages": slices.Repeat([]any{message}, n)}
		e2etest.Call(t, "POST", node+client.Path("default", id, "/messages"), body, 201, nil)
	}
	turn := func(id string) (calls, bytes int64) {
		s := via.client.Session("default", id)
		if got, err := s.History(e2etest.Context(t), 0); err != nil || len(got) != lengths[id] {
			t.Fatalf("%s has %d messages, want %d: %v", id, len(got), lengths[id], err)
		}
		for range 2 {
			if err := s.AppendAnswer(e2etest.Context(t), message); err != nil {
				t.Fatal(err)
			}
			lengths[id]++
		}
		return via.calls.Swap(0), via.bytes.Swap(0)
	}
	turn("short")
	turn("long")
	calls, bytes := turn("short")
	longCalls, longBytes := turn("long")
	t.Logf("at 20: %d calls, %d bytes; at 2,000: %d calls, %d bytes", calls, bytes, longCalls, longBytes)
	if calls != 3 || longCalls != 3 || longBytes > bytes+100 {
		t.Error("want 3 calls and the same bytes")
	}
	via = newCounter(t, node)
	via.client.HistoryBytes = 45_000 // one of the short histories
	for i, id := range []string{"short", "short", "other", "short"} {
		if _, got := turn(id); (got < 2*bytes) != (i == 1) {
			t.Errorf("turn %d with room for one history took %d bytes", i, got)
		}
	}
}

// Two sites write at random, and one is cut off in between. The kept history is always what a fresh read gives.
func TestHistoryEqualsFreshRead(t *testing.T) { e2etest.Virtual(t, testHistoryEqualsFreshRead) }

func testHistoryEqualsFreshRead(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	here, there := c.Sites[0], c.Sites[1]
	via := newCounter(t, here.URL)
	random := rand.New(rand.NewPCG(need.Seed(t), 0))
	for step := range 120 {
		switch step % 60 {
		case 20:
			there.Cut(false)
		case 40:
			there.Cut(true)
			c.Converge("default", c.URLs()...)
		case 59: // the address leads to another node
			c.Converge("default", c.URLs()...)
			here, there = there, here
			via.node.Store(here.URL)
		}
		for _, order := range []string{"turns", "chat"} {
			writeAtRandom(t, random, []string{here.URL, here.URL, here.URL, there.URL}[random.IntN(4)], order)
			if random.IntN(4) > 0 {
				wantFreshHistory(t, here.URL, via.client.Session("default", order), []int{0, 0, 1, 5}[random.IntN(4)])
			}
		}
	}
}

// writeAtRandom writes to the session that is named after its order. The node may refuse a write that does not fit.
func writeAtRandom(t *testing.T, random *rand.Rand, node, order string) {
	t.Helper()
	at := node + client.Path("default", order, "")
	var page struct{ Messages []session.Message }
	if status, _ := e2etest.Do(t, "GET", at+"/messages?tail=true&limit=6", nil, &page); status != 200 {
		e2etest.Try(t, node+client.Path("default", "", "/sessions"), object{"id": order, "order": order}, nil)
	}
	some, text := "none", fmt.Sprint("t", random.Uint32())
	if len(page.Messages) > 0 {
		some = page.Messages[random.IntN(len(page.Messages))].ID
	}
	method, rest, body := "POST", "/messages", object{"role": []string{"user", "assistant"}[random.IntN(2)], "content": text}
	switch n := random.IntN(60); {
	case n < 3:
		method, rest, body = "PATCH", "/messages/"+some, object{"content": text}
	case n < 6:
		method, rest = "DELETE", "/messages/"+some
	case n < 9:
		method, rest = "PATCH", "/context"
	case n < 14:
		body["parent"] = some
	case n < 18:
		body["id"] = fmt.Sprint("both-", random.IntN(4))
	case n < 28:
		calls := []object{{"id": text + "-0", "name": "look"}, {"id": text + "-1", "name": "look"}}
		body = object{"id": text, "role": "assistant", "tool_calls": calls}
	case n < 44:
		body["role"], body["tool_call_id"] = "tool", fmt.Sprint(some, "-", random.IntN(2))
	case n == 44:
		rest = "/clear"
	case n == 45:
		method, rest = "DELETE", ""
	case n == 46:
		rest, body = "/expiry", object{"in": "1ms"}
	}
	if status, code := e2etest.Do(t, method, at+rest, body, nil); status == 400 || status == 500 {
		t.Fatalf("%s %s %v: %s", method, rest, body, code)
	}
}

// wantFreshHistory compares a history with fresh reads before and after it, between which nothing has arrived.
func wantFreshHistory(t *testing.T, node string, s *client.Session, n int) {
	t.Helper()
	show := func(messages []session.Message, err error) string {
		if client.IsCode(err, "session_not_found", "session_erased", "session_expired") {
			return "gone"
		}
		var text []byte
		for i := 0; err == nil && i < len(messages); i++ {
			var one []byte
			messages[i].Durability = ""
			one, err = json.Marshal(messages[i])
			text = append(append(text, one...), '\n')
			clear(messages[i].Content) // a caller may change what it gets
			messages[i].ID = ""
		}
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	// A write that arrives shows an expired session again, perhaps only for the millisecond that its expiry gave it.
	held := func() string {
		var page struct{ Held string }
		e2etest.Call(t, "GET", node+client.Path("default", "", "/changes?held=true&limit=1"), nil, 200, &page)
		return page.Held
	}
	for {
		heldBefore := held()
		before := show(s.Tail(e2etest.Context(t), cmp.Or(n, 1000)))
		got := show(s.History(e2etest.Context(t), n))
		if got == before {
			return
		}
		if show(s.Tail(e2etest.Context(t), cmp.Or(n, 1000))) == before && (before != "gone" || held() == heldBefore) {
			t.Fatalf("the last %d of %s are\n%s\nwant\n%s", n, s.ID, got, before)
		}
	}
}
