package e2e

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// cutOffEdge gives a cluster whose only edge had everything when its link was cut.
func cutOffEdge(t *testing.T) (*e2etest.Cluster, *e2etest.Site) {
	t.Helper()
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	e2etest.Await(t, "the edge to be attached", func() bool { return e2etest.StatusOf(t, s.URL).Link.State == "attached" })
	c.Converge("default", c.URLs()...)
	s.Cut(false)
	e2etest.Await(t, "the edge to be cut off", func() bool { return e2etest.StatusOf(t, s.URL).Link.State != "attached" })
	return c, s
}

// TestCutOffEdgeDeniesNoSession: an edge that lacks what a client's version names does not say that the session does
// not exist. Without a version it does, and it opens new sessions.
func TestCutOffEdgeDeniesNoSession(t *testing.T) {
	e2etest.Virtual(t, testCutOffEdgeDeniesNoSession)
}

func testCutOffEdgeDeniesNoSession(t *testing.T) {
	c, s := cutOffEdge(t)
	s.Run.End(t)
	opened := e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil, "Causeway-Durability", "core")
	version := opened.Get("Causeway-Version")
	c.StartSite(s)

	var p client.Problem
	h := e2etest.Call(t, "GET", s.URL+e2etest.Sessions+"/s", nil, 503, &p, "Causeway-Version", version)
	if p.Code != "session_away" || h.Get("Causeway-Behind") != "true" || h.Get("Retry-After") == "" {
		t.Errorf("got %+v with headers %v, want session_away, Causeway-Behind and Retry-After", p, h)
	}
	e2etest.Call(t, "GET", s.URL+e2etest.Sessions+"/new", nil, 404, nil)
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "new"}, 201, nil, "Causeway-Version", version)
	e2etest.Say(t, s.URL, "new", "user", "hello")

	s.Cut(true)
	c.Converge("default", c.URLs()...)
	e2etest.Call(t, "GET", s.URL+e2etest.Sessions+"/s", nil, 200, nil, "Causeway-Version", version)
	e2etest.Call(t, "GET", s.URL+e2etest.Sessions+"/never", nil, 404, nil, "Causeway-Version", version)
}

// TestOutboxGoesOnAtACutOffEdge: when the node of a conversation is gone, an outbox goes on with it at an edge that
// never had it, and begins new ones there. A read of that conversation is not told that there is none.
func TestOutboxGoesOnAtACutOffEdge(t *testing.T) {
	e2etest.Virtual(t, testOutboxGoesOnAtACutOffEdge)
}

func testOutboxGoesOnAtACutOffEdge(t *testing.T) {
	c, s := cutOffEdge(t)
	cl, err := client.New(c.CoreURL, s.URL)
	if err != nil {
		t.Fatal(err)
	}
	box, err := client.OpenOutbox(cl, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	sent := make(chan client.Sent, 3)
	running := e2etest.Start(func(ctx context.Context) error {
		if err := box.Run(ctx, func(s client.Sent) { sent <- s }); ctx.Err() == nil {
			return err
		}
		return nil
	})
	defer running.End(t)
	say := func(session, text string) {
		t.Helper()
		if _, err := box.Append(cl.Session("default", session), client.Draft{Role: "user", Content: []byte(strconv.Quote(text))}); err != nil {
			t.Fatal(err)
		}
		e2etest.Await(t, "the outbox to send "+text, func() bool { return len(sent) > 0 })
		if s := <-sent; s.Err != nil {
			t.Fatalf("%s: %v", text, s.Err)
		}
	}
	say("old", "at the core")
	old := cl.Session("default", "old")
	if _, err := old.Append(e2etest.Context(t), client.Draft{Role: "user", Content: []byte(`"also there"`)}); err != nil {
		t.Fatal(err)
	}
	c.Core.End(t)

	cl.Tries = 2 // one for each node
	_, err = old.Document(e2etest.Context(t))
	if !client.IsCode(err, "session_away") {
		t.Errorf("reading the conversation of the node that is gone: %v, want session_away", err)
	}
	if status, code := e2etest.Do(t, "GET", s.URL+e2etest.Sessions+"/new", nil, nil); status != http.StatusNotFound {
		t.Errorf("a new name: %d %s, want 404", status, code)
	}
	say("old", "at the edge")
	say("new", "hello")

	c.StartCore()
	s.Cut(true)
	c.Converge("default", c.URLs()...)
	got := e2etest.Texts(e2etest.Messages(t, s.URL, "default", "old"))
	if slices.Sort(got); !slices.Equal(got, []string{`"also there"`, `"at the core"`, `"at the edge"`}) {
		t.Errorf("the conversation has %v, want the three messages of both nodes", got)
	}
}
