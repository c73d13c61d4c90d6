package httpapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

type previewPage struct {
	Previews []struct{ Session, Role, Text, Omitted string }
}

func TestPreview(t *testing.T) {
	t.Parallel()
	const question = `{"id":"q","role":"user","content":"Is it here?"}`
	for name, c := range map[string]struct{ after, want string }{
		"answer": {`{"role":"assistant","content":" Yes. "}`, "[{s assistant Yes. }]"},
		"parts": {`{"role":"assistant","content":[{"type":"reasoning","text":"hm"},7,null,{"text":8},{"type":"text","text":"Yes."}]}`,
			"[{s assistant Yes. }]"},
		"tools": {`{"role":"assistant","tool_calls":[{"id":"c","name":"f"}]},{"role":"tool","tool_call_id":"c","content":"3"}`,
			"[{s user Is it here? }]"},
		"photo":    {`{"role":"user","content":[{"type":"image_url"}]}`, "[{s user  attachment}]"},
		"long":     {`{"role":"user","content":"` + strings.Repeat("ö", 201) + `"}`, "[{s user " + strings.Repeat("ö", 200) + "… }]"},
		"far back": {strings.Repeat(`,{"role":"system","content":"x"}`, 16)[1:], "[]"},
		"redacted": {`{"id":"secret","role":"user","content":"1234"}`, "[{s user  redacted}]"},
	} {
		f := &fixture{svc: &httpapitest.Service{NoCore: true}}
		f.h = httpapi.Handler(f.svc, nil)
		f.must(t, "POST", sessionsURL, `{"id":"empty"}`)
		f.must(t, "POST", sessionsURL, `{"id":"s"}`)
		f.must(t, "POST", at("s", "messages"), `{"messages":[`+question+`,`+c.after+`]}`)
		if name == "redacted" {
			f.must(t, "DELETE", at("s", "messages/secret"), "")
		}
		for query, want := range map[string]string{"?preview=true": c.want, "?preview=true&words=here": c.want, "": "[]"} {
			if got := fmt.Sprint(decode[previewPage](t, f.must(t, "GET", sessionsURL+query, "")).Previews); got != want {
				t.Errorf("%s, %q: previews are %s, want %s", name, query, got, want)
			}
		}
	}
}

func TestPreviewIsARead(t *testing.T) {
	t.Parallel()
	f, k := &fixture{svc: &httpapitest.Service{NoCore: true}}, newTokens()
	log, lines := auditLog(t)
	defer log.Flush()
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Tokens: k, Entry: access.Holders, Audit: log}).HTTP.Handler
	agent := "Bearer " + k.of("write:default")
	f.must(t, "POST", sessionsURL, `{"id":"empty"}`, "Authorization", agent)
	f.must(t, "POST", sessionsURL, `{"id":"ben"}`, "Authorization", agent)
	f.must(t, "POST", at("ben", "messages"), hello, "Authorization", agent)
	for _, scope := range []string{"read:default/empty", "read:default", "read:default"} {
		f.do(request("GET", sessionsURL+"?preview=true", "", "Authorization", "Bearer "+k.of(scope)))
	}
	var got []string
	for _, l := range lines() {
		got = append(got, fmt.Sprintf("%s %s/%s %s", l.Kind, l.Space, l.Session, l.Answer))
	}
	if want := []string{"refusal default/ scope_missing", "read default/ ok", "read default/ben ok"}; !slices.Equal(got, want) {
		t.Errorf("the log has %q, want %q", got, want)
	}
}
