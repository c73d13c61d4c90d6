package peers

import (
	"fmt"
	"testing"
	"time"
)

const gossipSpan = 2 * time.Hour // that is counted

// TestIdleGossip counts what an edge and its core node tell each other while nothing changes. What the edge
// tells is flat. The answer grows with the fleet until the books are full. The calls do not become more.
func TestIdleGossip(t *testing.T) {
	t.Parallel()
	const n, mostCalls = MaxPeers / 10, int(gossipSpan / (visitEvery / 2))
	perCall, told := make(map[int]int), make(map[int]int)
	for _, edges := range []int{n, 10 * n, 100 * n} {
		calls, bytes, sent := idleGossip(t, edges)
		perCall[edges], told[edges] = bytes/calls, sent/calls
		if told[edges] != told[n] {
			t.Errorf("an edge tells %d B among %d edges and %d B among %d", told[n], n, told[edges], edges)
		}
		daily := float64(bytes) * float64(24*time.Hour/gossipSpan) / 1e6
		t.Logf("%d edges: %d calls of %d B, %d B of them sent, %.1f MB a day",
			edges, calls, perCall[edges], told[edges], daily)
		if calls > mostCalls {
			t.Errorf("among %d edges one makes %d calls, want at most %d", edges, calls, mostCalls)
		}
	}
	if few, many := perCall[n], perCall[10*n]; many > 10*few {
		t.Errorf("a call takes %d B among %d edges and %d B among ten times as many", few, n, many)
	}
	if full, beyond := perCall[10*n], perCall[100*n]; beyond > full+full/10 {
		t.Errorf("a call takes %d B among %d edges and %d B among ten times as many", full, 10*n, beyond)
	}
}

// idleGossip gives the calls of one of so many edges, each at a site of its own, and the bytes of the books that
// go both ways, uncompressed; sent are those of the edge.
func idleGossip(t *testing.T, edges int) (calls, bytes, sent int) {
	t.Helper()
	till := func(i int) Card { return edgeCard(fmt.Sprintf("till-%04d", i), fmt.Sprintf("shop-%04d", i)) }
	core, edge := newBook(coreCard("core-1")), newBook(till(0))
	for i := range edges {
		if err := core.hear(till(i)); err != nil {
			t.Fatal(err)
		}
	}
	settled := epoch.Add(2 * visitEvery) // the first calls come faster
	for now := epoch; now.Sub(settled) < gossipSpan; {
		called, due := edge.Next(now, []string{core.Self().Gossip})
		for range called {
			up, down := edge.TellCalled(now), core.Tell(now)
			if _, err := core.Told(now, up); err != nil {
				t.Fatal(err)
			}
			if _, err := edge.Told(now, down); err != nil {
				t.Fatal(err)
			}
			if now.After(settled) {
				calls, bytes, sent = calls+1, bytes+len(up)+len(down), sent+len(up)
			}
		}
		now = due
	}
	return calls, bytes, sent
}

// TestTellCalled: an edge tells of its site and the core, and of everybody while it has no core node.
func TestTellCalled(t *testing.T) {
	t.Parallel()
	edge := newBook(edgeCard("till-1", "ham"))
	for _, c := range []Card{coreCard("core-1"), edgeCard("till-2", "ham"), edgeCard("till-3", "ber")} {
		if err := edge.hear(c); err != nil {
			t.Fatal(err)
		}
	}
	for cut, want := range map[bool]string{
		false: "[core-1 core-2 till-1 till-2]",
		true:  "[core-1 core-2 till-1 till-2 till-3]",
	} {
		edge.SetCut(epoch, cut)
		called := newBook(coreCard("core-2"))
		if _, err := called.Told(epoch, edge.TellCalled(epoch)); err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, m := range called.Members(epoch) {
			names = append(names, m.Node)
		}
		if fmt.Sprint(names) != want {
			t.Errorf("cut %v: the called node knows %v, want %s", cut, names, want)
		}
	}
}
