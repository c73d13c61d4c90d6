package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/node/admission"
)

// A turn stores a question, reads 50 messages for a model, and stores the answer. Every fifth answer has a tool call.
// This test is not parallel: it counts the allocations of the process, those of its own requests too.
//
//test:norace the detector allocates
func TestCostOfATurn(t *testing.T) {
	const sessions, clients = 640, 32 // one turn of each is more than the memtables hold
	n := openForIntake(t, admission.DefaultLimitsConfig())
	n.store.ReadCache().Resize(256 << 20)
	done := make(chan error, 1)
	go func() { done <- n.store.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
	api := httpapi.Handler(n, nil)
	call := func(method, path, body string) {
		r, err := http.NewRequest(method, "http://localhost/v1/spaces/default/sessions"+path, strings.NewReader(body))
		if err != nil {
			t.Error(err)
			return
		}
		r.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {rand.Text()}}
		w := new(httptest.ResponseRecorder)
		if api.ServeHTTP(w, r); w.Code >= 300 {
			t.Errorf("%s %s: %d", method, path, w.Code)
		}
	}
	inEachSession := func(do func(i int)) {
		var all sync.WaitGroup
		for first := range clients {
			all.Go(func() {
				for i := first; i < sessions; i += clients {
					do(i)
				}
			})
		}
		all.Wait()
	}
	text := `"content":"` + strings.Repeat(`Some \"words\".\n`, 28) + `"}`
	question, answer := `{"role":"user",`+text, `{"role":"assistant",`+text
	inEachSession(func(i int) {
		call("POST", "", fmt.Sprintf(`{"id":"s%d"}`, i))
		call("POST", fmt.Sprintf("/s%d/messages?brief=true", i), `{"messages":[{"role":"system",`+text+strings.Repeat(","+question+","+answer, 26)+"]}")
	})
	round := 0
	turns := func() {
		round++
		inEachSession(func(i int) {
			path, reply := fmt.Sprintf("/s%d/messages", i), answer
			if (i+round)%5 == 0 {
				reply = fmt.Sprintf(`{"messages":[{"role":"assistant","tool_calls":[{"id":"c%d","type":"function","function":{"name":"f","arguments":"{}"}}]},`+
					`{"role":"tool","tool_call_id":"c%[1]d",%s,%s]}`, round, text, answer)
			}
			call("POST", path+"?brief=true", question)
			call("GET", path+"?view=model&for=openai&limit=50", "")
			call("POST", path+"?brief=true", reply)
		})
	}
	measure := func(name string, rounds int, mostLookups, mostAllocations float64) {
		var before, after runtime.MemStats
		looked := n.store.Stats().Lookups
		runtime.ReadMemStats(&before)
		for range rounds {
			turns()
		}
		runtime.ReadMemStats(&after)
		count := float64(rounds * sessions)
		lookups, allocations := float64(n.store.Stats().Lookups-looked)/count, float64(after.Mallocs-before.Mallocs)/count
		t.Logf("%s: %.2f look-ups in Badger, %.0f allocations", name, lookups, allocations)
		if lookups > mostLookups || allocations > mostAllocations {
			t.Errorf("%s: want at most %v look-ups and %v allocations", name, mostLookups, mostAllocations)
		}
	}
	measure("outside the cache", 1, 70, 3700)
	turns()
	measure("active", 3, 0.5, 850)
	if each := n.store.ReadCache().Stats().Bytes / sessions; each > 48<<10 {
		t.Errorf("a session takes %d bytes of the cache", each)
	}
}
