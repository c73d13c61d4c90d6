package releases

import (
	"os/exec"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// Node is a node that keeps its directory and addresses while binaries of different releases run it.
type Node struct {
	launch.Node
	URL string

	t       testing.TB
	process *launch.Process // nil while the node is stopped
}

// NewCore prepares a single core node.
func NewCore(t testing.TB, name string) *Node {
	t.Helper()
	return newNode(t, launch.Node{Role: "core", Node: name, Data: t.TempDir(), API: porttest.Address(t),
		NATS: porttest.Address(t), Cluster: porttest.Address(t)})
}

// NewEdge prepares an edge that carries all spaces, and connects to the core nodes with the given NATS addresses.
func NewEdge(t testing.TB, name string, cores ...string) *Node {
	t.Helper()
	cfg := launch.Node{Role: "edge", Node: name, Data: t.TempDir(), API: porttest.Address(t), Spaces: []string{"*"}}
	for _, address := range cores {
		cfg.Core = append(cfg.Core, "nats://"+address)
	}
	return newNode(t, cfg)
}

func newNode(t testing.TB, cfg launch.Node) *Node {
	cfg.Log, cfg.Flags = nodetest.Level(), append(cfg.Flags, "--clock.chrony=off")
	return &Node{Node: cfg, URL: cfg.URL(), t: t}
}

// Start runs the node with a binary until Stop or the end of the test, and waits until the node is ready.
func (n *Node) Start(binary string) *Node {
	n.t.Helper()
	startAll(binary, n)
	return n
}

// startAll is Start for nodes that need each other to become ready.
func startAll(binary string, nodes ...*Node) {
	for _, n := range nodes {
		n.spawn(binary)
	}
	for _, n := range nodes {
		e2etest.AwaitReady(n.t, n.URL)
	}
}

// spawn starts the process, and does not wait.
func (n *Node) spawn(binary string) {
	n.Binary = binary
	n.process = nodetest.Start(n.t, n.Node.Node, exec.Command(binary, n.Args()...))
	n.t.Cleanup(n.Stop)
}

// Stop stops the node by SIGTERM, if it runs. The node must exit with status 0.
func (n *Node) Stop() {
	if n.process == nil {
		return
	}
	if err := n.process.Stop(nodetest.Timeout); err != nil {
		n.t.Errorf("%s, run by %s: %v", n.Node.Node, n.Binary, err)
	}
	n.process = nil
}
