package httpapi_test

import (
	"strings"
	"testing"
)

// TestPageRemovesNothing: no call of a page's token removes the system message or the history, changes the node's own
// state, or tells which sessions exist.
func TestPageRemovesNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	open := f.h
	f.must(t, "POST", sessionsURL, `{"id":"ann"}`)
	f.must(t, "POST", sessionsURL, `{"id":"rollout:prompt"}`)
	f.must(t, "POST", sessionsURL, `{"id":"feed crm"}`)
	f.must(t, "POST", at("ann", "messages"), `{"messages":[`+hello+`,{"id":"rule","role":"system","content":"No refunds."}]}`)
	const changes, batch = "/v1/spaces/default/changes?limit=1000", "/v1/spaces/default/batch"
	before := f.must(t, "GET", changes, "").Body.String()
	k := newTokens()
	f.closeTo(k)
	page, wide, single := k.of("write:default/ann", customer), k.of("write:default", customer), k.of("write:default/ann")
	redact := func(name string) string {
		return `{"writes":[{"session":"ann","type":"redact","message":"x"},{"session":"` + name + `","type":"redact","message":"x"}]}`
	}
	for _, c := range []struct{ token, method, path, body, code string }{
		{page, "POST", at("ann", "expiry"), `{"in":"1s"}`, "scope_missing"},
		{page, "POST", batch, `{"writes":[{"session":"ann","type":"expiry","body":{"in":"1s"}}]}`, "scope_missing"},
		{single, "PATCH", at("ann", "labels"), `{"user":null}`, "scope_missing"},
		{k.of("write:default"), "POST", labelErasuresURL, `{"label":"user=ann"}`, "scope_missing"},
		{k.of("erase:default/*"), "POST", labelErasuresURL, `{"label":"user=ann"}`, "scope_missing"},
		{k.of("erase:default", customer), "POST", labelErasuresURL, `{"label":"kind=feed"}`, "role_not_allowed"},
		{page, "POST", sessionsURL, `{"id":"n~~ann~~7"}`, "scope_missing"},
		{page, "POST", at("n~~ann~~7", "import"), `{"session":{}}`, "scope_missing"},
		{page, "POST", at("ann", "messages"), `{"role":"user","content":"Anew.","parent":""}`, "scope_missing"},
		{single, "DELETE", at("ann", "messages/rule"), "", "scope_missing"},
		{single, "POST", at("ann", "import"), `{"changes":[{"redact":"rule"}]}`, "scope_missing"},
		{page, "POST", at("ann", "import"), `{"session":{"actor":"ann","subject":"boss"}}`, "actor_not_allowed"},
		{page, "POST", batch, redact("s-1"), "scope_missing"},
		{page, "POST", batch, redact("nobody"), "scope_missing"},
		{wide, "POST", at("rollout:prompt", "messages"), hello, "scope_missing"},
		{wide, "PATCH", "/v1/spaces/default/rollouts/prompt", `{"back":"no"}`, "role_not_allowed"},
		{wide, "POST", "/v1/spaces/default/rollouts/prompt/health", `{"version":"v","ok":false}`, "role_not_allowed"},
		{wide, "PATCH", at("feed%20crm", "context"), `{"since":""}`, "role_not_allowed"},
	} {
		w := f.do(request(c.method, c.path, c.body, "Authorization", "Bearer "+c.token))
		if w.Code != 403 || !strings.Contains(w.Body.String(), `"`+c.code+`"`) {
			t.Errorf("%s %s %s = %d %s, want 403 %s", c.method, c.path, c.body, w.Code, w.Body, c.code)
		}
	}
	f.h = open
	if after := f.must(t, "GET", changes, "").Body.String(); after != before {
		t.Errorf("refused writes left %s, want %s", after, before)
	}
}

// TestRetryWithAParent: the first try of a message is no branch that its retry would replace.
func TestRetryWithAParent(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.must(t, "POST", sessionsURL, `{"id":"ann"}`)
	k := newTokens()
	f.closeTo(k)
	ask := func() string {
		w := f.must(t, "POST", at("ann", "messages"), `{"role":"user","content":"Hello?","parent":""}`,
			"Authorization", "Bearer "+k.of("write:default/ann", customer), "Idempotency-Key", "first")
		return w.Header().Get("Causeway-Replayed")
	}
	ask()
	f.must(t, "POST", at("ann", "messages"), `{"role":"assistant","content":"Hello."}`, "Authorization", "Bearer "+k.of("write:default"))
	if replayed := ask(); replayed != "true" {
		t.Errorf("Causeway-Replayed of the retry = %q, want true", replayed)
	}
}
