package httpapi_test

import (
	"compress/gzip"
	"io"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

// TestConsole: a browser that asks for the node is led to its pages; programs get the answer that they always got.
func TestConsole(t *testing.T) {
	t.Parallel()
	f := &fixture{svc: &httpapitest.Service{}}
	f.h = httpapi.Handler(f.svc, nil)
	for accept, want := range map[string]int{
		"text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8": 303, "": 404, "*/*": 404, "application/json": 404, "text/html;q=0": 404,
	} {
		w := f.do(request("GET", "/", "", "Accept", accept))
		if w.Code != want || want == 303 && w.Header().Get("Location") != "console/" || want == 404 && !strings.Contains(w.Body.String(), "not_found") {
			t.Errorf("/ for %q = %d %v %s", accept, w.Code, w.Header(), w.Body)
		}
	}
	if w := f.do(request("POST", "/", "", "Accept", "text/html")); w.Code != 404 {
		t.Errorf("POST / = %d", w.Code)
	}
	plain, packed := f.must(t, "GET", "/console/", ""), f.must(t, "GET", "/console/index.html", "", "Accept-Encoding", "gzip")
	r, err := gzip.NewReader(packed.Body)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(r)
	if err != nil || string(text) != plain.Body.String() || !strings.HasPrefix(string(text), "<!doctype html>") {
		t.Errorf("the page is %q, packed %q, %v", plain.Body, text, err)
	}
	for _, part := range []string{"default-src 'none'", "script-src 'self'", "require-trusted-types-for 'script'", "frame-ancestors 'none'"} {
		if policy := plain.Header().Get("Content-Security-Policy"); !strings.Contains(policy, part) || strings.Contains(policy, "unsafe") {
			t.Errorf("the policy is %q", policy)
		}
	}
	for _, path := range []string{"/console/none.js", "/console/../console.go", "/console/packed/"} {
		if w := f.do(request("GET", path, "")); w.Code < 300 {
			t.Errorf("%s = %d", path, w.Code)
		}
	}
}
