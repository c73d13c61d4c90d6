package main

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/importer"
)

func TestAnExportNamesMissingFilesAndCanBeImported(t *testing.T) {
	t.Parallel()
	from, arrive := e2etest.LackingNode(t)
	to, file := aloneEdge(t), filepath.Join(t.TempDir(), "all.jsonl")
	exits := func(want int, args ...string) {
		t.Helper()
		var out, said strings.Builder
		var summary importSummary
		code := run(t.Context(), args, strings.NewReader(""), &out, &said)
		if code != want || !strings.Contains(said.String(), "sha256-") ||
			json.Unmarshal([]byte(out.String()), &summary) != nil || summary.MissingFiles != 3 ||
			summary.Conversations+int64(summary.Faults) != 2 {
			t.Fatalf("%v: exit code %d: %s%s", args, code, &out, &said)
		}
	}
	exits(0, "export", "--json", "--node", from, "--out", file, "--partial")
	exits(1, "export", "--json", "--node", from, "--out", file)
	if text, err := os.ReadFile(file); err != nil || !strings.Contains(string(text), "my parcel") || !large.HasPlaceholder(text) {
		t.Fatalf("the export has %s, %v", text, err)
	}
	for _, node := range []string{to, to, from} {
		exits(1, "import", "--json", "--node", node, file)
		exits(0, "import", "--json", "--node", node, file, "--partial")
	}
	arrive()
	for node, want := range map[string]string{to: importer.NotExported, from: e2etest.LargePage()} {
		for _, read := range []string{"/ann", "/ann/messages"} {
			if got := e2etest.Page(t, node+e2etest.Sessions+read); !strings.Contains(got, want) {
				t.Errorf("%s has %.300s, want %.60s", read, got, want)
			}
		}
	}
}

func TestAFeedGoesPastMissingValuesAndSendsTheirArrival(t *testing.T) {
	t.Parallel()
	for _, expires := range []string{"never", "before the feed reads", "while the feed waits"} {
		t.Run("the session expires "+expires, func(t *testing.T) {
			t.Parallel()
			feedPastMissingValues(t, expires)
		})
	}
}

func feedPastMissingValues(t *testing.T, expires string) {
	node, arrive := e2etest.LackingNode(t)
	expireIf := func(now string) {
		if now != expires {
			return
		}
		ann := node + e2etest.Sessions + "/ann"
		e2etest.Call(t, "POST", ann+"/expiry", map[string]string{"in": "1s"}, 200, nil)
		e2etest.Await(t, "the session to expire", func() bool {
			_, code := e2etest.Do(t, "GET", ann+"?missing=mark", nil, nil)
			return code == "session_expired"
		})
		e2etest.Call(t, "POST", ann+"/messages", map[string]string{"role": "user", "content": "writes the expiry"}, 410, nil)
	}
	e2etest.Call(t, "POST", node+e2etest.Sessions, map[string]any{"id": "feed crm", "labels": map[string]string{"kind": "feed"}}, 201, nil)
	expireIf("before the feed reads")
	var mu sync.Mutex
	var bodies strings.Builder
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if _, err := io.Copy(&bodies, r.Body); err != nil {
			t.Error(err)
		}
	}))
	defer hook.Close()
	got := func(text string) int {
		mu.Lock()
		defer mu.Unlock()
		return strings.Count(bodies.String(), text)
	}
	feedUntil := func(what string, done func() bool) {
		ctx, stop := context.WithCancel(t.Context())
		var feed sync.WaitGroup
		feed.Go(func() {
			run(ctx, []string{"feed", "--node", node, "--name", "crm", hook.URL}, strings.NewReader(""), io.Discard, io.Discard)
		})
		defer feed.Wait()
		defer stop()
		e2etest.Await(t, what, done)
	}
	feedUntil("the feed to pass the missing values", func() bool {
		return got("my parcel") > 0 && strings.Contains(e2etest.Page(t, node+e2etest.Sessions+"?label=kind%3Dfeed"), "awaited")
	})
	if got(large.Placeholder) != 2 || got(`"type":"arrived"`) != 0 {
		t.Fatalf("the receiver has %s", &bodies)
	}
	expireIf("while the feed waits")
	arrive()
	pages := 2
	if expires == "never" { // the receiver can read the context itself
		pages = 1
	}
	feedUntil("the restarted feed to send the arrivals", func() bool { return got(`"type":"arrived"`) == 2 && got(e2etest.LargePage()) == pages })
	if changes := e2etest.Page(t, node+"/v1/spaces/default/changes"); expires != "never" && strings.Contains(changes, "page page") {
		t.Error("a reader that is no feed gets the expired values")
	}
}
