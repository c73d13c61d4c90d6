package httpapi_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/search"
)

const searchURL = "/v1/spaces/default/search"

func TestSearchFindsWhatTheTokenMayRead(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for _, id := range []string{"ann-1", "bob-1"} {
		f.must(t, "POST", sessionsURL, `{"id":"`+id+`"}`)
		f.must(t, "POST", at(id, "messages"), `{"role":"user","content":"My kettle leaks."}`)
	}
	k := newTokens()
	f.closeTo(k)
	for _, c := range []struct {
		scope, more, want string
		status            int
	}{
		{"read:default", "", "bob-1ann-1", 200}, {"read:default/ann-*", "", "ann-1", 200}, {"read:other", "", "", 403},
		{"read:default/ann-*", `,"session":"bob-1"`, "", 403}, {"read:default/ann-*", `,"session":"ann-2"`, "", 200},
	} {
		w, got := f.do(request("POST", searchURL, `{"query":"kettle"`+c.more+`}`, "Authorization", "Bearer "+k.of(c.scope))), ""
		for _, hit := range decode[search.Answer](t, w).Hits {
			got += hit.Session
		}
		if w.Code != c.status || got != c.want || w.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("%+v: %d %s", c, w.Code, w.Body)
		}
	}
}

func TestBadSearchNamesTheFieldAndNotTheQuery(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for _, member := range []string{
		`"query":" \"\" "`, `"query":"` + strings.Repeat("secret ", search.MaxTerms+1) + `"`, `"query":"` + strings.Repeat("secret", 400) + `"`,
		`"match":"secret"`, `"order":1`, `"label":"secret"`, `"roles":"user"`, `"except_roles":"secret"`, `"from":"secret"`, `"around":6`, `"limit":-1`, `"limit":101`,
		`"after":"secret"`, `"after":"eyJzIjoiYSIsImwiOiIhIn0"`, `"lable":"a=b"`, `"label":""`, `"session":""`, `"roles":[]`,
	} {
		field, _, _ := strings.Cut(member, ":")
		if field != `"query"` {
			member += `,"query":"secret"`
		}
		w := f.do(request("POST", searchURL, "{"+member+"}"))
		if body := w.Body.String(); w.Code/100 != 4 || !strings.Contains(body, field) || strings.Contains(body, "secret") {
			t.Errorf("%.60s: %d %s", member, w.Code, body)
		}
	}
}
