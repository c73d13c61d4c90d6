package httpapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

func TestWaitingHasWhatTheTokenMayRead(t *testing.T) {
	t.Parallel()
	f, k := newFixture(t), newTokens()
	for id, space := range map[string]string{"ann": "north", "bob": "north", "cy": "south"} {
		f.must(t, "POST", "/v1/spaces/"+space+"/sessions", `{"id":"`+id+`","labels":{"waiting.failed":"yes"}}`)
	}
	log, lines := auditLog(t)
	defer log.Flush()
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Tokens: k, Entry: access.Holders, Audit: log}).HTTP.Handler
	for scope, want := range map[string]string{"read:*": "3 [ann bob cy]", "read:south": "1 [cy]", "read:north/a* read:south": "2 [ann cy]", "status": "0 []"} {
		w := f.must(t, "GET", "/v1/waiting", "", "Authorization", "Bearer "+k.of(scope))
		page, ids := decode[waiting.Page](t, w), []string{}
		for _, one := range page.Waiting {
			ids = append(ids, one.ID)
		}
		if slices.Sort(ids); fmt.Sprint(page.Count, ids) != want || page.Waiting == nil || w.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("%s gets %s, want %s", scope, w.Body, want)
		}
	}
	if got := lines(); len(got) != 2 || got[0].Space == got[1].Space || got[0].Kind != audit.KindRead {
		t.Errorf("the audit log has %+v, want one read of each space", got)
	}
	text := f.must(t, "GET", "/metrics", "", "Authorization", "Bearer "+k.of("status")).Body.String()
	if want := `causeway_waiting_sessions{reason="failed"} 3`; !strings.Contains(text, want) {
		t.Errorf("the metrics lack %s", want)
	}
	if w := f.do(request("GET", "/v1/waiting?limit=0", "", "Authorization", "Bearer "+k.of("read:*"))); w.Code/100 != 4 {
		t.Errorf("limit=0: %d %s", w.Code, w.Body)
	}
}

func TestWaitingShowsLastWords(t *testing.T) {
	t.Parallel()
	f, k := newFixture(t), newTokens()
	for _, space := range []string{"north", "south"} {
		sessions := "/v1/spaces/" + space + "/sessions"
		f.must(t, "POST", sessions, `{"id":"ann","labels":{"waiting.handoff":"yes"}}`)
		f.must(t, "POST", sessions+"/ann/messages", `{"messages":[{"role":"user","content":"Hello"},{"role":"user","content":"Help in the `+space+`"},
			{"role":"assistant","content":"Wait"},{"role":"user","content":"Make a title","metadata":{"via":"openai","aside":true}}]}`)
	}
	log, lines := auditLog(t)
	defer log.Flush()
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Tokens: k, Entry: access.Holders, Audit: log}).HTTP.Handler
	for query, want := range map[string]string{"": "[]", "?preview=true": "[{ann user Help in the south }]"} {
		w := f.must(t, "GET", "/v1/waiting"+query, "", "Authorization", "Bearer "+k.of("read:south/a*"))
		if got := fmt.Sprint(decode[previewPage](t, w).Previews); got != want {
			t.Errorf("%q: the previews are %s, want %s", query, got, want)
		}
	}
	if got := lines(); len(got) != 2 || got[1].Space != "south" || got[1].Session != "ann" {
		t.Errorf("the audit log has %+v, want a read of the space and of the session", got)
	}
}

func TestRightToTheWaitingLabels(t *testing.T) {
	t.Parallel()
	f, k := newFixture(t), newTokens()
	f.closeTo(k)
	assistant := func(c *token.Claims) { c.Say = []string{"assistant"} }
	agent, page := k.of("write:default/s-1", assistant), k.of("write:default/s-1", customer)
	const set, remove = `{"waiting.handoff":"yes","waiting.approval":"yes"}`, `{"waiting.failed":null}`
	for i, c := range []struct {
		bearer, patch string
		status        int
	}{
		{agent, set, 200}, {agent, remove, 200}, {page, set, 403}, {page, remove, 403},
		{k.of("write:default/other", assistant), set, 403}, {k.of("read:default"), set, 403},
		{agent, `{"waiting.failed":"ann"}`, 403}, {agent, `{"waiting.other":"yes"}`, 403},
		{agent, `{"waiting.failed":"yes","user":null}`, 403}, {agent, `{"waiting.failed":null,"user":"bob"}`, 403},
	} {
		if w := f.do(request("PATCH", at("s-1", "labels"), c.patch, "Authorization", "Bearer "+c.bearer)); w.Code != c.status {
			t.Errorf("case %d, %s: %d %s, want %d", i, c.patch, w.Code, w.Body, c.status)
		}
	}
}
