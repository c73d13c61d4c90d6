package httpapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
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
