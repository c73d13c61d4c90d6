package releases

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// Unpack returns a temporary copy of a cluster that the release wrote: "dev", "founded", "federated", "answered",
// "remembered", "askers", "decided" or "concurrent". The copy has one data directory for each node.
func (r Release) Unpack(t testing.TB, cluster string) string {
	t.Helper()
	archive, err := gzip.NewReader(bytes.NewReader(readFile(t, r.path(t, cluster+".tar.gz"))))
	must(t, err)
	return untar(t, archive)
}

// object is a JSON object.
type object = map[string]any

// shown returns a part of what the release's API answered about its stored data.
func (r Release) shown(t *testing.T, part string) object {
	t.Helper()
	shown, _ := value(t, readFile(t, r.path(t, "shown.json"))).(object)[part].(object)
	if len(shown) == 0 {
		t.Fatalf("shown.json of %s has no %s", r.Version, part)
	}
	return shown
}

// CheckSessions compares the sessions at a node of the cluster "dev" with what the release showed. An edge learns from
// the core which messages the core has, so the durability of messages is compared only if atCore is true.
func (r Release) CheckSessions(t *testing.T, node string, atCore bool) {
	t.Helper()
	checkSessions(t, r.shown(t, "sessions"), node, atCore)
}

func checkSessions(t *testing.T, shown object, node string, atCore bool) {
	t.Helper()
	for id, was := range shown {
		if !atCore {
			dropDurability(was.(object))
		}
		for _, fault := range lost(id, was, view(t, node, id)) {
			t.Error(fault)
		}
	}
}

// dropDurability removes the durability of each message from a result of [view].
func dropDurability(session object) {
	for _, list := range []string{"messages", "model"} {
		messages, _ := session[list].([]any) // null for an empty session
		for _, message := range messages {
			delete(message.(object), "durability")
		}
	}
}

// view gives what clients see of a session, as shown.json has it.
func view(t *testing.T, node, id string) map[string]any {
	t.Helper()
	get := func(path string) map[string]any {
		var text json.RawMessage
		e2etest.Call(t, http.MethodGet, node+e2etest.Sessions+"/"+id+path, nil, http.StatusOK, &text)
		return value(t, text).(map[string]any)
	}
	doc := get("")
	doc["model"] = get("/messages?view=model")["messages"]
	var all []any
	for after := ""; ; {
		page := get("/messages?limit=200&after=" + url.QueryEscape(after))
		all = append(all, page["messages"].([]any)...)
		next, more := page["next"].(string)
		if !more {
			break
		}
		after = next
	}
	text := map[string]any{}
	if names, ok := doc["texts"].([]any); ok {
		for _, name := range names {
			text[name.(string)] = get("/texts/" + name.(string))["text"]
		}
	}
	doc["messages"], doc["text"] = all, text
	return doc
}

// value reads JSON without rounding its numbers.
func value(t *testing.T, text []byte) (v any) {
	t.Helper()
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	if err := dec.Decode(&v); err != nil {
		t.Fatal(err)
	}
	return v
}

// lost names what was shown and is gone or different. New members are welcome.
func lost(at string, was, is any) (faults []string) {
	switch was := was.(type) {
	case map[string]any:
		if is, ok := is.(map[string]any); ok {
			for name, v := range was {
				if next, ok := is[name]; ok {
					faults = append(faults, lost(at+"/"+name, v, next)...)
				} else {
					faults = append(faults, at+"/"+name+" is gone")
				}
			}
			return faults
		}
	case []any:
		if is, ok := is.([]any); ok && len(is) == len(was) {
			for i, v := range was {
				faults = append(faults, lost(fmt.Sprintf("%s/%d", at, i), v, is[i])...)
			}
			return faults
		}
	}
	if !reflect.DeepEqual(was, is) {
		faults = append(faults, fmt.Sprintf("%s: %v became %v", at, was, is))
	}
	return faults
}
