package node_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
)

// Each request is sent again after its secret was removed, once as it was and once with a wrong guess. Both must get the
// same answer, and that must not have the secret. In a batch, the writes beside the removed one must not tell either.
func TestRetryOfRemovedContentTellsNothing(t *testing.T) {
	t.Parallel()
	type request struct{ method, path, body string }
	var (
		redact  = request{"DELETE", "/sessions/s/messages/m", ""}
		compact = request{"POST", "/sessions/s/compact", `{"replaces":["m"],"messages":[]}`}
		wipe    = request{"POST", "/sessions/s/clear", ""}
		erase   = request{"DELETE", "/sessions/s", ""}
		message = `{"id":"m","role":"user","content":"PIN"}`
	)
	for name, test := range map[string]struct {
		write    request
		removals []request
	}{
		"message": {request{"POST", "/sessions/s/messages", message}, []request{redact, compact, wipe, erase}},
		"context": {request{"PATCH", "/sessions/s/context", `{"pin":"PIN"}`}, []request{wipe, erase}},
		"summary": {request{"POST", "/sessions/s/compact", `{"replaces":["first"],"messages":[` + message + `]}`}, []request{redact, compact, wipe}},
		"batch": {request{"POST", "/batch", `{"writes":[{"session":"other","type":"patch","body":{"a":1}},
			{"session":"s","type":"append","body":` + message + `}]}`}, []request{redact, compact, wipe, erase}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api := httpapi.NewServer(open(t, "edge-1"), httpapi.Options{}).HTTP.Handler
			for i, removal := range test.removals {
				space := "/v1/spaces/shop-" + string(rune('a'+i))
				send := func(r request, key, pin string) *httptest.ResponseRecorder {
					w := httptest.NewRecorder()
					sent := httptest.NewRequest(r.method, "http://127.0.0.1"+space+r.path, strings.NewReader(strings.ReplaceAll(r.body, "PIN", pin)))
					if key != "" {
						sent.Header.Set("Idempotency-Key", key)
					}
					api.ServeHTTP(w, sent)
					return w
				}
				must := func(r request, key string) {
					if w := send(r, key, "secret-4711"); w.Code >= 300 {
						t.Fatalf("%v: %s", r, w.Body)
					}
				}
				must(request{"POST", "/sessions", `{"id":"s"}`}, "")
				must(request{"POST", "/sessions", `{"id":"other"}`}, "")
				must(request{"POST", "/sessions/s/messages", `{"id":"first","role":"user","content":"hello"}`}, "")
				must(test.write, "key")
				if w := send(test.write, "key", "secret-9035"); w.Code != 422 {
					t.Errorf("before %v, another request gets %d", removal, w.Code)
				}
				must(removal, "")
				wrong, right := send(test.write, "key", "secret-9035"), send(test.write, "key", "secret-4711")
				if wrong.Code != right.Code || wrong.Body.String() != right.Body.String() {
					t.Errorf("after %v, a wrong guess gets %d %s, and the right one %d %s", removal, wrong.Code, wrong.Body, right.Code, right.Body)
				}
				shown := right.Body.String() + send(request{"GET", "/sessions/s/messages", ""}, "", "").Body.String() +
					send(request{"GET", "/sessions/s", ""}, "", "").Body.String()
				if strings.Contains(shown, "secret-") {
					t.Errorf("after %v, the node shows %s", removal, shown)
				}
			}
		})
	}
}
