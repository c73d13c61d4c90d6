package main

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"
)

// TestStatusReady: who updates nodes one by one learns from the exit code when to go on.
func TestStatusReady(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		readyz int
		want   string // part of the error; empty: the node is ready
	}{
		{200, ""},
		{503, "disk is full"},
	} {
		answer := func(w http.ResponseWriter, media, text string, status int) {
			w.Header().Set("Content-Type", media)
			w.WriteHeader(status)
			_, _ = w.Write([]byte(text))
		}
		mux := http.NewServeMux()
		mux.HandleFunc("/readyz", func(w http.ResponseWriter, _ *http.Request) {
			if c.readyz == http.StatusOK {
				answer(w, "application/json", `{"status":"ready"}`, c.readyz)
				return
			}
			answer(w, "application/problem+json", `{"code":"not_ready","status":503,"detail":"disk is full"}`, c.readyz)
		})
		s := httptest.NewServer(mux)
		code, out, errs := cli(t, "", "status", "--ready", "--node", s.URL)
		if (code == 0) != (c.want == "") || out != "" || !strings.Contains(errs, c.want) {
			t.Errorf("%d: exit %d, %q, %q, want %q", c.readyz, code, out, errs, c.want)
		}
		s.Close()
	}
}

// Only --json asks the node for versions, for which it reads every feed.
func TestStatusAsksForVersionsOnlyToPrintThem(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{"": "brief=true", "--json": "", "--json --brief": "brief=true"} {
		asked := make(chan string, 1)
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1/status" {
				asked <- r.URL.RawQuery
			}
			w.Header().Set("Content-Type", "application/json")
			_, _ = w.Write([]byte(`{"role":"edge"}`))
		}))
		code, _, errs := cli(t, "", append([]string{"status", "--node", s.URL}, strings.Fields(flags)...)...)
		s.Close()
		close(asked)
		if got, ok := <-asked; code != 0 || !ok || got != want {
			t.Errorf("status %s: exit %d, %q, and the query is %q, want %q", flags, code, errs, got, want)
		}
	}
}

func TestCommandsLeadToTheManual(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{200, `{"degraded":[{"name":"ingest_paused_3"}]}`, "see docs/reference/errors.md#ingest_paused\n"},
		{403, `{"code":"wrong_host","docs":"docs/reference/errors.md#wrong_host"}`, "see docs/reference/errors.md#wrong_host\n"},
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(c.status)
			_, _ = w.Write([]byte(c.body))
		}))
		if _, out, errs := cli(t, "", "status", "--node", s.URL); !strings.Contains(out+errs, c.want) {
			t.Errorf("status prints %q and %q for %s, want %q", out, errs, c.body, c.want)
		}
		s.Close()
	}
}

// TestCoreGetsReady: a core node tells that edges may attach, and its log that it was stopped.
func TestCoreGetsReady(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	there := make(chan struct{})
	said := &stopAt{text: "edges connect to", then: sync.OnceFunc(func() { close(there) })}
	ended := make(chan int, 1)
	var log strings.Builder
	args := strings.Fields("core --api 127.0.0.1:0 --nats 127.0.0.1:0 --reserve 0 --data " + t.TempDir() + "/c")
	go func() { ended <- run(ctx, args, strings.NewReader(""), said, &log) }()
	select {
	case <-there:
	case code := <-ended:
		t.Fatalf("exit %d\n%s", code, log.String())
	}
	_, url, _ := strings.Cut(said.said.String(), " at ")
	url, _, _ = strings.Cut(url, ",")
	for began := time.Now(); ; {
		code, _, errs := cli(t, "", "status", "--ready", "--node", url)
		if code == 0 {
			break
		}
		if time.Since(began) > time.Minute {
			t.Errorf("the core node is not ready: %s", errs)
			break
		}
	}
	stop()
	if code := <-ended; code != 0 || !strings.Contains(log.String(), "msg=stopped") {
		t.Errorf("exit %d, want 0 and a last line\n%s", code, log.String())
	}
}
