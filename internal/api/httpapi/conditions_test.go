package httpapi_test

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// Proxies that compress make entity tags weak, and clients may send several.
func TestEntityTags(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	tag := f.must(t, "GET", at("s-1", ""), "").Header().Get("Etag")
	text := f.must(t, "GET", at("s-1", "texts/notes"), "").Header().Get("Etag")
	for _, form := range []string{"*", "%s", "W/%s", `"AA", W/%s`, `%s,"AA"`} {
		list := strings.ReplaceAll(form, "%s", tag)
		if w := f.do(request("GET", at("s-1", ""), "", "If-None-Match", list)); w.Code != 304 || w.Body.Len() > 0 {
			t.Errorf("read if none matches %s = %d %s, want 304", list, w.Code, w.Body)
		}
		w := f.must(t, "POST", at("s-1", "messages"), hello, "If-Match", list)
		if old := f.do(request("POST", at("s-1", "messages"), hello, "If-Match", tag)); old.Code != 412 {
			t.Errorf("write to a former version = %d, want 412", old.Code)
		}
		now := w.Header().Get("Causeway-Version")
		if w := f.do(request("POST", at("s-1", "messages"), hello, "If-None-Match", `W/"`+now+`"`)); w.Code != 412 {
			t.Errorf("write if none matches the present version = %d, want 412", w.Code)
		}
		tag = `"` + now + `"`
	}
	if w := f.do(request("GET", at("s-1", "texts/notes"), "", "If-None-Match", text)); w.Code != 200 {
		t.Errorf("read of a text at a former version = %d, want 200", w.Code)
	}
	text = f.must(t, "GET", at("s-1", "texts/notes"), "").Header().Get("Etag")
	if w := f.do(request("GET", at("s-1", "texts/notes"), "", "If-None-Match", "W/"+text)); w.Code != 304 {
		t.Errorf("read of a text that is known = %d, want 304", w.Code)
	}
	f.must(t, "POST", sessionsURL, `{"id":"new"}`, "If-None-Match", "*")
}

// An idempotency key with the quotes of a structured field is the one without, whichever
// came first and whatever was stored.
func TestQuotedKeys(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for _, c := range []struct{ first, again string }{
		{`"a-1"`, `a-1`}, {`a-2`, `"a-2"`}, {`"a-3"`, `"a-3"`}, {`"say \"a\" \\"`, `say "a" \`},
	} {
		one := f.must(t, "POST", at("s-1", "messages"), hello, "Idempotency-Key", c.first)
		two := f.must(t, "POST", at("s-1", "messages"), hello, "Idempotency-Key", c.again)
		if one.Body.String() != two.Body.String() || two.Header().Get("Causeway-Replayed") != "true" {
			t.Errorf("message under %s, then %s: %s and %s", c.first, c.again, one.Body, two.Body)
		}
		other := request("POST", at("s-1", "messages"), `{"role":"user","content":"other"}`, "Idempotency-Key", c.again)
		if w := f.do(other); w.Code != 422 {
			t.Errorf("another message under %s = %d, want 422", c.again, w.Code)
		}
		opened := f.must(t, "POST", sessionsURL, "", "Idempotency-Key", c.first)
		again := f.must(t, "POST", sessionsURL, "", "Idempotency-Key", c.again)
		if a, b := decode[session.Document](t, opened), decode[session.Document](t, again); a.ID != b.ID {
			t.Errorf("session under %s is %s, under %s it is %s", c.first, a.ID, c.again, b.ID)
		}
	}
	a := f.must(t, "POST", at("s-1", "messages"), hello, "Idempotency-Key", `"b`)
	b := f.must(t, "POST", at("s-1", "messages"), hello, "Idempotency-Key", "b")
	if a.Body.String() == b.Body.String() {
		t.Error(`"b without its second quote is taken for b`)
	}
}

// What the API takes fits its description.
func TestDescribedMessage(t *testing.T) {
	t.Parallel()
	var doc struct {
		Paths map[string]map[string]struct {
			Parameters []struct {
				Name   string
				Schema struct{ Pattern string }
			}
		}
		Components struct {
			Schemas map[string]struct{ Required []string }
		}
	}
	if err := json.Unmarshal(newFixture(t).must(t, http.MethodGet, "/openapi.json", "").Body.Bytes(), &doc); err != nil {
		t.Fatal(err)
	}
	if got := doc.Components.Schemas["NewMessage"].Required; len(got) != 1 || got[0] != "role" {
		t.Errorf("a new message requires %v, want role", got)
	}
	for _, p := range doc.Paths["/v1/spaces/{space}/sessions/{session}/tools/{call}/claim"]["post"].Parameters {
		if p.Name == "call" && !regexp.MustCompile(p.Schema.Pattern).MatchString("-") { // a call that is named in the body
			t.Errorf("{call} must match %s", p.Schema.Pattern)
		}
	}
}
