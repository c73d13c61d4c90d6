// Package membership has what edges and core nodes both tell an operator about the cluster's nodes: the members that
// gossip knows, two nodes that use one name, and mistakes in the configuration of gossip.
// [EdgeIDs] and [CoreIDs] keep the stores of other clusters out, by the rules of package clusterid.
package membership

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// CheckGossip reports everything that is wrong with the keys gossip, join, site
// and advertise of a configuration. With keys gossip may listen beyond loopback.
func CheckGossip(c gossip.Config, insecure bool) error {
	errs := []error{config.CheckListenOrNone("gossip", c.Listen, insecure || c.KeyFile != "")}
	for i, addr := range c.Join {
		host, port, err := net.SplitHostPort(addr)
		if n, bad := strconv.ParseUint(port, 10, 16); err != nil || bad != nil || n == 0 || host == "" {
			errs = append(errs, &config.FieldError{Path: fmt.Sprintf("join[%d]", i), Got: strconv.Quote(addr), Rule: "HOST:PORT"})
		}
	}
	if c.Card.Site != "" {
		errs = append(errs, config.CheckNode("site", c.Card.Site))
	}
	if err := c.Told().Check(); c.Enabled() && err != nil && (c.Advertise != "" || errors.Is(err, peers.ErrTooLong)) {
		errs = append(errs, &config.FieldError{Path: "advertise", Got: strconv.Quote(c.Advertise),
			Rule: fmt.Sprintf("a shorter or plainer host: %v", err)})
	}
	return errors.Join(errs...)
}

// ReportMembers adds to a node's status what gossip tells of the cluster. The
// status must already have the node's link, or its part in the core: nodes that
// are attached there are alive. So are those in trips, which has round trips by
// node beside those that the ring measures itself.
func ReportMembers(st *service.Status, ring *gossip.Ring, trips map[string]time.Duration) {
	known, refused := ring.Members(), ring.Refused()
	g := &service.GossipStatus{Refused: refused, Members: make([]service.Member, 0, len(known))}
	measured := ring.Trips()
	for _, m := range known {
		out := service.Member{
			Node: m.Node, Role: m.Role, Site: m.Site, State: string(m.State), Since: m.Since.UTC(), Seen: m.Seen.UTC(),
			API: m.API, NATS: m.NATS, Gossip: m.Gossip, Attached: int(m.Load), Flapping: m.Flapping,
		}
		if m.State != peers.Self && (trips[m.Node] > 0 || attached(st, m.Node)) {
			out.State = string(peers.Alive)
		}
		if trip := max(trips[m.Node], measured[m.Node]); trip > 0 {
			out.RTT = trip.Round(10 * time.Microsecond).String()
		}
		g.Members = append(g.Members, out)
	}
	st.Gossip = g
	if since, err := ring.Down(); err != nil {
		st.Degraded = append(st.Degraded, service.Degradation{Name: "gossip_down", Since: since.UTC(),
			Detail: err.Error() + "; the node goes on with the addresses that it has, and tries again"})
	}
}

// attached reports whether a node is attached to this one, or this one to it.
func attached(st *service.Status, node string) bool {
	return st.Link != nil && st.Link.State == "attached" && st.Link.Core == node ||
		st.Core != nil && slices.Contains(st.Core.Attached, node)
}
