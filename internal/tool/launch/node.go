package launch

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/causeway-sync/causeway/internal/node/compaction"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

// Node describes a node. Most fields are the configuration keys of the same name. A field that is zero gives no flag,
// so a Node can also describe a node of an earlier release.
type Node struct {
	Binary          string // the causeway program
	Role            string // "core" or "edge"
	Node, Data, API string
	Gossip, Site    string
	Join            []string
	Sync            syncconfig.Keys
	Privacy         compaction.Config
	Log             string
	Flags           []string // further flags, which win over the fields

	// Only for a core node.
	NATS, Cluster string
	Peers         []string
	Nodes         int
	Retention     config.Duration
	StreamBytes   config.Bytes

	// Only for an edge.
	Core      []string // none: the edge runs alone, and does not try the default address
	Spaces    []string
	GuestIdle string
}

// URL returns the address of the node's API.
func (n Node) URL() string { return "http://" + n.API }

// Args returns the arguments with which the binary runs the node.
func (n Node) Args() []string {
	args := []string{n.Role}
	add := func(key string, values ...string) {
		if text := strings.Join(values, ","); text != "" {
			args = append(args, "--"+config.FlagName(key)+"="+text)
		}
	}
	add("node", n.Node)
	add("data", n.Data)
	add("api", n.API)
	add("gossip", n.Gossip)
	add("site", n.Site)
	add("join", n.Join...)
	add("log", n.Log)
	role := syncconfig.Edge
	if n.Role == "core" {
		role = syncconfig.Core
		add("nats", n.NATS)
		add("cluster", n.Cluster)
		add("peers", n.Peers...)
		add("nodes", unlessZero(n.Nodes))
		add("retention", unlessZero(n.Retention))
		add("stream_bytes", unlessZero(n.StreamBytes))
	} else {
		args = append(args, "--core="+strings.Join(n.Core, ","))
		add("spaces", n.Spaces...)
		add("guest_idle", n.GuestIdle)
	}
	for _, e := range append(config.Changed(n.Sync.For(role), syncconfig.Default()), config.Changed(n.Privacy, compaction.Config{})...) {
		add(e.Key, e.Text)
	}
	return append(args, n.Flags...)
}

func unlessZero[T comparable](value T) string {
	var zero T
	if value == zero {
		return ""
	}
	return fmt.Sprint(value)
}

// Layout describes a cluster on loopback: core-1, core-2 and so on, then edge-1, edge-2 and so on. Each edge knows all
// core nodes. The data directories are below dir, and the ports are reserved in the given set.
func Layout(reserved *ports.Set, dir string, cores, edges int) (nodes []Node, err error) {
	address := func() string {
		addr, failed := reserved.Address(ports.Loopback)
		err = errors.Join(err, failed)
		return addr
	}
	node := func(role string, i int) Node {
		name := fmt.Sprintf("%s-%d", role, i+1)
		return Node{Role: role, Node: name, Data: filepath.Join(dir, name), API: address()}
	}
	peers, urls := make([]string, cores), make([]string, cores)
	for i := range cores {
		n := node("core", i)
		n.NATS, n.Cluster = address(), address()
		peers[i], urls[i] = n.Cluster, "nats://"+n.NATS
		if cores > 1 {
			n.Peers = peers
		}
		nodes = append(nodes, n)
	}
	for i := range edges {
		n := node("edge", i)
		n.Core = urls
		nodes = append(nodes, n)
	}
	return nodes, err
}
