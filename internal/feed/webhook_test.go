package feed_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/feed"
	"github.com/causeway-sync/causeway/internal/feed/feedtest"
)

// hook is a receiver that keeps the texts of the requests that it takes.
type hook struct {
	*httptest.Server
	mu    sync.Mutex
	texts []string
}

// newHook makes a receiver that is not started. It takes a request unless refuse reports that it has dealt with it.
func newHook(t *testing.T, refuse func(w http.ResponseWriter, r *http.Request, body []byte) bool) *hook {
	h := &hook{}
	h.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || refuse != nil && refuse(w, r, body) {
			return
		}
		var page struct{ Changes []json.RawMessage }
		if err := json.Unmarshal(body, &page); err != nil {
			t.Errorf("%s with the body %.100q: %v", r.Method, body, err)
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		for _, change := range page.Changes {
			if text := contentOf(t, change); text != "" {
				h.texts = append(h.texts, text)
			}
		}
	}))
	h.Config.ErrorLog = log.New(io.Discard, "", 0)
	t.Cleanup(h.Close)
	return h
}

func startHook(t *testing.T, refuse func(w http.ResponseWriter, r *http.Request, body []byte) bool) *hook {
	h := newHook(t, refuse)
	h.Start()
	return h
}

func (h *hook) got() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.texts)
}

// A redirect or another lasting refusal ends the feed, and a later run delivers everything.
func TestLastingRefusalLosesNothing(t *testing.T) {
	t.Parallel()
	for _, status := range []int{301, 302, 303, 307, 308, 400, 401, 403, 404, 405, 410, 413, 422, 501} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			c, texts := conversation(t, 1, 1)
			h := startHook(t, func(w http.ResponseWriter, r *http.Request, _ []byte) bool {
				if r.URL.Path == "/moved" {
					return false
				}
				w.Header().Set("Location", "/moved?"+r.URL.RawQuery)
				w.WriteHeader(status)
				return true
			})
			if log := givesUp(t, c, sinkAt(t, h.URL+"/?key=topsecret", feed.Options{}), fmt.Sprint("answers ", status)); strings.Contains(log, "topsecret") {
				t.Errorf("the log shows the address: %s", log)
			}
			wantTexts(t, h.got(), nil)
			delivers(t, c, sinkAt(t, h.URL+"/moved", feed.Options{}))
			wantTexts(t, h.got(), texts)
		})
	}
}

func TestPassingFailuresAreRetried(t *testing.T) {
	t.Parallel()
	for _, status := range []int{408, 409, 429, 500, 502, 503, 504} {
		c, texts := conversation(t, 1, 1)
		var requests atomic.Int32
		h := startHook(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) bool {
			if requests.Add(1) > 20 {
				return false
			}
			w.WriteHeader(status)
			return true
		})
		if log := delivers(t, c, sinkAt(t, h.URL, feed.Options{})); !strings.Contains(log, fmt.Sprint("answers ", status)) {
			t.Errorf("the log does not tell of status %d: %s", status, log)
		}
		wantTexts(t, h.got(), texts)
	}
}

// Receivers have many ways to fail on a body that is too large.
func TestLargePageIsSplit(t *testing.T) {
	t.Parallel()
	status := func(code int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }
	}
	for name, fail := range map[string]http.HandlerFunc{
		"413": status(413), "400": status(400), "500": status(500), "504": status(504),
		"hangs up": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"too slow": func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
	} {
		t.Run(name, func(t *testing.T) {
			c, texts := conversation(t, slices.Repeat([]int{100, 3000}, 6)...)
			h := startHook(t, func(w http.ResponseWriter, r *http.Request, body []byte) bool {
				if len(body) > 8000 {
					fail(w, r)
				}
				return len(body) > 8000
			})
			sink := sinkAt(t, h.URL, feed.Options{})
			if name == "too slow" {
				feed.SetTimeout(sink, 300*time.Millisecond)
			}
			delivers(t, c, sink)
			got := h.got()
			if name == "too slow" { // a busy machine makes other requests late too, and those come again
				seen := map[string]bool{}
				got = slices.DeleteFunc(got, func(text string) bool {
					again := seen[text]
					seen[text] = true
					return again
				})
			}
			wantTexts(t, got, texts)
		})
	}
}

// The feed delivers all that precedes a change that is too large, stops there, and continues there.
func TestChangeThatIsTooLargeIsNotSkipped(t *testing.T) {
	t.Parallel()
	c, texts := conversation(t, 1, 1, 1, 9000, 1)
	var raised atomic.Bool
	h := startHook(t, func(w http.ResponseWriter, _ *http.Request, body []byte) bool {
		if raised.Load() || len(body) <= 8000 {
			return false
		}
		w.WriteHeader(http.StatusRequestEntityTooLarge)
		return true
	})
	for range 2 {
		givesUp(t, c, sinkAt(t, h.URL, feed.Options{}), ".5 of session")
		wantTexts(t, h.got(), texts[:3])
	}
	raised.Store(true)
	delivers(t, c, sinkAt(t, h.URL, feed.Options{}))
	wantTexts(t, h.got(), texts)
}

