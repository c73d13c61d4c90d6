package edge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// identity is who an edge is in a cluster with certificates, and what follows from that: its rights, what it knows of
// the other nodes, its region, and how it leaves the cluster. An edge that has not joined such a cluster has none.
//
// [loadIdentity] makes it. If the edge has a core, [coreLink.open] calls [identity.useLink]. [Edge.Run] runs its parts.
type identity struct {
	*basics
	link *coreLink // nil at an edge without a core, which only serves its clients

	own        *credentials.Set
	news       *news
	regions    *regions
	withdrawal withdrawal

	follows     bool // the edge carries the spaces that its certificate names, since its configuration names none
	learnsCores bool // the edge dials the core nodes that it hears of, since its configuration names none

	retired   chan struct{}                // closed when the edge learns that it was retired
	dismissal atomic.Pointer[trust.Record] // says that the edge was revoked, or nil
	order     *trust.Record                // to erase the data, or nil. Owned by runDismissal until all parts have ended
}

// loadIdentity reads who the edge is. It returns nil if the edge has not joined a cluster with certificates.
// What came with the invitation replaces the defaults of the configuration.
func loadIdentity(b *basics) (*identity, error) {
	own, err := credentials.Load(b.cfg.Data)
	switch {
	case errors.Is(err, credentials.ErrNone):
		return nil, refuseWebSocket(b.cfg.Core)
	case err != nil:
		return nil, err
	case own.Who.Role != peers.Edge:
		return nil, fmt.Errorf("%s is the directory of a core node", b.cfg.Data)
	case own.Who.Name != b.cfg.Node:
		return nil, &origins.OtherNodeError{Kept: own.Who.Name, Wanted: b.cfg.Node}
	}
	if err := own.CheckStore(b.cfg.Data); err != nil {
		return nil, err
	}
	unread := func(err error) { b.log.Warn("record of a node not read", slog.Any("error", err)) }
	records, err := own.OpenRecords(b.cfg.Data, unread)
	if err != nil {
		return nil, err
	}
	id := &identity{
		basics:     b,
		own:        own,
		news:       &news{records: records, erasures: trust.Fetch{Erasures: true}, log: b.log, due: lifecycle.NewBell()},
		withdrawal: withdrawal{offered: lifecycle.NewBell()},
		retired:    make(chan struct{}),
	}
	id.replaceDefaults()
	id.regions = newRegions(id)
	if err := id.loadWithdrawn(); err != nil {
		return nil, err
	}
	return id, within(own.Who, b.cfg.Spaces, id.givenUp())
}

// refuseWebSocket returns an error if an edge without a certificate is to reach a core node by WebSocket.
func refuseWebSocket(cores []string) error {
	i := slices.IndexFunc(cores, link.IsWebSocket)
	if i < 0 {
		return nil
	}
	return &config.FieldError{Path: fmt.Sprintf("core[%d]", i), Got: fmt.Sprintf("%q", cores[i]),
		Rule: "nats://HOST:PORT until the edge has joined a cluster: WebSocket needs the cluster's certificates"}
}

// replaceDefaults takes the cluster's name, the core nodes and the spaces from the invitation, where the configuration
// has its defaults.
func (id *identity) replaceDefaults() {
	usual := DefaultConfig()
	id.cfg.ClusterName = id.own.ClusterName(id.cfg.ClusterName, usual.ClusterName)
	id.learnsCores = slices.Equal(id.cfg.Core, usual.Core)
	if cores := id.knownCores(); id.learnsCores && len(cores) > 0 {
		id.cfg.Core = cores
	}
	id.follows = slices.Equal(id.cfg.Spaces, usual.Spaces)
	if id.follows {
		id.cfg.Spaces = nil
		for _, g := range id.own.Who.Spaces {
			id.cfg.Spaces = append(id.cfg.Spaces, g.Space)
		}
	}
}

// useLink has the trust records and revocations exchanged over a link.
func (id *identity) useLink(l *coreLink) {
	id.link = l
	id.news.ask = l.conn.Request
	id.news.moved = id.recordsMoved
	id.news.certified = id.offered
	id.access.ExchangeTrust(id.news)
	id.access.PassRevocations(func(ctx context.Context, ask []byte) ([]byte, error) {
		return l.conn.Request(ctx, trust.RevokeSubject, ask)
	})
	id.recordsMoved() // since the last run
}

