package e2etest

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// Fleet is a core and edges in processes of their own.
type Fleet struct {
	t     testing.TB
	Cores []*Process
	Edges []*Process
}

// NewFleet starts cores core nodes (1 or 3) and edges.
func NewFleet(t testing.TB, cores, edges int) *Fleet {
	t.Helper()
	return NewFleetWith(t, cores, edges, func(*NodeConfig) {})
}

// NewFleetWith is NewFleet with what differs at the core nodes.
func NewFleetWith(t testing.TB, cores, edges int, change func(*NodeConfig)) *Fleet {
	t.Helper()
	f := &Fleet{t: t}
	dir := t.TempDir()
	var peers, nats []string
	for range cores {
		peers, nats = append(peers, porttest.Address(t)), append(nats, porttest.Address(t))
	}
	for i := range cores {
		name := fmt.Sprintf("core-%d", i+1)
		cfg := NodeConfig{Role: "core", Node: name, Data: filepath.Join(dir, name), API: porttest.Address(t), NATS: nats[i]}
		if cores > 1 {
			cfg.Cluster, cfg.Peers = peers[i], peers
		}
		change(&cfg)
		f.Cores = append(f.Cores, NewProcess(t, cfg))
	}
	for i := range nats {
		nats[i] = "nats://" + nats[i]
	}
	for i := range edges {
		name := fmt.Sprintf("edge-%d", i+1)
		f.Edges = append(f.Edges, NewProcess(t, NodeConfig{
			Role: "edge", Node: name, Data: filepath.Join(dir, name), API: porttest.Address(t), Core: nats}))
	}
	for _, p := range f.All() {
		p.Start()
	}
	return f
}

// All gives the core nodes and then the edges.
func (f *Fleet) All() []*Process { return append(append([]*Process{}, f.Cores...), f.Edges...) }

// URLs gives the addresses of All.
func (f *Fleet) URLs() []string {
	var urls []string
	for _, p := range f.All() {
		urls = append(urls, p.URL())
	}
	return urls
}

// Converge waits until all nodes of the fleet have the same digest.
func (f *Fleet) Converge() Digest {
	f.t.Helper()
	return Converge(f.t, "default", f.URLs()...)
}

// Start starts all nodes.
func (f *Fleet) Start() {
	f.t.Helper()
	for _, p := range f.All() {
		p.Start()
	}
}

// Terminate asks all nodes to end, one after the other, and fails the test for a bad end.
func (f *Fleet) Terminate() {
	f.t.Helper()
	for _, p := range f.All() {
		if err := p.Terminate(); err != nil {
			f.t.Errorf("end of %s: %v", p.Config.Node, err)
		}
	}
}

// ClusterView is the part of a node's view of the cluster that the tests look at.
type ClusterView struct {
	Link    struct{ State, Core string }
	Core    struct{ Quorum bool }
	Members []struct{ Node, State string }
}

// ViewOf gives what a node says of its cluster.
func ViewOf(t testing.TB, node string) (v ClusterView) {
	t.Helper()
	Call(t, "GET", node+"/v1/cluster", nil, 200, &v)
	return v
}

// Sees reports whether a node knows that n nodes run, itself included.
func (v ClusterView) Sees(n int) bool {
	for _, m := range v.Members {
		if m.State != "away" {
			n--
		}
	}
	return n == 0
}

// Within waits until so, and returns how long it took.
func (f *Fleet) Within(what string, so func() bool) time.Duration {
	f.t.Helper()
	began := time.Now()
	for !so() {
		if time.Since(began) > Timeout {
			for _, p := range f.All() {
				f.t.Logf("%s: %+v", p.Config.Node, ViewOf(f.t, p.URL()))
			}
			f.t.Fatalf("%s: not within %v", what, Timeout)
		}
		<-time.After(20 * time.Millisecond)
	}
	return time.Since(began)
}
