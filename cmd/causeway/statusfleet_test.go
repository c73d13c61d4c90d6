package main

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/fleetview"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// TestEdgeFallsBehind: an edge that was in sync at its attach falls behind later. Only its core node can know that.
func TestEdgeFallsBehind(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 2)
	syncs := func(want string) {
		t.Helper()
		e2etest.Await(t, "the edges are "+want, func() bool {
			var view struct{ Edges []service.EdgeStatus }
			e2etest.Call(t, "GET", c.CoreURL+"/v1/cluster", nil, 200, &view)
			return len(view.Edges) == 2 && view.Edges[0].Sync+" and "+view.Edges[1].Sync == want
		})
	}
	syncs("in_sync and in_sync")
	c.Sites[0].Proxy.Set(linkproxy.State{Up: true, BytesPerSecond: 4000})
	e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]string{"id": "prices"}, 201, nil)
	for range 10 { // about 700 kB that cannot be compressed further: three minutes
		var batch []map[string]string
		for range 100 {
			var price strings.Builder
			for range 40 {
				price.WriteString(rand.Text())
			}
			batch = append(batch, map[string]string{"role": "user", "content": price.String()})
		}
		e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions+"/prices/messages", map[string]any{"messages": batch}, 201, nil)
	}
	syncs("behind and in_sync")
	e2etest.Await(t, "the status says since when", func() bool { return strings.Contains(ok(t, "status", "--node", c.CoreURL), "behind since") })
	c.Sites[0].Proxy.Set(linkproxy.State{Up: true})
	syncs("in_sync and in_sync")
}

// TestStatusStaysShort: no list of the status grows with the fleet, and each says what it has left out.
func TestStatusStaysShort(t *testing.T) {
	t.Parallel()
	show := func(shops int, all bool) string {
		s := service.Status{Core: &service.CoreStatus{}, Degraded: []service.Degradation{{Name: "disk_low"}, {Name: "edge_clocks"}}}
		cluster := clusterView{Unheard: 2, Members: []service.Member{{Node: "core-1", Role: "core"}, {Node: "core-2", Role: "core"}, {Node: "core-3", Role: "core"}}}
		for n := range shops {
			name := fmt.Sprint("till-", n)
			s.Core.Attached = append(s.Core.Attached, name)
			s.Spaces = append(s.Spaces, service.SpaceStatus{Space: fmt.Sprint("store-", n), Waiting: uint64(n)})
			s.Incomplete.Sessions++
			s.Incomplete.WaitingOps++
			s.Incomplete.List = append(s.Incomplete.List, service.IncompleteSession{Space: "store", ID: fmt.Sprint("talk-", n), WaitingOps: 1})
			cluster.Members = append(cluster.Members, service.Member{Node: name, Role: "edge"})
			cluster.Edges = append(cluster.Edges, service.EdgeStatus{Node: name, Version: fmt.Sprint("v", n), State: service.EdgeConnected,
				Condition: fleetview.Degraded, Degraded: []service.EdgeMode{{Name: "disk_low", Detail: "7 bytes"}},
				Models: []service.EdgeModel{{Model: "assistant", Serves: "large", State: service.ModelAnswering}}})
		}
		var out strings.Builder
		if err := printCluster(&out, &s, &cluster, all); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	for _, shops := range []int{fleetview.Many + 1, 2000} {
		out := show(shops, false)
		if lines := strings.Count(out, "\n"); lines > 60 || len(out) > 6000 {
			t.Errorf("%d shops give %d lines and %d bytes:\n%s", shops, lines, len(out), out)
		}
		for _, want := range []string{fmt.Sprintf("store-%d ", shops-1), fmt.Sprintf("not listed: %d spaces", shops-3),
			fmt.Sprintf("(%d not listed)", shops-3), fmt.Sprintf("and %d more that need a look", shops-10),
			fmt.Sprintf("not listed: %d nodes", shops), fmt.Sprintf("and %d more\n", shops-shownCounts), "2 more have joined", "core-3"} {
			if !strings.Contains(out, want) {
				t.Errorf("the status of %d shops lacks %q:\n%s", shops, want, out)
			}
		}
	}
	for shops, all := range map[int]bool{fleetview.Many: false, 100: true} {
		// An edge is attached, is a member, and has a row, a reason and a model.
		if out := show(shops, all); strings.Count(out, "till-") != 5*shops || strings.Contains(out, "not listed") {
			t.Errorf("%d shops, all: %t: something is left out:\n%s", shops, all, out)
		}
	}
	for _, flags := range []string{"--condition sad", "--search till --ready", "--model large --edge till-7"} {
		if code, _, errs := cli(t, "", append([]string{"status"}, strings.Fields(flags)...)...); code != exitUsage {
			t.Errorf("status %s: exit %d, %s; want a usage error", flags, code, errs)
		}
	}
}
