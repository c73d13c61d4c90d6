package e2e

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol"
)

// newShop makes a core and edges of one site that know each other, and of the core
// only its link.
func newShop(t *testing.T, tills int) *e2etest.Cluster {
	t.Helper()
	c := e2etest.NewCluster(t, 0)
	addTills(t, c, tills)
	return c
}

func addTills(t *testing.T, c *e2etest.Cluster, tills int) {
	t.Helper()
	first := ""
	for i := range tills {
		c.AddSiteWith(fmt.Sprintf("till-%d", i+1), func(cfg *edge.Config) {
			cfg.Site, cfg.Neighbours, cfg.Gossip = "shop", true, porttest.Address(t)
			if first == "" {
				first = cfg.Gossip
			} else {
				cfg.Join = []string{first}
			}
		})
	}
	e2etest.Await(t, "the tills to know each other", func() bool {
		return !slices.ContainsFunc(c.Sites, func(s *e2etest.Site) bool { return !e2etest.ViewOf(t, s.URL).Sees(tills) })
	})
}

// cutAll cuts all links, and waits until the edges have noticed it.
func cutAll(t testing.TB, c *e2etest.Cluster) {
	t.Helper()
	for _, s := range c.Sites {
		s.Cut(false)
	}
	e2etest.Await(t, "the links to be down", func() bool {
		return !slices.ContainsFunc(c.Sites, func(s *e2etest.Site) bool {
			return e2etest.ViewOf(t, s.URL).Link.State == "attached"
		})
	})
}

// follow waits for the next change behind a version and gives the version after it.
func follow(t testing.TB, node, since string) string {
	t.Helper()
	for deadline := time.Now().Add(e2etest.Timeout); ; {
		var page struct {
			Changes []struct{ Type string }
			Next    string
		}
		q := url.Values{"since": {since}, "wait": {"10s"}}
		e2etest.Call(t, "GET", node+"/v1/spaces/default/changes?"+q.Encode(), nil, 200, &page)
		if len(page.Changes) > 0 {
			return page.Next
		}
		if time.Now().After(deadline) {
			t.Fatalf("nothing new at %s within %v", node, e2etest.Timeout)
		}
	}
}

// Tills without the core see each other's turns, and the first uplink that returns
// carries everything to the core, under its true origins.
//
//test:system gossip needs UDP sockets
func TestNeighboursWithoutTheCore(t *testing.T) {
	t.Parallel()
	c := newShop(t, 3)
	one, two, three := c.Sites[0], c.Sites[1], c.Sites[2]
	e2etest.Call(t, "POST", one.URL+e2etest.Sessions, map[string]any{"id": "s1"}, 201, nil)
	c.Converge("default", c.URLs()...)
	cutAll(t, c)
	var want []e2etest.Message
	turn := func(from, at *e2etest.Site, text string) time.Duration {
		since := e2etest.VersionOf(t, at.URL)
		seen := make(chan time.Time, 1)
		go func() {
			defer close(seen)
			follow(t, at.URL, since)
			seen <- time.Now()
		}()
		began := time.Now()
		want = append(want, e2etest.Say(t, from.URL, "s1", "user", text))
		return (<-seen).Sub(began)
	}
	turn(one, two, "first") // from here on they ask each other
	var took []time.Duration
	for i := range 150 {
		took = append(took, turn(one, two, fmt.Sprint("from one ", i)), turn(two, one, fmt.Sprint("from two ", i)))
	}
	slices.Sort(took)
	within := 0
	for _, d := range took {
		if d <= 100*time.Millisecond {
			within++
		}
	}
	t.Logf("append at one till to visible at the other, %d turns: p50 %v, p99 %v, max %v, %d within 100ms",
		len(took), took[len(took)/2], took[len(took)*99/100], took[len(took)-1], within)
	here := e2etest.Converge(t, "default", one.URL, two.URL, three.URL)

	three.Cut(true)
	if there := e2etest.Converge(t, "default", three.URL, c.CoreURL); there != here {
		t.Errorf("the core has %+v, want %+v", there, here)
	}
	for i, m := range e2etest.Messages(t, c.CoreURL, "default", "s1") {
		if m.ID != want[i].ID || m.Origin != want[i].Origin {
			t.Fatalf("message %d at the core is %s of %s, want %s of %s", i, m.ID, m.Origin, want[i].ID, want[i].Origin)
		}
	}
	one.Cut(true)
	two.Cut(true)
	e2etest.Say(t, c.CoreURL, "s1", "assistant", "welcome back")
	c.Converge("default", c.URLs()...)
}

// A till is put back from a snapshot of its machine while the core is away, which
// nobody could tell it. Its neighbour has what it wrote since, and has answered that;
// the till gets it back, uses no number again, and nothing is lost or renamed.
//
//test:system gossip needs UDP sockets
func TestTillPutBackWithoutTheCore(t *testing.T) {
	t.Parallel()
	c := newShop(t, 2)
	b := e2etest.NewBook(t)
	one, two := c.Sites[0], c.Sites[1]
	b.Write(one.URL, "before", 5)
	c.Converge("default", c.URLs()...)
	cutAll(t, c)
	b.Write(one.URL, "a", 5)
	one.Run.End(t)
	snapshot := filepath.Join(c.Dir, "snapshot")
	e2etest.CopyTo(t, snapshot, one.Dir)
	c.StartSite(one)
	b.Write(one.URL, "a", 10)
	e2etest.Converge(t, "default", one.URL, two.URL)
	b.Write(two.URL, "a", 5)
	one.Run.End(t)
	e2etest.Remove(t, one.Dir)
	e2etest.CopyTo(t, one.Dir, snapshot)
	e2etest.LooksTheSame(t, one.Dir)
	c.StartSite(one)
	b.By = "again" // it knows nothing of what it said last, and its clock begins where it began then
	b.Write(one.URL, "a", 7)
	b.Write(one.URL, "before", 7)
	e2etest.Converge(t, "default", one.URL, two.URL)
	b.Check(one.URL, two.URL)

	two.Cut(true)
	e2etest.Converge(t, "default", two.URL, c.CoreURL)
	one.Cut(true)
	b.Write(one.URL, "a", 3)
	c.Converge("default", c.URLs()...)
	b.Check(c.URLs()...)
}

// Whoever is no neighbour is turned away, whatever it sends.
//
//test:system gossip needs UDP sockets
func TestNeighboursRefuseStrangers(t *testing.T) {
	t.Parallel()
	till := newShop(t, 1).Sites[0]
	question := func(cluster string) []byte {
		data, err := protocol.AppendMessage(nil, protocol.Attach{Request: 1, Node: "till-9", Instance: "i", Cluster: cluster})
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	const wire = "application/x-causeway"
	for _, c := range []struct {
		what, kind string
		data       []byte
		want       int
	}{
		{"a page's form", "text/plain", question("causeway"), http.StatusUnsupportedMediaType},
		{"noise", wire, []byte("noise"), http.StatusBadRequest},
		{"too much", wire, make([]byte, protocol.MaxMessageBytes+1), http.StatusRequestEntityTooLarge},
		{"another cluster", wire, question("other"), http.StatusForbidden},
		{"a neighbour that wants nothing", wire, question("causeway"), http.StatusNoContent},
	} {
		res, err := http.Post(till.URL+"/v1/sync/pull?alone=true", c.kind, bytes.NewReader(c.data))
		if err != nil {
			t.Fatalf("%s: %v", c.what, err)
		}
		if res.Body.Close(); res.StatusCode != c.want {
			t.Errorf("%s: got %s, want %d", c.what, res.Status, c.want)
		}
	}
}
