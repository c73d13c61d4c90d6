package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// A conversation begun at one edge goes on at another, and reads the same at
// every replica.
func TestConversationIsEverywhere(t *testing.T) { e2etest.Virtual(t, testConversationIsEverywhere) }

func testConversationIsEverywhere(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0], c.Sites[1]
	e2etest.Call(t, "POST", one.URL+e2etest.Sessions, map[string]any{"id": "s1"}, 201, nil)
	e2etest.Say(t, one.URL, "s1", "user", "hello")
	c.Converge("default", c.URLs()...)
	e2etest.Say(t, two.URL, "s1", "assistant", "good day")
	c.Converge("default", c.URLs()...)
	e2etest.Say(t, c.CoreURL, "s1", "user", "from the back office")
	c.Converge("default", c.URLs()...)
	want := []string{`"hello"`, `"good day"`, `"from the back office"`}
	for _, u := range c.URLs() {
		if got := e2etest.Texts(e2etest.Messages(t, u, "default", "s1")); !slices.Equal(got, want) {
			t.Errorf("messages at %s = %v, want %v", u, got, want)
		}
	}
}

// Both sides of a cut link go on, with half of the writes in the same session;
// healed, they agree on one order in which branches are not interleaved, and
// conflicts are visible.
func TestCutLinkConverges(t *testing.T) { e2etest.Virtual(t, testCutLinkConverges) }

func testCutLinkConverges(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0], c.Sites[1]
	for _, id := range []string{"both", "only-1", "only-2"} {
		e2etest.Call(t, "POST", one.URL+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
	}
	e2etest.Say(t, one.URL, "both", "user", "root")
	c.Converge("default", c.URLs()...)
	one.Cut(false)
	for i := range 40 {
		e2etest.Say(t, one.URL, "both", "user", fmt.Sprintf("a%d", i))
		e2etest.Say(t, two.URL, "both", "user", fmt.Sprintf("b%d", i))
		e2etest.Say(t, one.URL, "only-1", "user", fmt.Sprintf("c%d", i))
		e2etest.Say(t, two.URL, "only-2", "user", fmt.Sprintf("d%d", i))
	}
	e2etest.Call(t, "PATCH", one.URL+e2etest.Sessions+"/both/context", map[string]any{"city": "Oslo", "a": 1}, 200, nil)
	e2etest.Call(t, "PATCH", two.URL+e2etest.Sessions+"/both/context", map[string]any{"city": "Bergen", "b": 2}, 200, nil)
	one.Cut(true)
	c.Converge("default", c.URLs()...)
	first := e2etest.Texts(e2etest.Messages(t, one.URL, "default", "both"))
	if len(first) != 81 {
		t.Fatalf("%d messages after healing, want 81", len(first))
	}
	switches := 0
	for i := 2; i < len(first); i++ {
		if first[i][1] != first[i-1][1] {
			switches++
		}
	}
	if switches != 1 {
		t.Errorf("the branches change %d times in %v, want once", switches, first)
	}
	for _, u := range c.URLs() {
		if got := e2etest.Texts(e2etest.Messages(t, u, "default", "both")); !slices.Equal(got, first) {
			t.Errorf("order at %s differs", u)
		}
		var doc struct {
			Context   map[string]any
			Conflicts []struct{ Path string }
		}
		e2etest.Call(t, "GET", u+e2etest.Sessions+"/both", nil, 200, &doc)
		if len(doc.Conflicts) != 1 || doc.Conflicts[0].Path != "/city" || doc.Context["a"] == nil || doc.Context["b"] == nil {
			t.Errorf("at %s: context %v, conflicts %v; want a and b and one conflict at /city", u, doc.Context, doc.Conflicts)
		}
	}
}

// The same request sent to two edges that are apart has one effect.
func TestRetryAtAnotherEdge(t *testing.T) { e2etest.Virtual(t, testRetryAtAnotherEdge) }

