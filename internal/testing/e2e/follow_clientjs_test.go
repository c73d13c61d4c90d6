package e2e

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// doors are ways to the APIs of a cluster's edges that can be shut.
type doors []*linkproxy.Proxy

func doorsOf(t testing.TB, c *e2etest.Cluster) doors {
	t.Helper()
	var all doors
	for _, s := range c.Sites {
		p := linkproxy.New("127.0.0.1:0", strings.TrimPrefix(s.URL, "http://"), 1)
		if err := p.Listen(context.Background()); err != nil {
			t.Fatal(err)
		}
		run := e2etest.Start(p.Run)
		t.Cleanup(func() { run.End(t) })
		all = append(all, p)
	}
	return all
}

func (d doors) urls() []string {
	var urls []string
	for _, p := range d {
		urls = append(urls, "http://"+p.Addr())
	}
	return urls
}

// ServeHTTP takes PUT /doors/N with {"up": false}.
func (d doors) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var want struct{ Up bool }
	n, err := strconv.Atoi(strings.TrimPrefix(r.URL.Path, "/doors/"))
	if err != nil || n < 0 || n >= len(d) || json.NewDecoder(r.Body).Decode(&want) != nil {
		http.Error(w, "no such door", http.StatusNotFound)
		return
	}
	d[n].Set(linkproxy.State{Up: want.Up})
}

// TestJavaScriptClient: the client of client/js keeps its promises in Node
// while the ways to the nodes are cut, over WebSockets and over event streams.
//
//test:system runs Node
func TestJavaScriptClient(t *testing.T) {
	t.Parallel()
	node := need.Tool(t, "node")
	for _, file := range []string{"testdata/client.mjs", "../../../client/js/causeway.js"} {
		if _, err := os.Stat(file); err != nil { // also tells go test that the result depends on it
			t.Fatal(err)
		}
	}
	d := doorsOf(t, e2etest.NewCluster(t, 2))
	control := httptest.NewServer(d)
	t.Cleanup(control.Close)
	for _, way := range []string{"websocket", "events"} {
		args := append([]string{"testdata/client.mjs", control.URL, way}, d.urls()...)
		out, err := exec.CommandContext(t.Context(), node, args...).CombinedOutput()
		t.Logf("%s:\n%s", way, out)
		if err != nil {
			t.Fatalf("%s: %v", way, err)
		}
	}
}
