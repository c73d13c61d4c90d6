package httpapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
)

func TestFindSpaces(t *testing.T) {
	t.Parallel()
	f, k := newFixture(t), newTokens()
	open := func(space, body string) { f.must(t, "POST", "/v1/spaces/"+space+"/sessions", body) }
	open("north", `{"id":"ann-7","labels":{"user":"Zoë"}}`)
	open("north", `{"id":"bob"}`)
	f.must(t, "POST", "/v1/spaces/north/sessions/bob/messages", `{"role":"user","content":"My kettle leaks."}`)
	open("south", `{"id":"kettles"}`)
	open("south", `{"id":"rollout:prompt"}`)
	open("west", `{"id":"long-ago"}`)
	for i := range 100 {
		open("west", fmt.Sprintf(`{"id":"new-%d"}`, i))
	}
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Tokens: k, Entry: access.Holders}).HTTP.Handler
	for _, c := range []struct{ scope, body, want string }{
		{"read:*", `{"query":"kettle"}`, "north:hit"},
		{"read:*", `{"query":"kettle?","names":"latest"}`, "north:hit south:named older"},
		{"read:*", `{"query":"kettle","names":"all","after":"north"}`, "south:named"},
		{"read:*", `{"query":"kettle","except_roles":["user"]}`, ""},
		{"read:*", `{"query":"user=Zoë"}`, "north:labelled"},
		{"read:*", `{"label":"user=Zoë"}`, "north:labelled"},
		{"read:*", `{"query":"zoe","names":"all"}`, "north:named"},
		{"read:*", `{"query":"prompt","names":"all"}`, ""},
		{"read:*", `{"query":"long","names":"latest"}`, "older"},
		{"read:*", `{"query":"long","names":"all"}`, "west:named"},
		{"read:*", `{"query":"long-ago","names":"latest"}`, "west:exact older"},
		{"read:*", `{"query":"kettle","names":"latest","space":"south"}`, "south:named"},
		{"read:*", `{"query":"rollout:prompt","names":"latest","space":"south"}`, ""},
		{"read:south", `{"query":"kettle","names":"latest"}`, "south:named"},
		{"read:north/ann-7", `{"query":"ann-7","names":"latest"}`, "north:exact"},
		{"read:north/ann-7", `{"query":"bob","names":"all"}`, ""},
		{"read:north/ann-7", `{"query":"kettle","names":"all"}`, ""},
		{"read:north/bob", `{"label":"user=Zoë"}`, ""},
		{"status", `{"query":"kettle","names":"all"}`, ""},
	} {
		w := f.must(t, "POST", "/v1/search", c.body, "Authorization", "Bearer "+k.of(c.scope))
		answer := decode[struct {
			Spaces []map[string]any
			Older  bool
		}](t, w)
		var got []string
		for _, match := range answer.Spaces {
			parts := []string{fmt.Sprint(match["space"])}
			for _, field := range []string{"hit_at", "labelled_at", "named_at", "exact_at", "unfinished", "failed"} {
				if match[field] != nil {
					parts = append(parts, strings.TrimSuffix(field, "_at"))
				}
			}
			got = append(got, strings.Join(parts, ":"))
		}
		if answer.Older {
			got = append(got, "older")
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s with %s = %s, want %q", c.body, c.scope, w.Body, c.want)
		}
	}
	for _, body := range []string{`{}`, `{"query":"a","space":"south"}`, `{"query":"a","names":"some"}`, `{"label":"user"}`, `{"query":"a","label":""}`, `{"query":"a","limit":1}`} {
		if w := f.do(request("POST", "/v1/search", body, "Authorization", "Bearer "+k.of("read:north"))); w.Code/100 != 4 {
			t.Errorf("%s = %d %s, want a refusal", body, w.Code, w.Body)
		}
	}
}
