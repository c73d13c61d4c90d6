package e2e

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

const spacePath = "/v1/spaces/default"

// changesAt returns the text of all changes below a path, read one at a time so that no page has both a value and its end.
func changesAt(t *testing.T, path, query string) string {
	t.Helper()
	var all strings.Builder
	for since := ""; ; {
		var page struct {
			Changes []json.RawMessage
			Next    string
		}
		e2etest.Call(t, "GET", path+"/changes?limit=1&since="+url.QueryEscape(since)+query, nil, 200, &page)
		if len(page.Changes) == 0 {
			return all.String()
		}
		for _, c := range page.Changes {
			all.Write(c)
		}
		since = page.Next
	}
}

// wantWords checks that a text has the words in shown, and none of those in gone.
func wantWords(t *testing.T, what, text, shown, gone string) {
	t.Helper()
	for word := range strings.FieldsSeq(shown) {
		if !strings.Contains(text, word) {
			t.Errorf("%s lacks %q: %s", what, word, text)
		}
	}
	for word := range strings.FieldsSeq(gone) {
		if strings.Contains(text, word) {
			t.Errorf("%s has %q: %s", what, word, text)
		}
	}
}

// registerFeed does what a feed does at its first start.
func registerFeed(t *testing.T, node, name string) {
	t.Helper()
	var page struct{ Held string }
	e2etest.Call(t, "GET", node+spacePath+"/changes?limit=1&held=true", nil, 200, &page)
	body := object{"id": "feed " + name, "labels": object{"kind": "feed"}, "context": object{"began": page.Held}}
	e2etest.Call(t, "POST", node+e2etest.Sessions, body, 201, nil)
}

// TestExpiredContentIsOnlyForEarlierFeeds uses a core node, whose sweep writes an expiry only a minute late.
func TestExpiredContentIsOnlyForEarlierFeeds(t *testing.T) {
	e2etest.Virtual(t, testExpiredContentIsOnlyForEarlierFeeds)
}

func testExpiredContentIsOnlyForEarlierFeeds(t *testing.T) {
	node := e2etest.NewCluster(t, 0).CoreURL
	sessions := node + e2etest.Sessions
	registerFeed(t, node, "first")
	e2etest.Call(t, "POST", sessions, object{"id": "lasting"}, 201, nil)
	e2etest.Say(t, node, "lasting", "user", "kettle")
	e2etest.Call(t, "POST", sessions, object{"id": "brief", "context": object{"a": "fridge"}}, 201, nil)
	e2etest.Say(t, node, "brief", "user", "toaster")
	registerFeed(t, node, "second")
	var doc struct {
		ExpiresAt time.Time `json:"expires_at"`
	}
	e2etest.Call(t, "POST", sessions+"/brief/expiry", object{"in": "1s"}, 200, &doc)
	e2etest.Await(t, "the session's time to be over", func() bool { return time.Since(doc.ExpiresAt) > time.Second })

	for _, rest := range []string{"", "/messages", "/messages?view=model", "/changes", "/copy", "/files", "/texts/x"} {
		e2etest.Call(t, "GET", sessions+"/brief"+rest, nil, 410, nil)
	}
	var answer json.RawMessage
	e2etest.Call(t, "GET", sessions, nil, 200, &answer)
	wantWords(t, "the list", string(answer), "lasting", "fridge")
	e2etest.Call(t, "POST", node+spacePath+"/search", object{"query": "toaster"}, 200, &answer)
	wantWords(t, "the search", string(answer), "", "brief")
	registerFeed(t, node, "late")
	check := func(when, ofSecond string) {
		t.Helper()
		wantWords(t, "a new reader "+when, changesAt(t, node+spacePath, ""), "kettle", "toaster fridge")
		wantWords(t, "the first feed "+when, changesAt(t, node+spacePath, "&feed=first"), "kettle toaster fridge", "")
		wantWords(t, "the second feed "+when, changesAt(t, node+spacePath, "&feed=second"), ofSecond, "")
	}
	check("before the expiry is written", "toaster fridge")
	wantWords(t, "a new feed", changesAt(t, node+spacePath, "&feed=late"), "kettle", "toaster fridge")

	e2etest.Call(t, "POST", sessions+"/brief/messages", object{"role": "user", "content": "too late"}, 410, nil)
	check("after the expiry is written", "toaster fridge")
	wantWords(t, "a new feed", changesAt(t, node+spacePath, "&feed=late"), `kettle "expire"`, "toaster fridge")

	registerFeed(t, node, "last")
	e2etest.Call(t, "POST", sessions, object{"id": "brief"}, 201, nil)
	check("after the name is opened again", "toaster")
	wantWords(t, "a new feed", changesAt(t, node+spacePath, "&feed=last"), "kettle", "toaster fridge")
	e2etest.Call(t, "GET", node+spacePath+"/changes?feed=unknown", nil, 404, nil)

	e2etest.Call(t, "POST", sessions+"/brief/clear", nil, 200, nil)
	e2etest.Say(t, node, "brief", "user", "mixer")
	e2etest.Call(t, "DELETE", sessions+"/brief", nil, 200, nil)
	wantWords(t, "the first feed after an erasure", changesAt(t, node+spacePath, "&feed=first"), "kettle", "toaster fridge mixer")
}