func testRetryAtAnotherEdge(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0], c.Sites[1]
	e2etest.Call(t, "POST", one.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	one.Cut(false)
	a := e2etest.Say(t, one.URL, "s", "user", "pay", "Idempotency-Key", "k1")
	again := e2etest.Say(t, one.URL, "s", "user", "pay", "Idempotency-Key", "k1")
	b := e2etest.Say(t, two.URL, "s", "user", "pay", "Idempotency-Key", "k1")
	if a.ID != b.ID || a.ID != again.ID {
		t.Errorf("ids %q, %q, %q, want one", a.ID, again.ID, b.ID)
	}
	one.Cut(true)
	c.Converge("default", c.URLs()...)
	for _, u := range c.URLs() {
		if got := e2etest.Messages(t, u, "default", "s"); len(got) != 1 {
			t.Errorf("%d messages at %s, want 1", len(got), u)
		}
	}
}

// The long version: behind a cut link 1,000 messages and 200 context patches
// on each side, half of them in the same ten sessions. Healed, every replica
// shows the same order and the same conflicts, nothing lost, nothing twice.
//
//test:system computes for five seconds or more
func TestLongCutConverges(t *testing.T) { e2etest.Virtual(t, testLongCutConverges) }

func testLongCutConverges(t *testing.T) {
	const shared, writes, patches = 10, 1000, 200
	c := e2etest.NewCluster(t, 2)
	for i := range shared {
		e2etest.Call(t, "POST", c.Sites[0].URL+e2etest.Sessions, map[string]any{"id": fmt.Sprintf("both-%d", i)}, 201, nil)
	}
	c.Converge("default", c.URLs()...)
	c.Sites[0].Cut(false)
	written := make(map[string]int) // how often each text must be found
	var mu sync.Mutex
	var writers sync.WaitGroup
	for _, s := range c.Sites {
		for lane := range shared {
			writers.Go(func() {
				own := fmt.Sprintf("%s-%d", s.Name, lane)
				e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": own}, 201, nil)
				for i := range writes / shared {
					id := []string{fmt.Sprintf("both-%d", lane), own}[i%2]
					text := fmt.Sprintf("%s %d %d", s.Name, lane, i)
					e2etest.Say(t, s.URL, id, "user", text)
					mu.Lock()
					written[fmt.Sprintf("%q", text)]++
					mu.Unlock()
					if i%(writes/patches) == 0 {
						patch := map[string]any{"last": text, s.Name: i, "n": map[string]any{fmt.Sprint(i % 3): text}}
						e2etest.Call(t, "PATCH", s.URL+e2etest.Sessions+"/"+id+"/context", patch, 200, nil)
					}
				}
			})
		}
	}
	writers.Wait()
	c.Sites[0].Cut(true)
	c.Converge("default", c.URLs()...)
	found := make(map[string]int)
	for _, id := range e2etest.SessionIDs(t, c.CoreURL) {
		want := e2etest.Messages(t, c.CoreURL, "default", id)
		doc := document(t, c.CoreURL, id)
		for _, m := range want {
			found[string(m.Content)]++
		}
		for _, s := range c.Sites {
			if got := e2etest.Messages(t, s.URL, "default", id); !slices.Equal(e2etest.Texts(got), e2etest.Texts(want)) {
				t.Errorf("session %s reads differently at %s and core-1", id, s.Name)
			}
			if got := document(t, s.URL, id); got != doc {
				t.Errorf("session %s: %s shows\n%s\ncore-1 shows\n%s", id, s.Name, got, doc)
			}
		}
		if strings.HasPrefix(id, "both") && (sideChanges(want) != 1 || !strings.Contains(doc, `"path":"/last"`)) {
			t.Errorf("session %s: sides change %d times, want once; its conflicts: %s", id, sideChanges(want), doc)
		}
	}
	if !maps.Equal(found, written) {
		t.Errorf("%d texts found, %d written; they must be the same, each once", len(found), len(written))
	}
}

// sideChanges counts how often the origin changes along the messages.
func sideChanges(ms []e2etest.Message) int {
	n := 0
	for i := 1; i < len(ms); i++ {
		if ms[i].Origin != ms[i-1].Origin {
			n++
		}
	}
	return n
}

// document is what a node shows of a session besides its messages.
func document(t testing.TB, node, id string) string {
	t.Helper()
	var doc json.RawMessage
	e2etest.Call(t, "GET", node+e2etest.Sessions+"/"+id, nil, 200, &doc)
	return string(doc)
}
