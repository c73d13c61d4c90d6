package httpapi_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/session"
)

const labelErasuresURL = "/v1/spaces/default/erasures"

func TestBadLabelsAreRefused(t *testing.T) {
	t.Parallel()
	f, long := newFixture(t), strings.Repeat("x", 1024)
	for _, c := range []struct{ method, path, body, code string }{
		{"PATCH", at("s-1", "labels"), `[]`, "invalid_body"},
		{"PATCH", at("s-1", "labels"), `{"user":1}`, "invalid_body"},
		{"PATCH", at("s-1", "labels"), `{"":null}`, "invalid_body"},
		{"PATCH", at("s-1", "labels"), `{"user":"ann","user":null}`, "invalid_body"},
		{"PATCH", at("s-1", "labels"), `{"user":"` + long + `"}`, "too_large"},
		{"PATCH", at("nobody", "labels"), `{"user":"ann"}`, "session_not_found"},
		{"POST", at("s-1", "labels"), `{"user":null}`, "invalid_body"},
		{"POST", at("s-1", "labels"), `{"user":"` + long + `"}`, "too_large"},
		{"POST", at("nobody", "labels"), `{"user":"ann"}`, "session_not_found"},
		{"POST", labelErasuresURL, `{}`, "invalid_body"},
		{"POST", labelErasuresURL, `{"label":"user"}`, "invalid_body"},
		{"POST", labelErasuresURL, `{"label":"=ann"}`, "invalid_body"},
		{"POST", labelErasuresURL, `{"label":"user=` + long + `"}`, "too_large"},
		{"DELETE", at("causeway~erasures", ""), "", "invalid_body"},
	} {
		if w := f.do(request(c.method, c.path, c.body)); !strings.Contains(w.Body.String(), `"`+c.code+`"`) {
			t.Errorf("%s %s %.40s = %d %s, want %s", c.method, c.path, c.body, w.Code, w.Body, c.code)
		}
	}
}

func TestErasureByLabelIsAuditedWithoutTheLabel(t *testing.T) {
	t.Parallel()
	f, k := newFixture(t), newTokens()
	f.must(t, "PATCH", at("ended", "labels"), `{"user":"zoe"}`)
	log, lines := auditLog(t)
	defer log.Flush()
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Tokens: k, Entry: access.Holders, Audit: log}).HTTP.Handler
	type answer struct {
		ID       string
		Sessions int
	}
	erase := func() answer {
		return decode[answer](t, f.must(t, "POST", labelErasuresURL, `{"label":"user=zoe"}`,
			"Authorization", "Bearer "+k.of("erase:default"), "Idempotency-Key", "k"))
	}
	first := erase()
	if got := lines(); len(got) != 1 || got[0].Effect != "erase-label" || got[0].Erasure != first.ID || strings.Contains(fmt.Sprint(got), "zoe") {
		t.Errorf("the log has %+v for %+v", got, first)
	}
	if again := erase(); again != first || first.Sessions != 1 {
		t.Errorf("the answer is %+v, and that to its retry %+v", first, again)
	}
}

func TestOnlyANameErasesEarlierSessions(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]int{"s-1": 410, "n~~s-1~~1": 200} {
		for _, call := range [][3]string{
			{"DELETE", at(name, ""), ""},
			{"POST", "/v1/spaces/default/batch", `{"writes":[{"session":"` + name + `","type":"erase"}]}`},
		} {
			f := newFixture(t)
			f.must(t, "POST", sessionsURL, `{"id":"n~~s-1~~1"}`)
			f.must(t, call[0], call[1], call[2])
			if w := f.do(request("GET", at("n~~s-1~~0", ""), "")); w.Code != want {
				t.Errorf("after %v the first session answers %d, want %d", call, w.Code, want)
			}
		}
	}
}

// A page gives its labels at each load. Its token may not change labels, and is refused only if one of them is new.
func TestAddLabels(t *testing.T) {
	t.Parallel()
	f, k := newFixture(t), newTokens()
	f.must(t, "POST", "/v1/spaces/default/sessions", `{"id":"visit"}`)
	url := at("visit", "labels")
	f.must(t, "POST", url, `{"guest":"yes"}`)
	signedIn := decode[session.Document](t, f.must(t, "PATCH", url, `{"user":"ann","guest":null}`))
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Tokens: k, Entry: access.Holders}).HTTP.Handler
	page, backend := "Bearer "+k.of("write:default/visit"), "Bearer "+k.of("write:default")

	got := decode[session.Document](t, f.must(t, "POST", url, `{"guest":"yes","user":"bob"}`, "Authorization", page, "Idempotency-Key", "1"))
	if got.Version != signedIn.Version || !maps.Equal(got.Labels, signedIn.Labels) {
		t.Errorf("without a new label the session has %v at %s, want %v at %s", got.Labels, got.Version, signedIn.Labels, signedIn.Version)
	}
	const withNew = `{"guest":"yes","shop":"1"}`
	for _, token := range []string{page, "Bearer " + k.of("write:default/other")} {
		if w := f.do(request("POST", url, withNew, "Authorization", token)); !strings.Contains(w.Body.String(), `"scope_missing"`) {
			t.Errorf("a new label gives %d %s, want scope_missing", w.Code, w.Body)
		}
	}
	for range 2 {
		got = decode[session.Document](t, f.must(t, "POST", url, withNew, "Authorization", backend, "Idempotency-Key", "2"))
		if want := map[string]string{"user": "ann", "shop": "1"}; !maps.Equal(got.Labels, want) {
			t.Errorf("the backend leaves the labels %v, want %v", got.Labels, want)
		}
	}
	if w := f.do(request("POST", url, withNew, "Authorization", backend, "If-Match", `"`+signedIn.Version+`"`)); w.Code != 412 {
		t.Errorf("an old version gives %d %s, want 412", w.Code, w.Body)
	}
}