func TestReplacedValuesAreOnlyForEarlierFeeds(t *testing.T) {
	e2etest.Virtual(t, testReplacedValuesAreOnlyForEarlierFeeds)
}

func testReplacedValuesAreOnlyForEarlierFeeds(t *testing.T) {
	node := e2etest.NewCluster(t, 0).CoreURL
	s := node + e2etest.Sessions + "/s"
	registerFeed(t, node, "first")
	e2etest.Call(t, "POST", node+e2etest.Sessions, object{"id": "s", "context": object{"a": "opened", "b": "stays"}}, 201, nil)
	for _, patch := range []object{
		{"a": "overwritten", "c": object{"d": "deleted"}, "langgraph": object{"slot": "checkpoint-1"}},
		{"a": "current", "c": nil, "langgraph": object{"slot": "checkpoint-2"}},
	} {
		e2etest.Call(t, "PATCH", s+"/context", patch, 200, nil)
	}
	for _, op := range [][2]string{{"insert", "member"}, {"insert", "leaver"}, {"remove", "leaver"}} {
		e2etest.Call(t, "POST", s+"/context/ops", object{"ops": []object{{"op": op[0], "path": "/set", "value": op[1]}}}, 200, nil)
	}
	for role, contents := range map[string][]string{"memory": {"allergy", "tombstone"}, "user": {"draft", "final"}} {
		id := e2etest.Say(t, node, "s", role, "first").ID
		for _, content := range contents {
			e2etest.Call(t, "PATCH", s+"/messages/"+url.PathEscape(id), object{"content": content}, 200, nil)
		}
	}
	registerFeed(t, node, "late")

	const shown, gone = `stays current "d":null checkpoint-1 member "remove" tombstone draft final`, "opened overwritten deleted leaver allergy"
	wantWords(t, "the space's changes", changesAt(t, node+spacePath, ""), shown, gone)
	wantWords(t, "the session's changes", changesAt(t, s, ""), shown, gone)
	wantWords(t, "a new feed", changesAt(t, node+spacePath, "&feed=late"), shown, gone)
	wantWords(t, "the first feed", changesAt(t, node+spacePath, "&feed=first"), shown+" "+gone, "")

	var page struct{ Held string }
	e2etest.Call(t, "GET", node+spacePath+"/changes?limit=1&held=true", nil, 200, &page)
	e2etest.Call(t, "PATCH", node+e2etest.Sessions+"/feed%20first/context", object{"since": page.Held}, 200, nil)
	wantWords(t, "the first feed before its position", changesAt(t, node+spacePath, "&feed=first"), shown, gone)
}
