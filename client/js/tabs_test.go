package js

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
)

const tabPage = `<!doctype html><script type="module">
import { Client } from "/causeway.js";
window.client = new Client({ nodes: location.origin });
window.say = (session, content) => { client.session(session).append({ role: "user", content }); };
</script>`

// TestTwoTabs: a tab sends what a closed tab has left, before its own messages and without a reload.
func TestTwoTabs(t *testing.T) {
	t.Parallel()
	var (
		online atomic.Bool
		reads  atomic.Int32
		mu     sync.Mutex
		stored = map[string][]string{}
	)
	mux := http.NewServeMux()
	mux.Handle("GET /causeway.js", http.FileServer(http.Dir(".")))
	mux.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, tabPage) })
	mux.HandleFunc("GET /v1/status", func(w http.ResponseWriter, _ *http.Request) {
		reads.Add(1)
		w.WriteHeader(http.StatusBadGateway)
	})
	mux.HandleFunc("POST /v1/spaces/default/sessions/{id}/messages", func(w http.ResponseWriter, r *http.Request) {
		var message struct{ Content string }
		if !online.Load() || json.NewDecoder(r.Body).Decode(&message) != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		id := r.PathValue("id")
		if !slices.Contains(stored[id], message.Content) { // a node stores a repeated write once
			stored[id] = append(stored[id], message.Content)
		}
		fmt.Fprint(w, `{"version": "AA"}`)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)

	page := browsertest.Open(t, server.URL, 400, 400, "--disable-popup-blocking")
	page.Until(`Boolean(window.say)`)
	if name := page.Eval(`client.status().catch((error) => error.name)`); name != "Unavailable" || reads.Load() > 2 {
		t.Errorf("an offline read gave %s after %d requests, want Unavailable after at most 2", name, reads.Load())
	}
	page.Eval(`Boolean(window.other = open("/"))`)
	page.Until(`Boolean(other.say)`)
	page.Eval(`other.say("ann", "Book a table."); other.say("bob", "Hello."); other.close(); say("ann", "No, cancel it."); 0`)
	online.Store(true)
	page.Until(`localStorage.length === 0`)

	mu.Lock()
	defer mu.Unlock()
	if have, want := fmt.Sprint(stored), "map[ann:[Book a table. No, cancel it.] bob:[Hello.]]"; have != want {
		t.Errorf("stored %s, want %s", have, want)
	}
}
