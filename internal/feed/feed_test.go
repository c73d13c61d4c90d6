package feed_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/feed"
)

const waitForServer = 20 * time.Second

// talk is a session of people, although it is called like the place of a feed.
const talk = "feed the cat"

// node gives a client of a node in memory.
func node(t *testing.T) *client.Client {
	t.Helper()
	s := httpapi.NewServer(&httpapitest.Service{}, httpapi.Options{})
	api := httptest.NewServer(s.HTTP.Handler)
	t.Cleanup(api.Close)
	c, err := client.New(api.URL)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func say(t *testing.T, c *client.Client, text string) {
	t.Helper()
	path := client.Path("default", talk, "/messages")
	body := fmt.Appendf(nil, `{"role":"user","content":%q}`, text)
	if err := c.Do(t.Context(), client.Call{Method: "POST", Path: path, Body: body}, nil); err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, c *client.Client) {
	t.Helper()
	if err := c.Do(t.Context(), client.Call{Method: "POST", Path: "/v1/spaces/default/sessions", Body: fmt.Appendf(nil, `{"id":%q}`, talk)}, nil); err != nil {
		t.Fatal(err)
	}
}

// start runs a feed; stop ends it.
func start(t *testing.T, c *client.Client, to string) (stop func()) {
	t.Helper()
	sink, err := feed.Open(t.Context(), to, feed.Options{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	f := feed.Feed{API: c, Space: "default", Name: "test", Sink: sink, Log: slog.New(slog.DiscardHandler)}
	go func() { ended <- f.Run(ctx) }()
	return func() {
		t.Helper()
		cancel()
		if err := <-ended; ctx.Err() == nil {
			t.Errorf("the feed ended: %v", err)
		}
	}
}

func contentOf(t *testing.T, change []byte) string {
	t.Helper()
	var c struct{ Message struct{ Content string } }
	if err := json.Unmarshal(change, &c); err != nil {
		t.Fatal(err)
	}
	return c.Message.Content
}

// TestWebhook: changes come in their order, again until they are taken, and after a restart from where it stopped.
func TestWebhook(t *testing.T) {
	t.Parallel()
	c := node(t)
	var mu sync.Mutex
	var got []string
	refuse := 2
	more := make(chan struct{}, 100)
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if refuse > 0 {
			refuse--
			http.Error(w, "not now", http.StatusServiceUnavailable)
			return
		}
		b, err := io.ReadAll(r.Body)
		var body struct{ Changes []json.RawMessage }
		if err != nil || json.Unmarshal(b, &body) != nil {
			t.Errorf("body %q: %v", b, err)
		}
		for _, change := range body.Changes {
			if text := contentOf(t, change); text != "" {
				got = append(got, text)
				more <- struct{}{}
			}
		}
	}))
	t.Cleanup(hook.Close)
	open(t, c)
	say(t, c, "one")
	stop := start(t, c, hook.URL)
	<-more
	say(t, c, "two")
	<-more
	stop()
	say(t, c, "three")
	stop = start(t, c, hook.URL)
	<-more
	stop()
	mu.Lock()
	defer mu.Unlock()
	if got = slices.Compact(got); !slices.Equal(got, []string{"one", "two", "three"}) {
		t.Errorf("got %v", got)
	}
}

// TestBeginAnew: who erases the place of a feed gets all changes again.
func TestBeginAnew(t *testing.T) {
	t.Parallel()
	c := node(t)
	open(t, c)
	say(t, c, "hello")
	got := make(chan string, 100)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		b, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		if strings.Contains(string(b), "hello") {
			got <- "hello"
		}
	}))
	t.Cleanup(hook.Close)
	for range 2 {
		stop := start(t, c, hook.URL)
		select {
		case <-got:
		case <-time.After(waitForServer):
			t.Error("the message did not come")
		}
		stop()
		place := client.Call{Method: "DELETE", Path: client.Path("default", "feed test", "")}
		if err := c.Do(t.Context(), place, nil); err != nil {
			t.Fatal(err)
		}
	}
}

// TestAnotherFeedBeginsAnew: the position of a feed is not passed on, also if its name was erased when this feed first saw it.
func TestAnotherFeedBeginsAnew(t *testing.T) {
	t.Parallel()
	c, got := node(t), make(chan string, 100)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		b, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		got <- string(b)
	}))
	t.Cleanup(hook.Close)
	do := func(method, path, body string) {
		if err := c.Do(t.Context(), client.Call{Method: method, Path: path, Body: []byte(body)}, nil); err != nil {
			t.Fatal(err)
		}
	}
	upTo := func(text string) (all string) {
		for say(t, c, text); !strings.Contains(all, text); {
			select {
			case change := <-got:
				all += change
			case <-time.After(waitForServer):
				t.Fatalf("%q did not come", text)
			}
		}
		return all
	}
	const position = `{"id":"feed other","labels":{"kind":"feed"}}`
	open(t, c)
	do("POST", "/v1/spaces/default/sessions", position)
	do("DELETE", client.Path("default", "feed other", ""), "")
	defer start(t, c, hook.URL)()
	upTo("before the reset")
	do("POST", "/v1/spaces/default/sessions", position)
	if all := upTo("after the reset"); strings.Contains(all, "feed other") {
		t.Errorf("the feed passes on %s", all)
	}
}

// TestOpen: what is wrong in an address is said before anything is sent, and no password shown.
func TestOpen(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"kafka://127.0.0.1:9/turns":                                   "",
		"kafka://127.0.0.1:9,127.0.0.1:10/turns?tls=true":             "",
		"kafka://127.0.0.1:9":                                         "want kafka://HOST:PORT/TOPIC",
		"kafka:///turns":                                              "want kafka://HOST:PORT/TOPIC",
		"kafka://127.0.0.1:9/turns?ssl=true":                          "want tls=true",
		"kafka://ann@127.0.0.1:9/turns":                               "want USER@ and password=REFERENCE",
		"kafka://ann:topsecret@127.0.0.1:9/turns":                     "want USER@ and password=REFERENCE",
		"kafka://ann@127.0.0.1:9/turns?password=env:CAUSEWAY_NO_SUCH": "CAUSEWAY_NO_SUCH",
		"kafka://ann@127.0.0.1:9/turns?password=env:PATH&sasl=gssapi": "want plain",
		"kafka://ann:topsecret@127.0.0.1:x/turns":                     "no URL",
		"nats://ann:topsecret@127.0.0.1:1/a.b":                        "",
		"nats://127.0.0.1:1/a..b":                                     "no NATS subject",
		"nats://127.0.0.1:1/a?pasword=topsecret":                      "want tls=true",
		"nats://127.0.0.1:1/a?password=env:PATH":                      "want either USER@",
		"nats://ann@127.0.0.1:1/a?password=topsecret":                 "no such name",
		"ftp://ann:topsecret@127.0.0.1/x":                             "want http://",
		"":                                                            "want http://", "http//x": "want http://", "nats://127.0.0.1:1": "want http://",
	} {
		sink, err := feed.Open(t.Context(), address, feed.Options{})
		if err == nil {
			sink.Close()
		}
		if said := fmt.Sprint(err); (err == nil) != (want == "") || !strings.Contains(said, want) && want != "" || strings.Contains(said, "topsecret") {
			t.Errorf("Open(%s) says %s, want %q", address, said, want)
		}
	}
}
