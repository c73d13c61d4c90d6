package e2e

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// TestLostWriteTurnsUp: an edge gives up two damaged ops, the opening of a session and a message, which only its
// neighbour has. The core takes the stand-ins. When the neighbour is back, all nodes show the message.
//
// An edge waits a minute before it gives up, so the test makes that step itself while the edge is stopped.
func TestLostWriteTurnsUp(t *testing.T) { e2etest.Virtual(t, testLostWriteTurnsUp) }

func testLostWriteTurnsUp(t *testing.T) {
	c := e2etest.NewFounded(t, 2)
	author, neighbour := c.Sites[0], c.Sites[1]
	neighbour.Run.End(t)
	author.Cut(false)
	lost := strings.Repeat("lost words ", 200)
	e2etest.Call(t, http.MethodPost, author.URL+e2etest.Sessions, map[string]any{"id": "s"}, http.StatusCreated, nil)
	for _, text := range []string{"before", lost, "after"} {
		e2etest.Say(t, author.URL, "s", "user", text)
	}
	author.Run.End(t)

	var frames []*protocol.Frame
	withStore(t, author, func(n *node.Node) error {
		return n.View(func(r session.Reader) (err error) {
			frames, _, _, err = replica.Missing(r, "default", vclock.Vector{}, replica.Budget{Ops: 99, Bytes: 1 << 20})
			return err
		})
	})
	withStore(t, neighbour, func(n *node.Node) error {
		_, refused, err := n.Ingest(t.Context(), frames, nil)
		return errors.Join(err, errors.Join(refused...))
	})
	e2etest.Damage(t, author.Dir, lost)
	withStore(t, author, func(n *node.Node) error {
		feed := frames[0].Feed
		err := n.Update(t.Context(), func(tx session.Tx) error { // the opening is too small for the value log
			return tx.Put(session.OpKey(feed.Space, feed.Origin, 1), []byte("no record"))
		})
		uplink.Abandon(rewriter{t, n}, protocol.OpAsk{Feed: feed, Seq: 3}, func(protocol.Feed) vclock.Seq { return 0 }, nil, func(origins.Reissued) {})
		return err
	})

	shows := func(t *testing.T, url string, want ...string) {
		t.Helper()
		got := e2etest.Texts(e2etest.Messages(t, url, "default", "s"))
		for i := range got {
			got[i] = strings.Trim(got[i], `"`)
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("%s shows %.20q, want %.20q", url, got, want)
		}
	}
	author.Cut(true)
	c.StartSite(author)
	e2etest.Converge(t, "default", author.URL, c.CoreURL)
	shows(t, c.CoreURL, "after", "before")

	c.StartSite(neighbour)
	e2etest.Converge(t, "default", neighbour.URL, c.CoreURL, author.URL)
	for _, url := range c.URLs() {
		shows(t, url, "after", "before", lost)
		if e2etest.StatusOf(t, url).InMode("feed_forked") {
			t.Errorf("%s reports a fork", url)
		}
	}
}

// withStore opens the store of a stopped edge as a node without a core.
func withStore(t *testing.T, s *e2etest.Site, do func(*node.Node) error) {
	t.Helper()
	n, err := node.Open(node.Config{Name: s.Name, Role: node.Standalone{}, Cluster: s.Config.ClusterName, Spaces: []string{node.AllSpaces},
		Store: store.DefaultOptions(s.Dir), Sweep: time.Hour, Log: e2etest.LogOf(t), Clock: s.Config.Clock,
		Read: clock.ReaderFrom(e2etest.Context(t))})
	if err != nil {
		t.Fatal(err)
	}
	run := e2etest.Start(n.Run)
	err = do(n)
	run.End(t)
	if err := errors.Join(err, n.Close()); err != nil {
		t.Fatal(err)
	}
}

// rewriter implements [origins.Rewriter] over a node.
type rewriter struct {
	t *testing.T
	n *node.Node
}

func (r rewriter) Rewrite(what origins.Rewrite, then func(origins.Reissued, error)) {
	done, err := r.n.Rewrite(r.t.Context(), what)
	if err != nil {
		r.t.Error(err)
	}
	then(done, err)
}

func (r rewriter) Lost(l origins.Loss) { r.n.Lost(r.t.Context(), l) }