// The library of Standard Webhooks verifies each request, with the old secret and with the new one.
func TestSignaturesAndHeaders(t *testing.T) {
	t.Parallel()
	secretOf := func(s string) string {
		return "whsec_" + base64.StdEncoding.EncodeToString([]byte(strings.Repeat(s, 24)))
	}
	c, texts := conversation(t, 1)
	ids := make(chan string, 2)
	h := startHook(t, func(w http.ResponseWriter, r *http.Request, body []byte) bool {
		for key, good := range map[string]bool{"a": true, "b": true, "c": false} {
			verifier, err := standardwebhooks.NewWebhook(secretOf(key))
			if err == nil {
				err = verifier.Verify(body, r.Header)
			}
			if (err == nil) != good {
				t.Errorf("the verifier with secret %s says %v", key, err)
			}
		}
		if r.Header.Get("Authorization") != "Bearer topsecret" || r.Header.Get("X-Shop") != "42: north" {
			t.Errorf("the headers are %v", r.Header)
		}
		if ids <- r.Header.Get("Webhook-Id"); len(ids) > 1 {
			return false
		}
		w.WriteHeader(http.StatusServiceUnavailable)
		return true
	})
	delivers(t, c, sinkAt(t, h.URL, feed.Options{
		SigningSecrets: []string{"file:" + feedtest.File(t, secretOf("a")+"\n"), feedtest.File(t, secretOf("b"))},
		Headers:        []string{"x-shop: 42: north"}, SecretHeaders: []string{"Authorization: file:" + feedtest.File(t, "Bearer topsecret\n")},
	}))
	wantTexts(t, h.got(), texts)
	if first, retry := <-ids, <-ids; first != retry {
		t.Errorf("a request has the id %s, and its retry %s", first, retry)
	}
}

func TestWebhookWithPrivateAuthority(t *testing.T) {
	t.Parallel()
	c, texts := conversation(t, 1)
	certs := feedtest.NewCertificates(t)
	h := newHook(t, nil)
	h.TLS = certs.Server
	h.StartTLS()
	givesUp(t, c, sinkAt(t, h.URL, feed.Options{}), "unknown authority")
	givesUp(t, c, sinkAt(t, h.URL, feed.Options{CA: certs.CA}), "certificate required")
	delivers(t, c, sinkAt(t, h.URL, feed.Options{CA: certs.CA, Cert: certs.Cert, Key: "file:" + certs.Key}))
	wantTexts(t, h.got(), texts)
}

func TestBadOptions(t *testing.T) {
	t.Parallel()
	certs, other := feedtest.NewCertificates(t), feedtest.NewCertificates(t)
	const https = "https://127.0.0.1:9/"
	for _, c := range []struct {
		address string
		o       feed.Options
		want    string
	}{
		{https, feed.Options{SigningSecrets: []string{"whsec_topsecret"}}, "no such name"},
		{https, feed.Options{SigningSecrets: []string{feedtest.File(t, "topsecret!")}}, "want whsec_"},
		{https, feed.Options{SigningSecrets: []string{feedtest.File(t, "whsec_topsecret123")}}, "at least 24"},
		{https, feed.Options{SigningSecrets: []string{""}}, "--signing-secret"},
		{https, feed.Options{Headers: []string{"authorization: Bearer topsecret"}}, "use --secret-header"},
		{https, feed.Options{Headers: []string{"topsecret"}}, "want 'NAME: VALUE'"},
		{https, feed.Options{Headers: []string{"Webhook-Id: 1"}}, "sets Webhook-Id itself"},
		{https, feed.Options{SecretHeaders: []string{"Authorization: Bearer topsecret"}}, "no such name"},
		{https, feed.Options{SecretHeaders: []string{"X-Key: " + feedtest.File(t, "topsecret\nmore")}}, "one line"},
		{https, feed.Options{CA: certs.Key}, "no certificate"},
		{https, feed.Options{Cert: certs.Cert}, "both"},
		{https, feed.Options{Cert: certs.Cert, Key: other.Key}, "does not match"},
		{"http://127.0.0.1:9/", feed.Options{CA: certs.CA}, "https://"},
		{"nats://127.0.0.1:9/a", feed.Options{Headers: []string{"A: b"}}, "need a webhook"},
	} {
		_, err := feed.Open(t.Context(), c.address, c.o)
		if said := fmt.Sprint(err); !strings.Contains(said, c.want) || strings.Contains(said, "topsecret") {
			t.Errorf("Open(%s, %+v) says %s, want %q", c.address, c.o, said, c.want)
		}
	}
}

// failingAPI gives an error in place of two of every three answers.
type failingAPI struct {
	feed.API
	err   error
	calls int
}

func (a *failingAPI) Do(ctx context.Context, call client.Call, answer any) error {
	err := a.API.Do(ctx, call, answer)
	if a.calls++; a.calls%3 != 0 {
		return a.err
	}
	return err
}

func TestTroubleWithTheNodeIsLogged(t *testing.T) {
	t.Parallel()
	for _, err := range []error{client.ErrUnreachable, &client.Problem{Status: 507, Code: "disk_reserve"}} {
		c, texts := conversation(t, 1)
		h := startHook(t, nil)
		if log := delivers(t, &failingAPI{API: c, err: err}, sinkAt(t, h.URL, feed.Options{})); !strings.Contains(log, err.Error()) {
			t.Errorf("the log does not say %q: %s", err, log)
		}
		wantTexts(t, h.got(), texts)
		givesUp(t, &failingAPI{API: c, err: &client.Problem{Status: 403, Code: "scope_missing"}}, sinkAt(t, h.URL, feed.Options{}), "scope_missing")
	}
}
