package core

import (
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// nodeNamed gives a node as administrators are shown it.
func (f *founded) nodeNamed(t *testing.T, name string, ask trust.AdminAsk) *trust.AdminNode {
	t.Helper()
	told, err := link.Administer(t.Context(), f.data, ask)
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range told.Nodes {
		if n.Name == name {
			return &n
		}
	}
	return nil
}

// TestNodesSeen: when a node was connected last is known after it has gone, also after a
// restart of the core node.
func TestNodesSeen(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	f, stop := startCore(t, data, porttest.Address(t))
	began := time.Now().Truncate(time.Second)
	_, never := f.join(t, "till-8")
	_, till := f.join(t, "till-7")
	nc, err := dial(f.addr, till.ToCore())
	if err != nil {
		t.Fatal(err)
	}
	if n := f.nodeNamed(t, "till-7", trust.AdminAsk{}); n.State != "connected" || n.Seen.Before(began) {
		t.Errorf("a node that is connected: %+v", n)
	}
	if n := f.nodeNamed(t, "till-7", trust.AdminAsk{Unseen: 1}); n != nil {
		t.Errorf("a node that is connected was not seen: %+v", n)
	}
	nc.Close()
	stop()
	f, _ = startCore(t, data, porttest.Address(t))
	if n := f.nodeNamed(t, "till-7", trust.AdminAsk{Unseen: 1}); n == nil || n.State != "away" || n.Seen.Before(began) || n.Joined.Before(began) {
		t.Errorf("a node that is away: %+v", n)
	}
	if n := f.nodeNamed(t, never.Who.Name, trust.AdminAsk{}); n == nil || !n.Seen.IsZero() {
		t.Errorf("a node that was never connected: %+v", n)
	}
	if n := f.nodeNamed(t, "till-7", trust.AdminAsk{Unseen: time.Hour}); n != nil {
		t.Errorf("not seen for an hour: %+v", n)
	}
}

// The alert CausewayEdgeNeverAttached fires for an unheard edge without a time at which it was heard.
func TestEdgesWithoutAReport(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	f, _ := startCore(t, data, porttest.Address(t))
	heard := map[string]bool{"unstarted": false, "refused": false, "silent": true}
	for name := range heard {
		f.join(t, name)
	}
	f.seen.Note(time.Now(), "refused")
	f.seen.Note(time.Now().Add(-health.ReportKept-time.Hour), "silent")
	ask, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+f.Addr()+"/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}
	res, err := http.DefaultClient.Do(ask)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	page, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range heard {
		has := func(metric string) bool { return strings.Contains(string(page), metric+`{node="`+name+`"}`) }
		if unheard, got := has("causeway_edge_unheard"), has("causeway_edge_last_heard_seconds"); !unheard || got != want {
			t.Errorf("%s: unheard %v, with a time %v; want true, %v", name, unheard, got, want)
		}
	}
}