// parts lists what runs for the identity. All of it talks to the core.
func (id *identity) parts() []lifecycle.Part {
	if id.link == nil {
		return nil
	}
	return []lifecycle.Part{
		{Name: "news", Run: id.news.Run},
		{Name: "web certificate", Run: id.runWeb},
		{Name: "retirement", Run: id.runRetired},
		{Name: "dismissal", Run: id.runDismissal},
		{Name: "regions", Run: id.regions.Run},
		{Name: "withdrawal", Run: id.runWithdrawal},
		{Name: "vouchers", Run: func(ctx context.Context) error { return id.node.RunVouchers(ctx, id.link.attachedTo, id.link.reaches) }},
	}
}

func (id *identity) voucherSigners() (signers []protocol.SignerID) {
	id.news.records.Read(func(b *trust.Ledger) { signers = b.VoucherSigners() })
	return signers
}

// knownCores gives the URLs of the invitation and of the core nodes of its region. The
// invitation's stay, because they may be the only way to the core: a public address, or a server in
// front of it.
func (id *identity) knownCores() []string {
	var told, urls []string
	id.news.records.Read(func(b *trust.Ledger) { told = b.Addresses(id.own.Who.Region) })
	for _, addr := range slices.Concat(id.own.Settings.Cores, told) {
		if url := link.URL(addr); !slices.Contains(urls, url) {
			urls = append(urls, url)
		}
	}
	return urls
}

// coresOf gives the URLs of a region. In the region that invited it, an edge whose configuration names core nodes dials only these.
func (id *identity) coresOf(name string) (urls []string) {
	switch {
	case name == id.own.Who.Region && id.learnsCores:
		return id.knownCores()
	case name == id.own.Who.Region:
		return id.cfg.Core
	}
	id.news.records.Read(func(b *trust.Ledger) { urls = b.Addresses(name) })
	for i, addr := range urls {
		if id.link.pilot.Through != nil {
			addr = id.link.pilot.Through(addr)
		}
		urls[i] = link.URL(addr)
	}
	for _, url := range id.cfg.Core {
		if is, _ := id.regions.found.Load(url); is == name && !slices.Contains(urls, url) {
			urls = append(urls, url)
		}
	}
	return urls
}

// followCores gives the link the core nodes that the region in use has by now.
func (id *identity) followCores() {
	if id.link.pilot != nil { // else the link is still being opened
		id.link.pilot.SetFixed(id.coresOf(id.regions.at()))
	}
	id.regions.changed()
}

// within checks that the certificate names all spaces that are to be carried, apart from those that were withdrawn.
func within(who trust.Identity, spaces, givenUp []string) error {
	var errs []error
	for i, s := range spaces {
		if !who.Reads(s) && !slices.Contains(givenUp, s) {
			errs = append(errs, &config.FieldError{Path: fmt.Sprintf("spaces[%d]", i), Got: s,
				Rule: "a space of the node's certificate: " + trust.FormatGrants(who.Spaces)})
		}
	}
	return errors.Join(errs...)
}

// certified takes a certificate with other rights, by which the edge lives from now on. The lock of [withdrawal] is held.
func (id *identity) certified(certificate, issuer []byte) error {
	before := id.own.Rights()
	if err := id.own.Renew(id.cfg.Data, certificate, issuer); err != nil {
		return err
	}
	id.withdrawal.offer.Store(nil)
	id.node.CloseSpaces(nil)
	if id.link.near != nil {
		id.link.near.renewed.Store(new(time.Now()))
	}
	who := id.own.Rights()
	id.regions.changed()
	id.log.Info("the node's spaces have changed", slog.String("spaces", trust.FormatGrants(who.Spaces)))
	id.link.conn.Renew() // first: on the connection of before it may not listen to what is new
	if err := id.link.listenForOps(id.link.opSubjects()); err != nil {
		id.log.Warn("other nodes cannot ask for ops", slog.Any("error", err))
	}
	for _, g := range who.Spaces {
		if id.follows && !g.IsPrefix() && (!before.Reads(g.Space) || before.ReadsByPrefix(g.Space)) && !slices.Contains(id.cfg.Spaces, g.Space) {
			id.carry(g.Space)
		}
	}
	return nil
}

// carry has the edge carry a space that its certificate did not name at the start.
func (id *identity) carry(space string) {
	here := false
	var err error
	if space != trust.Every {
		here, err = id.node.Carry(space)
	}
	if !here {
		id.log.Warn("space is carried for who uses it, and for good after a restart", slog.String("space", space), slog.Any("error", err))
	}
}
