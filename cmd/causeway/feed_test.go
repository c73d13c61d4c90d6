package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestFeedExitStatus(t *testing.T) {
	t.Parallel()
	_, node := fakeNode(t)
	ok(t, "session", "create", "--node", node, "hello")
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Shop") != "42" {
			t.Errorf("the headers are %v", r.Header)
		}
		if r.URL.Path != "/login" {
			http.Redirect(w, r, "/login", http.StatusFound)
		}
	}))
	t.Cleanup(hook.Close)
	if code, _, said := cli(t, "", "feed", "--node", node, "--header", "X-Shop: 42", hook.URL); code != exitFailed || !strings.Contains(said, hook.URL+"/login") {
		t.Errorf("behind a redirect the feed ends with %d and says %s", code, said)
	}
	if code, _, said := cli(t, "", "feed", "--node", node, "--signing-secret", "whsec_topsecret", hook.URL); code != exitUsage || strings.Contains(said, "topsecret") {
		t.Errorf("with a secret on the command line the feed ends with %d and says %s", code, said)
	}
}
