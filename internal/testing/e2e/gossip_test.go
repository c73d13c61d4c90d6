package e2e

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// newFinders makes a cluster whose nodes know one gossip address each: a core node
// that of the next one, an edge that of a core node.
func newFinders(t *testing.T, cores, edges int) *e2etest.Fleet {
	t.Helper()
	f := e2etest.NewFleet(t, 0, 0)
	dir := t.TempDir()
	for i := range cores + edges {
		cfg := e2etest.NodeConfig{Role: "core", Node: fmt.Sprintf("core-%d", i+1), Nodes: cores}
		if i >= cores {
			cfg = e2etest.NodeConfig{Role: "edge", Node: fmt.Sprintf("edge-%d", i-cores+1)}
		}
		cfg.Data = filepath.Join(dir, cfg.Node)
		p := e2etest.NewProcess(t, cfg)
		move(t, p)
		if cfg.Role == "core" {
			f.Cores = append(f.Cores, p)
		} else {
			f.Edges = append(f.Edges, p)
		}
	}
	for i, p := range f.All() {
		if cores > 1 || i > 0 {
			p.Config.Join = []string{f.Cores[(i+1)%cores].Config.Gossip}
		}
	}
	return f
}

// move gives a node that does not run other addresses.
func move(t testing.TB, p *e2etest.Process) {
	p.Config.API, p.Config.Gossip = porttest.Address(t), porttest.Address(t)
	if p.Config.Role == "core" {
		p.Config.NATS, p.Config.Cluster = porttest.Address(t), porttest.Address(t)
	}
}

// whole waits until each node knows of all others, and the edges are attached to
// a core with a quorum.
func whole(t testing.TB, f *e2etest.Fleet) (known, ready time.Duration) {
	t.Helper()
	all := f.All()
	began := time.Now()
	f.Within("all know of each other", func() bool {
		for _, p := range all {
			if !e2etest.ViewOf(t, p.URL()).Sees(len(all)) {
				return false
			}
		}
		return true
	})
	known = time.Since(began)
	f.Within("all are attached", func() bool {
		for _, p := range all {
			if v := e2etest.ViewOf(t, p.URL()); !v.Core.Quorum && v.Link.State != "attached" {
				return false
			}
		}
		return true
	})
	return known, time.Since(began)
}

// agree has what is written at the last edge arrive everywhere.
func agree(t testing.TB, f *e2etest.Fleet, session string) {
	t.Helper()
	last := f.Edges[len(f.Edges)-1]
	e2etest.Call(t, "POST", last.URL()+"/v1/spaces/default/sessions", map[string]any{"id": session}, 201, nil)
	f.Converge()
}

// TestFindEachOther: edges that know one gossip address, of the core node or of
// a neighbour, find the core, and again when all have come back at other addresses,
// but for the one where the core node gossips.
//
//test:system runs nodes as processes
func TestFindEachOther(t *testing.T) {
	t.Parallel()
	f := newFinders(t, 1, 2)
	f.Edges[1].Config.Join = []string{f.Edges[0].Config.Gossip}
	f.Start()
	whole(t, f)
	agree(t, f, "hello")
	f.Terminate()
	stays := f.Cores[0].Config.Gossip
	for _, p := range f.All() {
		move(t, p)
	}
	f.Cores[0].Config.Gossip = stays
	f.Start()
	whole(t, f)
	agree(t, f, "again")
}
