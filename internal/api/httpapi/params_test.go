package httpapi_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
)

// added are parameters that browsers, proxies, trackers, sign-ins and clients
// put on addresses, whatever the API has.
var added = strings.Fields(`_ __ t ts v r rnd rand cb nocache cachebust cache_bust timestamp utm_source utm_medium
	utm_campaign utm_term utm_content utm_id gclid gclsrc dclid fbclid msclkid twclid yclid igshid mc_cid mc_eid _ga _gl _hsenc
	ref ref_src source src access_token id_token refresh_token api_key apikey api-version key sig signature sv se sp sr
	X-Amz-Signature X-Amz-Date X-Amz-Expires callback jsonp pretty format lang locale hl debug trace traceparent request_id
	sid jsessionid session_state code scope nonce client_id redirect_uri user EIO transport`)

// described gives the query parameters of each call that the API describes.
func described(t *testing.T, f *fixture) map[string][]string {
	t.Helper()
	var doc struct {
		Paths map[string]map[string]struct {
			Parameters []struct{ Name, In string }
		}
	}
	if err := json.Unmarshal(f.must(t, "GET", "/openapi.json", "").Body.Bytes(), &doc); err != nil {
		t.Fatal(err)
	}
	calls := map[string][]string{}
	for path, item := range doc.Paths {
		if strings.Contains(path, "/openai/") {
			continue // the OpenAI endpoint has its own rules for parameters
		}
		for method, op := range item {
			call := strings.ToUpper(method) + " " + path
			calls[call] = nil
			for _, p := range op.Parameters {
				if p.In == "query" {
					calls[call] = append(calls[call], p.Name)
				}
			}
		}
	}
	return calls
}

// TestMisspeltParameters: every call refuses each of its parameters with a
// letter too few, too many or in the wrong place, and nothing that others add.
func TestMisspeltParameters(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	fill := strings.NewReplacer("{space}", "default", "{session}", "s-1", "{id}", "m-1", "{name}", "notes", "{call}", "c-1")
	tried := 0
	for call, known := range described(t, f) {
		for _, name := range added {
			if got := parse.MeantParam(name, known); got != "" && !slices.Contains(known, name) {
				t.Errorf("%s: %s is taken for %s", call, name, got)
			}
		}
		method, path, _ := strings.Cut(fill.Replace(call), " ")
		view := ""
		if method == "POST" && strings.HasSuffix(path, "/messages") {
			view = "&view=model" // an append has most of its parameters only beside this one
		}
		for _, name := range known {
			if len(name) < 4 {
				continue
			}
			n := len(name)
			for _, wrong := range []string{
				name[:n-1], name + "s", name[:n-2] + name[n-1:] + name[n-2:n-1], strings.ToUpper(name), "_" + name, name + "[]",
			} {
				w := f.do(request(method, path+"?"+wrong+"=1"+view, ""))
				p := decode[problem.Problem](t, w)
				tried++
				if w.Code != 400 || p.Code != "bad_query" || p.Field != wrong || p.Hint != "use "+name {
					t.Errorf("%s with %s: %d %s, want bad_query and the hint %q", call, wrong, w.Code, w.Body, "use "+name)
				}
			}
		}
	}
	if tried < 100 {
		t.Errorf("%d misspellings tried, want 100 or more: does the description lack parameters?", tried)
	}
}

// TestNoParameterValueIsIgnored: every call refuses each of its parameters if it comes twice, and each filter if it is empty.
func TestNoParameterValueIsIgnored(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	fill := strings.NewReplacer("{space}", "default", "{session}", "s-1", "{id}", "m-1", "{name}", "notes", "{call}", "c-1", "{rollout}", "prompt")
	noFilters := strings.Fields(`after at before branch brief compaction durability each explain files for last limit missing offset partial
		past preview readable repair signals since sort step streamed system tail through tokens unconfirmed view wait`)
	tried := 0
	for call, known := range described(t, f) {
		method, path, _ := strings.Cut(fill.Replace(call), " ")
		for _, name := range known {
			queries := []string{name + "=true&" + name + "=false", name + "=false&" + name + "=false"}
			want := []string{"more than once", "more than once"}
			if !slices.Contains(noFilters, name) {
				queries, want = append(queries, name+"=", name), append(want, "", "")
			}
			for i, query := range queries {
				if method == "POST" && strings.HasSuffix(path, "/messages") && name != "view" {
					query += "&view=model" // an append has most of its parameters only beside this one
				}
				w := f.do(request(method, path+"?"+query, ""))
				p := decode[problem.Problem](t, w)
				tried++
				if w.Code != 400 || p.Code != "bad_query" || p.Field != name || !strings.Contains(p.Detail, want[i]) {
					t.Errorf("%s?%s: %d %s, want bad_query for %s", call, query, w.Code, w.Body, name)
				}
			}
		}
	}
	if tried < 300 {
		t.Errorf("%d queries tried, want 300 or more: does the description lack parameters?", tried)
	}
	for _, path := range []string{sessionsURL + "?words=+", "/v1/spaces/default/openai/conversations/s-1/items?order=asc&order=desc"} {
		if w := f.do(request("GET", path, "")); w.Code != 400 {
			t.Errorf("GET %s: %d %s, want 400", path, w.Code, w.Body)
		}
	}
	f.must(t, "GET", at("s-1", "changes?since=&limit="), "")
}

// TestIgnoredParameters: what no call knows is named in the answer, whatever
// kind of answer it is, and changes nothing.
func TestIgnoredParameters(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	s := httptest.NewServer(f.h)
	t.Cleanup(s.Close)
	var many strings.Builder
	many.WriteString("x=1&" + strings.Repeat("y", 100) + "=1")
	for i := range 30 {
		many.WriteString("&z" + strings.Repeat("z", i) + "=1")
	}
	upgrade := []string{"Connection", "Upgrade", "Upgrade", "websocket", "Sec-WebSocket-Version", "13", "Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="}
	for _, c := range []struct {
		path    string
		headers []string
		status  int
		want    string
	}{
		{at("s-1", "messages?limit=1"), nil, 200, ""},
		{at("s-1", "messages?utm_source=x&limit=1&_=123"), nil, 200, "_, utm_source"},
		{at("s-1", "messages?a%0d%0ab,c=1"), nil, 200, "a%0D%0Ab%2Cc"},
		{at("s-1", "") + "?limit=1", nil, 200, "limit"},
		{at("none", "messages?color=red"), nil, 404, "color"},
		{at("s-1", "events?access_token=secret"), nil, 200, "access_token"},
		{"/healthz?now=1", nil, 200, "now"},
		{"/v1/stream?access_token=secret", upgrade, 101, "access_token"},
		{"/v1/stream", upgrade, 101, ""},
	} {
		res := fetch(t, s.URL+c.path, c.headers...)
		if got := res.Header.Get("Causeway-Ignored"); res.StatusCode != c.status || got != c.want {
			t.Errorf("GET %s = %d, ignored %q; want %d, %q", c.path, res.StatusCode, got, c.status, c.want)
		}
	}
	if got := fetch(t, s.URL+at("s-1", "")+"?"+many.String()).Header.Get("Causeway-Ignored"); strings.Count(got, ",") != 15 || len(got) > 16*66 {
		t.Errorf("32 ignored parameters are named in %d bytes: %q", len(got), got)
	}
}

// fetch gets an answer without its body, which may have no end.
func fetch(t *testing.T, url string, headers ...string) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	res, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()
	return res
}
