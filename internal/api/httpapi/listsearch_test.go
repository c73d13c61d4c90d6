package httpapi_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/session"
)

type foundPage struct {
	Sessions []session.Document
	Next     string
	Found    []struct{ Session, Message, Text string }
}

// search lists all sessions that a query finds, and counts the calls that it takes.
func (f *fixture) search(t *testing.T, query string) (names []string, found foundPage, calls int) {
	t.Helper()
	for after := ""; ; {
		page := decode[foundPage](t, f.must(t, "GET", sessionsURL+"?"+query+"&after="+after, ""))
		calls++
		for _, s := range page.Sessions {
			names = append(names, s.ID)
		}
		found.Found = append(found.Found, page.Found...)
		if after = page.Next; after == "" {
			return names, found, calls
		}
	}
}

func TestSearch(t *testing.T) {
	t.Parallel()
	f := &fixture{svc: &httpapitest.Service{NoCore: true}}
	f.h = httpapi.Handler(f.svc, nil)
	f.must(t, "POST", sessionsURL, `{"id":"ann-1","labels":{"shop":"42"}}`)
	f.must(t, "POST", at("ann-1", "messages"), `{"role":"user","content":"Is my Parcel here?\nThe number is 4711."}`)
	f.must(t, "POST", at("ann-1", "messages"), `{"role":"assistant","content":"Wait."}`)
	f.must(t, "POST", sessionsURL, `{"id":"ben-shop","labels":{"shop":"43"}}`)
	f.must(t, "POST", at("ben-shop", "messages"), `{"role":"user","content":[{"type":"text","text":"Sch\u00f6ne Gr\u00fc\u00dfe"}]}`)
	f.must(t, "POST", at("ben-shop", "transitions"), `{"to":"ended"}`)
	last := decode[session.Document](t, f.must(t, "GET", at("ben-shop", ""), "")).UpdatedAt
	hour := func(n int) string {
		return url.QueryEscape(last.Add(time.Duration(n) * time.Hour).Format(time.RFC3339))
	}
	for query, want := range map[string]string{
		"words=parcel":               "ann-1",
		"words=4711+PARCEL":          "ann-1",
		"words=parcel+wait":          "", // not in one message
		"words=ANN":                  "ann-1",
		"words=shop%3D43":            "ben-shop",
		"words=shop":                 "ben-shop ann-1",
		"words=sch%C3%B6ne":          "ben-shop",
		"words=type":                 "", // a name in the JSON is no word
		"words=shop&state=ended":     "ben-shop",
		"words=shop&label=shop%3D42": "ann-1",
		"words=shop&limit=1":         "ben-shop ann-1",
		"words=shop&sort=name":       "ann-1 ben-shop",
		"from=" + hour(-1):           "ben-shop ann-1",
		"from=" + hour(1):            "",
		"until=" + hour(-1):          "",
		"until=" + hour(1):           "ben-shop ann-1",
		"pending=true":               "ben-shop ann-1",
		"conflicts=true":             "",
	} {
		if got, _, _ := f.search(t, query); strings.Join(got, " ") != want {
			t.Errorf("%s finds %q, want %q", query, got, want)
		}
	}
	_, page, _ := f.search(t, "words=number")
	if len(page.Found) != 1 || page.Found[0].Session != "ann-1" || page.Found[0].Message == "" || page.Found[0].Text != "The number is 4711." {
		t.Errorf("found %+v", page.Found)
	}
	f.svc.NoCore = false
	if got, _, _ := f.search(t, "pending=true"); got != nil {
		t.Errorf("pending are %q although the core has everything", got)
	}
	for _, query := range []string{"from=yesterday", "conflicts=1", "pending=no"} {
		if w := f.do(request("GET", sessionsURL+"?"+query, "")); w.Code != 400 {
			t.Errorf("%s = %d %s", query, w.Code, w.Body)
		}
	}
}

// TestSearchIsBounded: one call looks at so many messages and then says where to go on.
func TestSearchIsBounded(t *testing.T) {
	t.Parallel()
	f := &fixture{svc: &httpapitest.Service{}}
	f.h = httpapi.Handler(f.svc, nil)
	want := []string{}
	many := `{"messages":[` + strings.TrimSuffix(strings.Repeat(`{"role":"user","content":"hay"},`, 256), ",") + `]}`
	for i := range 4 {
		id := fmt.Sprintf("s-%d", i)
		f.must(t, "POST", sessionsURL, fmt.Sprintf(`{"id":%q}`, id))
		f.must(t, "POST", at(id, "messages"), `{"role":"user","content":"a needle"}`)
		for range 16 {
			f.must(t, "POST", at(id, "messages"), many)
		}
		want = append([]string{id}, want...)
	}
	if got, _, calls := f.search(t, "words=needle"); !slices.Equal(got, want) || calls != 2 {
		t.Errorf("found %q in %d calls, want %q in 2", got, calls, want)
	}
}

// A whole name or label comes first, on pages of its own, and each session comes once.
func TestSearchGivesExactMatchesFirst(t *testing.T) {
	t.Parallel()
	f := &fixture{svc: &httpapitest.Service{NoCore: true}}
	f.h = httpapi.Handler(f.svc, nil)
	for _, body := range []string{`{"id":"ann","labels":{"user":"ann"}}`, `{"id":"b","labels":{"user":"ann"}}`,
		`{"id":"user=ann","labels":{"user":"ann"}}`, `{"id":"c","labels":{"user":"anna"}}`} {
		f.must(t, "POST", sessionsURL, body)
	}
	name := session.SessionOf("user=ann", 0) // the test's service shows names as they are stored
	for query, want := range map[string][]string{
		"words=ann":              {"ann", "c", name, "b"},
		"words=ann&limit=1":      {"ann", "c", name, "b"},
		"words=user%3Danna":      {"c"},
		"words=ann&state=paused": nil,
	} {
		if got, _, _ := f.search(t, query); !slices.Equal(got, want) {
			t.Errorf("%s finds %q, want %q", query, got, want)
		}
	}
	f.must(t, "DELETE", at(name, ""), "")
	for _, query := range []string{"words=user%3Dann", "words=user%3Dann&limit=1"} {
		if got, _, _ := f.search(t, query); !slices.Equal(got, []string{"b", "ann", "c"}) {
			t.Errorf("%s finds %q", query, got)
		}
	}
	for _, after := range []string{"other.", "label.", "rest.!"} {
		if w := f.do(request("GET", sessionsURL+"?words=ann&after="+after, "")); w.Code != 400 {
			t.Errorf("after=%s gives %d %s", after, w.Code, w.Body)
		}
	}
}
