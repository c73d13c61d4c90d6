package core

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/admin"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/cluster/gate"
	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/cluster/ledger"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/cluster/regions"
	"github.com/causeway-sync/causeway/internal/cluster/relay"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// identity has the parts that a core node has only in a cluster with certificates. Once [Open] has returned, all of
// them are set, or none is. [Core.identify] and [Core.openGate] set the first four before anything is opened. The others
// need the open node.
type identity struct {
	own     *credentials.Set
	ledger  *ledger.Ledger // the trust records
	seen    *gate.Sightings
	gate    *gate.Gate     // judges connections
	admin   *admin.Service // answers administrators
	relay   *relay.Relay   // passes on what edges send
	regions *regions.Service

	vouchers *voucherSigner
}

// identityParts lists what runs for the [identity].
func (c *Core) identityParts() []lifecycle.Part {
	if c.own == nil {
		return nil
	}
	return []lifecycle.Part{
		{Name: "edges", Run: c.relay.Run},
		{Name: "identities", Run: c.admin.Run},
		{Name: "records", Run: c.ledger.Run},
		{Name: "nodes", Run: c.admin.WatchNodes},
		{Name: "regions", Run: c.regions.Run},
		{Name: "erasures everywhere", Run: c.takeEverywhere},
	}
}

// identify reads who the node is, if the cluster has identities.
func (c *Core) identify() error {
	own, err := credentials.Load(c.cfg.Data)
	if errors.Is(err, credentials.ErrNone) {
		return nil
	}
	switch {
	case err != nil:
		return err
	case own.Who.Role != peers.Core:
		return fmt.Errorf("%s is the directory of an edge", c.cfg.Data)
	case own.Who.Name != c.cfg.Node:
		return &origins.OtherNodeError{Kept: own.Who.Name, Wanted: c.cfg.Node}
	}
	if err := own.CheckStore(c.cfg.Data); err != nil {
		return err
	}
	if config.CheckListen("nats", c.cfg.NATS, c.cfg.Insecure) != nil {
		own.Settings.Plain = false // beyond loopback, only insecure admits nodes without a certificate
	}
	c.own = own
	c.cfg.ClusterName = own.ClusterName(c.cfg.ClusterName, DefaultConfig().ClusterName)
	return nil
}

// foundedAlone reports whether this node has founded the cluster, and has never run with other core nodes.
func (c *Core) foundedAlone() bool {
	return c.own != nil && c.own.Settings.Invitation == "" && !bus.RanInCluster(filepath.Join(c.cfg.Data, "streams"))
}

// openGate reads the trust records, and makes the gate that judges connections by them. It writes nothing.
func (c *Core) openGate() (err error) {
	c.ledger, err = ledger.Open(ledger.Config{Data: c.cfg.Data, Own: c.own, Bus: c.bus, Cores: c.cfg.Nodes(),
		Addresses: c.addresses, API: c.publicURL, Changed: c.recordsMoved, Log: c.log})
	if err != nil {
		return err
	}
	c.seen = gate.OpenSightings(c.cfg.Data, c.log)
	c.gate = gate.New(c.own, c.bus, c.ledger, c.seen)
	return nil
}

// openAdministration makes the parts that answer administrators and edges. They need the node and its audit log.
func (c *Core) openAdministration() {
	c.admin = admin.New(admin.Config{Own: c.own, Data: c.cfg.Data, ClusterName: c.cfg.ClusterName, Cores: c.cfg.Nodes(),
		Bus: c.bus, Ledger: c.ledger, Seen: c.seen, Connected: c.gate.Connected, Addresses: c.addresses, RootKey: c.rootKey,
		Regions: c.regions.Status, Standings: c.regions.Standings, Abroad: c.regions.Connected, Spaces: c.spaces, Edges: c.reports.Edges,
		HandOver: c.node.HandOver, Statement: deciders{c}.statement, Degrade: c.node.Degrade, Audit: c.access.Audit(), Log: c.log})
	c.vouchers = &voucherSigner{node: c.node, issuer: c.own.Issuer}
	c.relay = &relay.Relay{Store: c.vouchers, Own: c.own, Bus: c.bus, Ledger: c.ledger, Quotas: c.quotas, Edge: c.gate.Node, Regions: c.regions,
		Revocation: c.access.Revocation, Retired: c.admin.Retired, Restored: c.node.Restored, Dropped: c.node.MessageDropped,
		WebDate: c.access.WebDate, Audit: c.access.Audit(), Log: c.log}
	c.access.ShareRevocations(c.ledger.ShareRevocation)
	c.access.ExchangeTrust(c.ledger)
}

func (c *Core) spaces(ctx context.Context) ([]service.SpaceStatus, error) {
	st, err := c.node.Status(service.WithBrief(ctx))
	return st.Spaces, err
}

// administer is for the API, which is opened before the service that answers it.
func (c *Core) administer(ctx context.Context, ask trust.AdminAsk) (trust.AdminTold, error) {
	return c.admin.Administer(ctx, ask)
}

// addresses is where edges reach this node.
func (c *Core) addresses() []string {
	return []string{gossip.Reachable(strings.TrimPrefix(c.NATS(), "nats://"), c.cfg.Advertise)}
}

// recordsMoved acts on new records: who is out is cut, and the edges are told to ask.
func (c *Core) recordsMoved() {
	for _, name := range c.gate.RecordsMoved() {
		c.delivery.drop(name)
	}
	c.noteOut()
	c.regions.RecordsMoved()
	c.access.RecordsMoved()
	if err := c.bus.Publish(trust.NewsSubject, nil); err != nil {
		c.log.Debug("edges are not told of news", slog.Any("error", err)) // they ask now and then
	}
}

// knowsRevoked reports whether this node has the records that the other core nodes had when it started.
func (c *Core) knowsRevoked() bool { return c.ledger == nil || c.ledger.Lacks() == "" }

// revokedNodes names those that were taken out of the cluster.
func (c *Core) revokedNodes() map[string]bool {
	if c.ledger == nil {
		return nil
	}
	return c.ledger.RevokedNodes()
}

// Request asks other nodes. Edges with certificates hear a question for an op only through the relay.
func (c role) Request(ctx context.Context, subject string, data []byte) ([]byte, error) {
	m, err := protocol.DecodeMessage(data)
	if _, claims := m.(protocol.ClaimAsk); claims {
		return c.requestOnceLinked(ctx, subject, data)
	}
	ask, ok := m.(protocol.OpAsk)
	if c.relay == nil || err != nil || !ok || subject != protocol.OpAskSubject {
		return c.link.Request(ctx, subject, data)
	}
	return c.relay.AskForOp(ctx, ask.Space, data)
}

// linkPause is how often a question is tried while the node's own link is down.
const linkPause = 20 * time.Millisecond

// requestOnceLinked waits for the node's link to its own bus, which may come up a moment after the node is ready.
func (c *Core) requestOnceLinked(ctx context.Context, subject string, data []byte) ([]byte, error) {
	for {
		answer, err := c.link.Request(ctx, subject, data)
		if !errors.Is(err, link.ErrDown) || lifecycle.Sleep(ctx, linkPause) != nil {
			return answer, err
		}
	}
}
