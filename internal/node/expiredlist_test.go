package node_test

import (
	"fmt"
	"io"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// listSite is a node with the session s, whose messages are a Redis list.
type listSite struct {
	*node.Node
	t *testing.T
}

func newListSite(t *testing.T, name string) listSite { return listSite{open(t, name), t} }

func (s listSite) call(method, path, body string, status int) string {
	s.t.Helper()
	var sent io.Reader
	if body != "" {
		sent = strings.NewReader(body)
	}
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, "http://127.0.0.1/v1/spaces/default"+path, sent)
	r.Header.Set("Content-Type", "application/json")
	httpapi.Handler(s.Node, nil).ServeHTTP(w, r)
	if w.Code != status {
		s.t.Errorf("%s %s: got %d %s, want %d", method, path, w.Code, w.Body, status)
	}
	return w.Body.String()
}

func (s listSite) say(id, role, text string) {
	s.t.Helper()
	s.call("POST", "/sessions/s/messages", fmt.Sprintf(`{"id":%q,"role":%q,"content":%q}`, id, role, text), 201)
}

// expireIn stores the deadline of the list as the Redis endpoint does.
func (s listSite) expireIn(d time.Duration) {
	s.t.Helper()
	patch := fmt.Appendf(nil, `{"redis":{"messages":{"until":"%d"}}}`, time.Now().Add(d).UnixMilli())
	write(s.t, s.Node, "s", session.PatchContext{Patch: patch})
}

// wantShown checks that each reader of the whole conversation has some words, and lacks others.
func (s listSite) wantShown(when, shown, hidden string) {
	s.t.Helper()
	texts := map[string]string{"search": s.call("POST", "/search", `{"query":"word","around":5}`, 200)}
	for _, path := range []string{
		"/sessions/s/messages", "/sessions/s/messages?view=tree", "/sessions/s/messages?view=model",
		"/sessions/s/messages?view=model&for=openai&limit=50", "/sessions/s/messages?view=model&for=anthropic",
		"/sessions/s/copy", "/sessions/s/changes", "/changes",
	} {
		texts[path] = s.call("GET", path, "", 200)
	}
	for path, text := range texts {
		for word := range strings.FieldsSeq(shown) {
			if !strings.Contains(text, word) {
				s.t.Errorf("%s, %s lacks %s: %s", when, path, word, text)
			}
		}
		for word := range strings.FieldsSeq(hidden) {
			if strings.Contains(text, word) {
				s.t.Errorf("%s, %s has %s: %s", when, path, word, text)
			}
		}
	}
}

func TestNoReaderGetsAnExpiredList(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		here := newListSite(t, "edge-1")
		write(t, here.Node, "s", session.OpenSession{})
		here.say("rules", "system", "word fridge")
		here.say("pinned", "user", "word toaster")
		here.call("PATCH", "/sessions/s/messages/pinned", `{"pinned":true}`, 200)
		here.call("POST", "/sessions/s/messages", `{"role":"assistant","tool_calls":[
			{"id":"c1","type":"function","function":{"name":"f","arguments":"{\"a\":\"blender\"}"}}]}`, 201)
		claim := session.Command{Space: "default", Session: "s", Do: session.ClaimTool{Call: "c1", By: "till", Fallback: true}}
		claimed, err := here.Write(t.Context(), claim, service.Local)
		if err != nil {
			t.Fatal(err)
		}
		write(t, here.Node, "s", session.CompleteTool{Claim: claimed.Last, Result: []byte(`"word freezer"`)})
		here.call("POST", "/sessions/s/messages", `{"role":"tool","tool_call_id":"c1","content":"word grill"}`, 201)
		here.say("edited", "assistant", "word oven")
		here.call("PATCH", "/sessions/s/messages/edited", `{"content":"word mixer"}`, 200)
		for i := range 20 { // enough for a scan of the log
			here.say(fmt.Sprint("m", i), "user", "stove")
		}
		here.expireIn(time.Hour)
		time.Sleep(10 * time.Minute) // the session gets a search record
		for range 3 {                // and a place in the read cache
			here.wantShown("before the deadline", "fridge toaster grill mixer stove", "")
		}

		time.Sleep(time.Hour)
		const expired = "fridge toaster blender freezer grill oven mixer stove"
		here.wantShown("after the deadline", "", expired)
		here.say("later", "user", "word kettle")
		here.wantShown("after a later message", "kettle", expired)
		if got := here.call("GET", "/sessions/s/messages/edited", "", 200); strings.Contains(got, "mixer") {
			t.Errorf("the message is %s", got)
		}
		if tool, err := here.Tool(t.Context(), "default", "s", session.ClaimTool{Call: "c1"}); strings.Contains(string(tool.Result), "freezer") {
			t.Errorf("the call has the result %s, and the error %v", tool.Result, err)
		}
		best := here.call("POST", "/search", `{"query":"fridge toaster word","match":"any","order":"relevance","limit":1}`, 200)
		if !strings.Contains(best, "kettle") {
			t.Errorf("an expired message takes the place of the best hit: %s", best)
		}
		here.call("PATCH", "/sessions/s/messages/edited", `{"pinned":true}`, 409)
		here.call("PATCH", "/sessions/s/messages/later", `{"pinned":true}`, 200)

		there := newListSite(t, "edge-2")
		copied, err := here.Copy(t.Context(), "default", "s", "", 100)
		if err != nil {
			t.Fatal(err)
		}
		for _, part := range enginetest.ImportsOf(t, copied, 100) {
			write(t, there.Node, "s", part)
		}
		there.wantShown("after an import", "kettle", expired)
	})
}

func TestExpiredListLosesNothingOfACutOffSite(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		here, talking, extending := newListSite(t, "edge-1"), newListSite(t, "edge-2"), newListSite(t, "edge-3")
		write(t, here.Node, "s", session.OpenSession{})
		here.say("first", "user", "word fridge")
		copyTo(t, here.Node, talking.Node)
		here.call("PATCH", "/sessions/s/messages/first", `{"content":"word fridge toaster"}`, 200)
		talking.call("PATCH", "/sessions/s/messages/first", `{"content":"word fridge mixer"}`, 200)
		here.expireIn(time.Minute)
		copyTo(t, here.Node, extending.Node)
		time.Sleep(30 * time.Second)
		extending.expireIn(time.Hour)

		time.Sleep(time.Minute)
		talking.say("second", "user", "word kettle")
		copyTo(t, talking.Node, here.Node)
		here.wantShown("with a concurrent message", "kettle", "fridge")
		if got := here.call("GET", "/sessions/s", "", 200); strings.Contains(got, "fridge") {
			t.Errorf("the session offers an expired message: %s", got)
		}

		copyTo(t, extending.Node, here.Node)
		here.wantShown("with the extension", "kettle fridge", "")
		if got := here.call("GET", "/sessions/s", "", 200); !strings.Contains(got, "fridge") {
			t.Errorf("the session lacks the conflict of the edits: %s", got)
		}
	})
}
