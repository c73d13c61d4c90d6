package httpapi_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestToolCalls(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var got struct {
		Key, Status, Version, Durability string
		Claim                            struct{ ID, By string }
		Result                           json.RawMessage
		Degraded                         bool
	}
	ask := func(method, rest, body string, want int, headers ...string) http.Header {
		t.Helper()
		w := f.do(request(method, at("s-1", rest), body, headers...))
		if w.Code != want {
			t.Fatalf("%s %s = %d %s, want %d", method, rest, w.Code, w.Body, want)
		}
		if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil {
			t.Fatal(err)
		}
		return w.Header()
	}
	if w := f.do(request("POST", at("s-1", "tools/c%2F9/claim"), `{"by":"x"}`)); !strings.Contains(w.Body.String(), "tool_call_unknown") {
		t.Errorf("claim of a redacted call: %d %s", w.Code, w.Body)
	}
	f.must(t, "POST", at("s-1", "messages"), `{"id":"m-3","role":"assistant","tool_calls":[{"id":"c-8","function":{"name":"f"}},{"id":"c/9","function":{"name":"f"}}]}`)
	ask("GET", "tools/c%2F9", "", 200)
	if got.Status != "open" || got.Key != "m-3:1" {
		t.Errorf("before: %+v", got)
	}
	h := ask("POST", "tools/c%2F9/claim", ``, 201, "Causeway-Actor", "agent 1")
	if got.Status != "claimed" || got.Claim.By != "agent 1" || got.Version == "" || h.Get("Causeway-Version") != got.Version {
		t.Errorf("claim: %+v", got)
	}
	claim := got.Claim.ID
	ask("POST", "tools/c%2F9/claim", `{"by":"agent 1"}`, 200)
	if got.Claim.ID != claim {
		t.Errorf("again: %+v", got)
	}
	w := f.do(request("POST", at("s-1", "tools/c%2F9/claim"), `{"by":"agent 2"}`))
	if w.Code != 409 || !strings.Contains(w.Body.String(), `"by":"agent 1"`) || !strings.Contains(w.Body.String(), `"tool":{"key"`) {
		t.Errorf("second executor: %d %s", w.Code, w.Body)
	}
	ask("POST", "tools/c%2F9/complete", `{"claim":"`+claim+`","result":{"n":1.0}}`, 200)
	if got.Status != "done" || string(got.Result) != `{"n":1.0}` {
		t.Errorf("complete: %+v", got)
	}
	ask("POST", "tools/-/claim", `{"by":"x","tool":"pay","arguments":{"sum":1}}`, 201)
	f.svc.NoCore = true
	ask("POST", "tools/-/claim", `{"by":"x","tool":"send"}`, 202, "Causeway-Durability", "core")
	if !got.Degraded || got.Durability != "local" {
		t.Errorf("without a core: %+v", got)
	}
}

// A claim shows exactly the members that the OpenAPI description lists, and leaves out the optional ones that are empty.
func TestMembersOfAToolClaim(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.must(t, "POST", at("s-1", "messages"), `{"role":"assistant","tool_calls":[{"id":"c/9","function":{"name":"f"}}]}`)
	post := func(verb, body string, want []string, headers ...string) (id string) {
		t.Helper()
		w := f.do(request("POST", at("s-1", "tools/c%2F9/"+verb), body, headers...))
		claim := decode[struct{ Claim map[string]json.RawMessage }](t, w).Claim
		if got := slices.Sorted(maps.Keys(claim)); !slices.Equal(got, want) {
			t.Fatalf("%s %s: the claim has %v, want %v: %s", verb, body, got, want, w.Body)
		}
		return string(claim["id"])
	}
	all := strings.Fields("actor at by decided done_at failed id origin over result")
	first := post("claim", `{"by":"agent 1"}`, strings.Fields("at by decided id origin"))
	second := post("claim", `{"over":`+first+`}`, strings.Fields("actor at by decided id origin over"), "Causeway-Actor", "agent 2")
	post("complete", `{"claim":`+second+`,"result":"no paper","failed":true}`, all)

	type schema struct{ Properties map[string]any }
	described := decode[struct {
		Components struct{ Schemas map[string]schema }
	}](t, f.must(t, "GET", "/openapi.json", "")).Components.Schemas["ToolClaim"]
	if got := slices.Sorted(maps.Keys(described.Properties)); !slices.Equal(got, all) {
		t.Errorf("the description lists %v, want %v", got, all)
	}
}
