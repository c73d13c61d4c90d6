package live

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"slices"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/sim/plan"
)

// routeHost is where core nodes listen for each other. They tell one another
// where a third one listens, as seen from the proxy that it was reached through,
// which is loopback: nothing listens there, so that every route leads through a
// proxy. It is the usual loopback address where the system has no other.
const routeHost = "127.0.0.2"

const loopback = "127.0.0.1"

// addresses are where a node listens.
type addresses struct{ api, nats, cluster, gossip string }

// place decides where a node listens.
func (r *run) place(ctx context.Context, lane string, n *plan.NodePlan) (a addresses, err error) {
	if r.ns != nil {
		host, err := r.ns.add(ctx, lane)
		if err != nil {
			return a, err
		}
		return addresses{api: host + ":7101", nats: host + ":7201", cluster: host + ":7301", gossip: host + ":7401"}, nil
	}
	if a.api, err = r.ports.Address(loopback); err != nil {
		return a, err
	}
	if !n.Core {
		if n.Site != "" {
			a.gossip, err = r.ports.Address(loopback)
		}
		return a, err
	}
	if a.nats, err = r.ports.Address(loopback); err != nil {
		return a, err
	}
	if a.cluster, err = r.ports.Address(routeHost); err != nil {
		r.notes.note("core nodes may find ways around the proxies: there is no second loopback address")
		a.cluster, err = r.ports.Address(loopback)
	}
	return a, err
}

// found makes all nodes of the plan and the wires between them. Nothing runs yet
// but proxies.
func (r *run) found(ctx context.Context) error {
	places := map[string]addresses{}
	for _, n := range r.plan.Nodes {
		a, err := r.place(ctx, n.Name, &n)
		if err != nil {
			return err
		}
		places[n.Name] = a
		if n.Core {
			r.cores = append(r.cores, n.Name)
		}
	}
	r.places = places
	for _, n := range r.plan.Nodes {
		m, err := r.newMember(ctx, n, n.Name, places[n.Name])
		if err != nil {
			return err
		}
		r.add(m)
		if n.Core && r.lastMap() != nil {
			if err := r.openSwitchboard(ctx, n.Name); err != nil {
				return err
			}
		}
	}
	return nil
}

// newMember makes a node that does not run yet.
func (r *run) newMember(ctx context.Context, n plan.NodePlan, lane string, a addresses) (*member, error) {
	m := &member{lane: lane, plan: n, dir: filepath.Join(r.dir, lane), api: a.api}
	ways, err := r.wire(ctx, n, lane)
	if err != nil {
		return nil, err
	}
	node := launch.Node{Node: n.Name, Data: m.dir, API: a.api, Log: "debug", Sync: r.plan.Config, Flags: []string{"--cluster-name", clusterName}}
	flag := func(wanted bool, words ...string) {
		if wanted {
			node.Flags = append(node.Flags, words...)
		}
	}
	flag(r.ns != nil, "--insecure")
	if n.Core {
		node.Role, node.NATS, node.Cluster, node.Peers = "core", a.nats, a.cluster, ways
		node.StreamBytes, node.Retention = 1e9, config.Duration(r.plan.Retention)
		flag(r.plan.PackFrames, "--pack-frames")
		flag(r.lastMap() != nil, "--advertise", farHost)
	} else {
		node.Role, node.Core, node.Spaces, node.GuestIdle = "edge", ways, append([]string{"default"}, n.Spaces...), n.Guests.String()
		if n.Site != "" {
			node.Site, node.Gossip, node.Join = n.Site, a.gossip, r.beside(&n)
		}
		flag(n.Site != "", "--neighbours")
		flag(n.Compress, "--compress", "on")
	}
	m.command = append([]string{r.opt.Binary}, node.Args()...)
	if r.ns != nil {
		m.command = append(r.ns.exec(lane), m.command...)
	}
	return m, nil
}

// beside gives where the other edges of an edge's site gossip.
func (r *run) beside(n *plan.NodePlan) []string {
	var list []string
	for _, o := range r.plan.Nodes {
		if o.Site == n.Site && o.Name != n.Name {
			list = append(list, r.places[o.Name].gossip)
		}
	}
	return list
}

// clusterName is that of all clusters here; each has ports of its own.
const clusterName = "live"

// wire lays the wires of a node and gives the addresses that it is to dial in its own region.
func (r *run) wire(ctx context.Context, n plan.NodePlan, lane string) ([]string, error) {
	listen := net.JoinHostPort(loopback, "0")
	if r.ns != nil {
		listen = net.JoinHostPort(r.ns.gateway, "0")
	}
	var ways []string
	for _, c := range r.cores {
		if c == n.Name {
			continue
		}
		near := slices.Contains(ownCores(r.plan, &n), c)
		w := &wire{from: n.Name, to: c, owner: lane, routes: n.Core && near}
		target := r.places[c].nats
		if w.routes {
			target = r.places[c].cluster
		}
		addr, err := r.net.lay(ctx, w, listen, target)
		if err != nil {
			return nil, err
		}
		if !n.Core {
			addr = "nats://" + addr
		}
		if near {
			ways = append(ways, addr)
		}
	}
	return ways, nil
}

func (r *run) add(m *member) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.members = append(r.members, m)
}

// everybody gives all nodes, clones too, that are not gone.
func (r *run) everybody() []*member {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.members), (*member).isGone)
}

// named gives the nodes of a fault that are not gone.
func (r *run) named(names []string) []*member {
	return slices.DeleteFunc(r.everybody(), func(m *member) bool { return !slices.Contains(names, m.lane) })
}

// startAll starts those of the nodes that are there from the beginning, core nodes of a
// cluster at once: they need each other.
func (r *run) startAll(ctx context.Context, members []*member) error {
	return r.each(members, func(m *member) error {
		if m.plan.Join > 0 {
			return nil
		}
		m.life.Lock()
		defer m.life.Unlock()
		return r.bringUp(ctx, m)
	})
}

// each does something with nodes, all at once, and joins the errors.
func (r *run) each(members []*member, do func(*member) error) error {
	errs := make(chan error, len(members))
	for _, m := range members {
		go func() { errs <- do(m) }()
	}
	var all []error
	for range members {
		all = append(all, <-errs)
	}
	return errors.Join(all...)
}

// endAll ends every process.
func (r *run) endAll() error {
	r.mu.Lock()
	members := slices.Clone(r.members)
	r.mu.Unlock()
	return r.each(members, func(m *member) error {
		m.life.Lock()
		defer m.life.Unlock()
		return m.kill()
	})
}
