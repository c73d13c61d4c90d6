package node_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
)

// What follows in a call goes to the session that the call has opened, also if one of that name was erased before.
func TestOpensAgainTogether(t *testing.T) {
	t.Parallel()
	api := httpapi.NewServer(open(t, "edge-1"), httpapi.Options{}).HTTP.Handler
	call := func(method, path, body string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		api.ServeHTTP(w, httptest.NewRequest(method, "http://127.0.0.1"+path, strings.NewReader(body)))
		return w
	}
	const sessions = "/v1/spaces/default/sessions"
	if opened, erased := call("POST", sessions, `{"id":"s"}`), call("DELETE", sessions+"/s", ""); opened.Code >= 300 || erased.Code >= 300 {
		t.Fatalf("open: %s, erase: %s", opened.Body, erased.Body)
	}
	got := call("POST", "/v1/spaces/default/batch", `{"writes": [{"session": "s", "type": "open"},
		{"session": "s", "type": "patch", "body": {"a": 1}}, {"session": "s", "type": "expiry", "body": {"never": true}}]}`)
	if got.Code != 200 {
		t.Errorf("%d %s", got.Code, got.Body)
	}
	if doc := call("GET", sessions+"/s", "").Body.String(); !strings.Contains(doc, `"context":{"a":1}`) {
		t.Errorf("%s", doc)
	}
}

// A batch that removes content refuses the parameters and fields that it does not know.
func TestDestructiveBatchRefusesTheUnknown(t *testing.T) {
	t.Parallel()
	api := httpapi.NewServer(open(t, "edge-1"), httpapi.Options{}).HTTP.Handler
	call := func(want int, method, path, body string) string {
		t.Helper()
		w := httptest.NewRecorder()
		api.ServeHTTP(w, httptest.NewRequest(method, "http://127.0.0.1/v1/spaces/default"+path, strings.NewReader(body)))
		if w.Code != want {
			t.Errorf("%s %s: %d %s, want %d", path, body, w.Code, w.Body, want)
		}
		return w.Body.String()
	}
	call(200, "POST", "/batch?trace=1", `{"writes": [{"session": "s", "type": "open"},
		{"session": "s", "type": "append", "body": {"id": "m", "role": "user", "content": "stays"}}]}`)
	for _, write := range []string{`"type": "erase"`, `"type": "clear"`, `"type": "redact", "message": "m"`} {
		call(400, "POST", "/batch?dry_run=true", `{"writes": [{"session": "s", `+write+`}]}`)
		call(422, "POST", "/batch", `{"writes": [{"session": "s", `+write+`, "body": {"dry_run": true}}]}`)
	}
	if got := call(200, "GET", "/sessions/s/messages", ""); !strings.Contains(got, "stays") {
		t.Error(got)
	}
}
