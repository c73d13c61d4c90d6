package httpapi_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

const friend = "https://chat.example"

// fromPage asks as a browser does for a page of origin.
func fromPage(h http.Handler, origin, method, body string, headers ...string) *httptest.ResponseRecorder {
	r := request(method, at("s-1", "messages"), body, append(headers, "Origin", origin, "Sec-Fetch-Site", "cross-site")...)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

// TestAllowedOrigins: pages of the sites that the configuration names may read
// and write, with all headers of the contract; pages of others may do neither.
func TestAllowedOrigins(t *testing.T) {
	t.Parallel()
	svc := newFixture(t).svc
	const hello = `{"role":"user","content":"hi"}`
	open := httpapi.NewServer(svc, httpapi.Options{AllowOrigins: []string{friend}}).HTTP.Handler

	w := fromPage(open, friend, "OPTIONS", "", "Access-Control-Request-Method", "POST")
	if got := w.Header().Get("Access-Control-Allow-Headers"); !strings.Contains(got, "Causeway-Age") {
		t.Errorf("a page may send %s, want Causeway-Age too", got)
	}
	for name, want := range map[string]string{
		"Access-Control-Allow-Origin": friend, "Access-Control-Allow-Methods": "PATCH",
		"Access-Control-Allow-Headers": "Idempotency-Key", "Vary": "Origin",
	} {
		if got := w.Header().Get(name); w.Code != 204 || !strings.Contains(got, want) {
			t.Errorf("preflight = %d with %s %q, want 204 with %q", w.Code, name, got, want)
		}
	}
	w = fromPage(open, friend, "POST", hello)
	if got := w.Header(); w.Code != 201 || got.Get("Access-Control-Allow-Origin") != friend ||
		!strings.Contains(got.Get("Access-Control-Expose-Headers"), "Causeway-Version") {
		t.Errorf("write = %d %s with headers %v", w.Code, w.Body, got)
	}
	w = fromPage(open, friend, "GET", "")
	if w.Code != 200 || w.Header().Get("Access-Control-Allow-Origin") != friend {
		t.Errorf("read = %d with headers %v", w.Code, w.Header())
	}

	shut := httpapi.NewServer(svc, httpapi.Options{}).HTTP.Handler
	for _, c := range []struct {
		h      http.Handler
		origin string
	}{{open, "https://evil.example"}, {open, "null"}, {open, friend + ":444"}, {shut, friend}} {
		for _, method := range []string{"OPTIONS", "GET", "POST"} {
			w := fromPage(c.h, c.origin, method, hello, "Access-Control-Request-Method", "POST")
			if got := w.Header().Get("Access-Control-Allow-Origin"); got != "" || method != "GET" && w.Code < 400 {
				t.Errorf("%s from %s = %d, shown to %q; want a refusal, shown to nobody", method, c.origin, w.Code, got)
			}
		}
	}
}

// TestStreamFromAnotherSite: only pages of the node and of allowed origins can
// open a stream.
func TestStreamFromAnotherSite(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := serveWith(t, &httpapitest.Service{}, httpapi.Options{AllowOrigins: []string{friend}})
		for origin, want := range map[string]string{
			"http://node": "", friend: "", "http://evil": "cross_origin", "null": "cross_origin",
		} {
			_, err := wsraw.New(p.dial(), "node", "/v1/stream", wsraw.Options{Header: http.Header{"Origin": {origin}}})
			if got := fmt.Sprint(err); want == "" && err != nil || !strings.Contains(got, want) {
				t.Errorf("from %s: %v, want %q", origin, err, want)
			}
		}
	})
}

// TestReadsOfPages: a page of another site has nothing read here, though it would not see the
// answer; people who follow a link from this site, and what is for everybody, are let in.
func TestReadsOfPages(t *testing.T) {
	t.Parallel()
	svc := newFixture(t).svc
	h := httpapi.NewServer(svc, httpapi.Options{AllowOrigins: []string{friend, "http://localhost:*"}}).HTTP.Handler
	for _, c := range []struct {
		path, site, origin string
		status             int
	}{
		{at("s-1", ""), "cross-site", "", 403}, {at("s-1", ""), "cross-site", "https://evil.example", 403},
		{"/v1/spaces/new/sessions", "", "http://evil.example", 403}, {"/v1/spaces/default/digest", "cross-site", "null", 403},
		{at("s-1", ""), "cross-site", friend, 200}, {at("s-1", ""), "", "", 200}, {at("s-1", ""), "none", "", 200},
		{at("s-1", ""), "same-origin", "", 200}, {at("s-1", ""), "same-site", "http://example.com:81", 200},
		{"/healthz", "cross-site", "https://evil.example", 200}, {"/docs", "cross-site", "", 200},
		{at("s-1", ""), "cross-site", "http://localhost:5173", 200}, {at("s-1", ""), "cross-site", "http://localhost", 200},
		{at("s-1", ""), "cross-site", "http://localhost.evil.example:80", 403}, {at("s-1", ""), "cross-site", "https://localhost:1", 403},
	} {
		r := request("GET", c.path, "")
		for name, v := range map[string]string{"Sec-Fetch-Site": c.site, "Origin": c.origin} {
			if v != "" {
				r.Header.Set(name, v)
			}
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != c.status {
			t.Errorf("GET %s from %q, %q = %d, want %d", c.path, c.site, c.origin, w.Code, c.status)
		}
		if shown := w.Header().Get("Access-Control-Allow-Origin"); shown != "" && (shown != c.origin || c.status != 200) {
			t.Errorf("GET %s is shown to %q", c.path, shown)
		}
	}
}

// digests counts how many are made at a time.
type digests struct {
	*httpapitest.Service
	now, most atomic.Int32
}

func (d *digests) Digest(ctx context.Context, q service.DigestQuery) (service.Digest, error) {
	if n := d.now.Add(1); n > d.most.Load() {
		d.most.Store(n)
	}
	defer d.now.Add(-1)
	time.Sleep(time.Second) // virtual
	return d.Service.Digest(ctx, q)
}

// TestOneDigestOfASpace: who asks for digests of spaces waits for the others, not for himself.
func TestOneDigestOfASpace(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		svc := &digests{Service: newFixture(t).svc}
		h := httpapi.Handler(svc, nil)
		var all sync.WaitGroup
		for range 5 {
			all.Go(func() {
				w := httptest.NewRecorder()
				h.ServeHTTP(w, request("GET", "/v1/spaces/default/digest", ""))
				if w.Code != 200 {
					t.Errorf("digest = %d %s", w.Code, w.Body)
				}
			})
		}
		all.Wait()
		if most := svc.most.Load(); most != 1 {
			t.Errorf("%d digests of spaces were made at a time", most)
		}
	})
}
