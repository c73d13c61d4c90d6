package httpapi_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session/approvals"
)

func TestApprovalRoutes(t *testing.T) {
	t.Parallel()
	f, k := newFixture(t), newTokens()
	f.must(t, "POST", "/v1/spaces/default/sessions", `{"id":"visit"}`)
	f.must(t, "POST", at("visit", "messages"), `{"id":"q","role":"user","content":"Help"}`)
	log, lines := auditLog(t)
	defer log.Flush()
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Tokens: k, Entry: access.Holders, Audit: log}).HTTP.Handler
	staff := k.of("write:default", func(c *token.Claims) { c.Subject, c.Say = "nurse", []string{"assistant"} })
	page, reader := k.of("write:default/visit", customer), k.of("read:default")
	const ask, change = `{"tool":"order","arguments":{"mg":4750}}`, `{"verdict":"change","arguments":{"mg":125},"reason":"child"}`
	for i, c := range []struct {
		bearer, method, path, body string
		status                     int
		has                        string
	}{
		{staff, "POST", "tools/c/decision", change, 404, "approval_not_found"},
		{page, "PUT", "tools/c/approval", ask, 403, ""},
		{staff, "PUT", "tools/c/approval", `{}`, 422, "tool"},
		{staff, "PUT", "tools/c/approval", ask, 200, `"status":"waiting"`},
		{page, "POST", "tools/c/decision", change, 403, ""},
		{reader, "POST", "tools/c/decision", change, 403, ""},
		{staff, "POST", "tools/c/decision", `{"verdict":"ran"}`, 422, "verdict"},
		{staff, "POST", "tools/c/decision", `{"verdict":"change"}`, 422, "arguments"},
		{staff, "POST", "tools/c/decision", `{"verdict":"approve","arguments":1}`, 422, "arguments"},
		{staff, "POST", "tools/c/decision", `{"verdict":"approve","by":"doctor"}`, 422, "by"},
		{staff, "POST", "tools/c/decision", change, 200, `"by":"nurse"`},
		{staff, "POST", "tools/c/decision", change, 200, `"status":"decided"`},
		{staff, "POST", "tools/c/decision", `{"verdict":"refuse"}`, 409, "already_decided"},
		{page, "POST", "tools/c/outcome", `{"state":"dropped"}`, 403, ""},
		{page, "DELETE", "messages/q", "", 403, "has an approval"},
		{page, "POST", "clear", "", 403, ""},
		{page, "POST", "import", `{"changes":[{"op":"x","tool":{"key":"q:046","by":"approve"}}]}`, 403, ""},
		{page, "GET", "approvals?open=true", "", 200, `"reason":"child"`},
		{staff, "POST", "tools/c/outcome", `{"state":"approve"}`, 422, "state"},
		{staff, "POST", "tools/c/outcome", `{"state":"ran","arguments":{"mg":125}}`, 200, `"status":"closed"`},
		{page, "GET", "approvals?open=true", "", 200, `{"approvals":[]}`},
	} {
		w := f.do(request(c.method, "/v1/spaces/default/sessions/visit/"+c.path, c.body, "Authorization", "Bearer "+c.bearer))
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.has) {
			t.Errorf("case %d, %s %s: %d %s, want %d with %s", i, c.method, c.path, w.Code, w.Body, c.status, c.has)
		}
	}
	w := f.must(t, "GET", at("visit", "approvals"), "", "Authorization", "Bearer "+reader)
	if list := decode[struct{ Approvals []approvals.Approval }](t, w).Approvals; len(list) != 1 || len(list[0].Decisions) != 1 {
		t.Errorf("the record is %s, want one approval with one decision", w.Body)
	}
	var acts []string
	for _, line := range lines() {
		if line.Kind == audit.KindAct {
			acts = append(acts, line.By+" "+line.Call+" "+line.Effect)
		}
	}
	if got := strings.Join(acts, "; "); got != "nurse decide-approval change" {
		t.Errorf("the audit log has the acts %q, want the one decision", got)
	}
}
