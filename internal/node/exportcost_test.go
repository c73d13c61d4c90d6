package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/node/admission"
)

// The export of one person from 2,000 spaces costs no more than the preview of her erasure, plus what her export costs
// at a node that has nothing else. The test counts searches in Badger.
func TestCostOfAPersonsExport(t *testing.T) {
	t.Parallel()
	const spaces, hers, clients = 2000, 3, 64
	n := openForIntake(t, admission.DefaultLimitsConfig())
	n.cfg.Spaces = []string{AllSpaces}
	done := make(chan error, 1)
	go func() { done <- n.store.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
	api := httpapi.NewServer(n, httpapi.Options{Eraser: n}).HTTP.Handler
	call := func(method, path, body string) (answer string, lookups uint64) {
		r, w := httptest.NewRequest(method, "http://localhost/v1"+path, strings.NewReader(body)), httptest.NewRecorder()
		r.RemoteAddr, r.Header = "127.0.0.1:1", http.Header{"Content-Type": {"application/json"}}
		before := n.store.Stats().Lookups
		api.ServeHTTP(w, r)
		if w.Code >= 300 {
			t.Errorf("%s %s: %d %s", method, path, w.Code, w.Body)
		}
		return w.Body.String(), n.store.Stats().Lookups - before
	}
	export := func() uint64 {
		answer, lookups := call("GET", "/export?label=user=eve&as=rows", "")
		if got := strings.Count(answer, "\n"); got != 2*hers {
			t.Errorf("the export has %d rows, want a message and the labels of %d sessions", got, hers)
		}
		return lookups
	}
	for i := range hers {
		call("POST", fmt.Sprintf("/spaces/p%d/sessions", i), `{"id":"visit","labels":{"user":"eve"}}`)
		call("POST", fmt.Sprintf("/spaces/p%d/sessions/visit/messages", i), `{"role":"user","content":"Hello"}`)
	}
	data := export()
	var all sync.WaitGroup
	for first := range clients {
		all.Go(func() {
			for i := hers + first; i < spaces; i += clients {
				call("POST", fmt.Sprintf("/spaces/p%d/sessions", i), fmt.Sprintf(`{"id":"visit","labels":{"user":"p%d"}}`, i))
			}
		})
	}
	all.Wait()
	_, preview := call("POST", "/erasures?dry_run=true", `{"label":"user=eve"}`)
	cost := export()
	t.Logf("look-ups: %d for the export, %d for the preview, %d for her data", cost, preview, data)
	if cost > preview+data || cost < spaces {
		t.Errorf("want at least one look-up for each space, and at most %d", preview+data)
	}
}
