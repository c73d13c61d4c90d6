package e2etest

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/launch"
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
	nodes, err := launch.Layout(porttest.Set(t), t.TempDir(), cores, edges)
	if err != nil {
		t.Fatal(err)
	}
	f := &Fleet{t: t}
	for _, cfg := range nodes[:cores] {
		change(&cfg)
		f.Cores = append(f.Cores, NewProcess(t, cfg))
	}
	for _, cfg := range nodes[cores:] {
		f.Edges = append(f.Edges, NewProcess(t, cfg))
	}
	f.Start()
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
