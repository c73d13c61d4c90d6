package edge

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// identify reads who the edge is, if it has joined a cluster with identities. What came with
// the invitation takes the place of what the configuration leaves as it is by default.
func (e *Edge) identify() error {
	own, err := credentials.Load(e.cfg.Data)
	if errors.Is(err, credentials.ErrNone) {
		if i := slices.IndexFunc(e.cfg.Core, link.IsWebSocket); i >= 0 {
			return &config.FieldError{Path: fmt.Sprintf("core[%d]", i), Got: fmt.Sprintf("%q", e.cfg.Core[i]),
				Rule: "nats://HOST:PORT until the edge has joined a cluster: WebSocket needs the cluster's certificates"}
		}
		return nil
	}
	switch {
	case err != nil:
		return err
	case own.Who.Role != peers.Edge:
		return fmt.Errorf("%s is the directory of a core node", e.cfg.Data)
	case own.Who.Name != e.cfg.Node:
		return &origins.OtherNodeError{Kept: own.Who.Name, Wanted: e.cfg.Node}
	}
	if err := own.CheckStore(e.cfg.Data); err != nil {
		return err
	}
	records, err := own.OpenRecords(e.cfg.Data, func(err error) { e.log.Warn("record of a node not read", slog.Any("error", err)) })
	if err != nil {
		return err
	}
	e.own, e.news = own, &news{records: records, log: e.log, due: lifecycle.NewBell()}
	e.retired, e.withdrawal.offered = make(chan struct{}), lifecycle.NewBell()
	usual := DefaultConfig()
	e.cfg.ClusterName = own.ClusterName(e.cfg.ClusterName, usual.ClusterName)
	if e.learnsCores = slices.Equal(e.cfg.Core, usual.Core); e.learnsCores {
		if cores := e.knownCores(); len(cores) > 0 {
			e.cfg.Core = cores
		}
	}
	if slices.Equal(e.cfg.Spaces, usual.Spaces) {
		e.cfg.Spaces, e.follows = nil, true
		for _, g := range own.Who.Spaces {
			e.cfg.Spaces = append(e.cfg.Spaces, g.Space)
		}
	}
	e.regions = newRegions(e)
	if err := e.loadWithdrawn(); err != nil {
		return err
	}
	return within(own.Who, e.cfg.Spaces, e.givenUp())
}

// keepMembership notes the cluster of the store, for a later join. Until then the store counts as that of a trial.
func (e *Edge) keepMembership() {
	if err := credentials.KeepMembership(e.cfg.Data, e.cfg.Node, e.cfg.ClusterName, e.own); err != nil {
		e.log.Warn("the cluster of the data directory is not noted", slog.Any("error", err))
	}
}

// knownCores gives the URLs of the invitation and of the core nodes of its region. The
// invitation's stay, because they may be the only way to the core: a public address, or a server in
// front of it.
func (e *Edge) knownCores() []string {
	var told, urls []string
	e.news.records.Read(func(b *trust.Ledger) { told = b.Addresses(e.own.Who.Region) })
	for _, addr := range slices.Concat(e.own.Settings.Cores, told) {
		if url := link.URL(addr); !slices.Contains(urls, url) {
			urls = append(urls, url)
		}
	}
	return urls
}

// coresOf gives the URLs of a region. In the region that invited it, an edge whose configuration names core nodes dials only these.
func (e *Edge) coresOf(name string) (urls []string) {
	switch {
	case name == e.own.Who.Region && e.learnsCores:
		return e.knownCores()
	case name == e.own.Who.Region:
		return e.cfg.Core
	}
	e.news.records.Read(func(b *trust.Ledger) { urls = b.Addresses(name) })
	for i, addr := range urls {
		if e.pilot.Through != nil {
			addr = e.pilot.Through(addr)
		}
		urls[i] = link.URL(addr)
	}
	for _, url := range e.cfg.Core {
		if is, _ := e.regions.found.Load(url); is == name && !slices.Contains(urls, url) {
			urls = append(urls, url)
		}
	}
	return urls
}

// followCores gives the link the core nodes that the region in use has by now.
func (e *Edge) followCores() {
	if e.pilot != nil {
		e.pilot.SetFixed(e.coresOf(e.regions.at()))
	}
	e.regions.changed()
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

// rights gives those of the edge's certificate; nil: everything.
func (e *Edge) rights() func() trust.Identity {
	if e.own == nil {
		return nil
	}
	return e.own.Rights
}

// carried gives the spaces that the configuration has the edge carry, sorted, and whether it
// carries all. Default is among them, unless the edge has a certificate that does not name it.
func (e *Edge) carried() (names []string, everything bool) {
	names = slices.DeleteFunc(slices.Clone(e.cfg.Spaces), func(s string) bool { return s == node.AllSpaces })
	if e.own == nil || e.own.Who.Reads("default") {
		names = append(names, "default")
	}
	slices.Sort(names)
	return slices.Compact(names), slices.Contains(e.cfg.Spaces, node.AllSpaces)
}

// opListeners has the subscriptions at which other nodes ask for ops whose records are damaged there.
type opListeners struct {
	mu     sync.Mutex
	cancel map[string]func() // by subject
}

// asked lists the subjects for [opListeners] that the edge's rights allow.
func (e *Edge) asked() (subjects []string) {
	if e.own == nil {
		return []string{protocol.OpAskSubject}
	}
	for _, g := range e.own.Rights().Spaces {
		subjects = append(subjects, trust.OpAskSubject(g.Space))
	}
	return subjects
}

// listenForOps subscribes to these subjects, and to no others.
func (e *Edge) listenForOps(subjects []string) error {
	l := &e.opListeners
	l.mu.Lock()
	defer l.mu.Unlock()
	for subject, cancel := range l.cancel {
		if !slices.Contains(subjects, subject) {
			cancel()
			delete(l.cancel, subject)
		}
	}
	for _, subject := range subjects {
		if l.cancel[subject] == nil {
			cancel, err := e.link.Subscribe(subject, e.answerOp)
			if err != nil {
				return fmt.Errorf("listen on %s: %w", subject, err)
			}
			session.Assign(&l.cancel, subject, cancel)
		}
	}
	return nil
}

// certified takes a certificate with other rights, by which the edge lives from now on. The lock of [withdrawal] is held.
func (e *Edge) certified(certificate, issuer []byte) error {
	before := e.own.Rights()
	if err := e.own.Renew(e.cfg.Data, certificate, issuer); err != nil {
		return err
	}
	e.withdrawal.offer.Store(nil)
	e.node.CloseSpaces(nil)
	if e.near != nil {
		e.near.renewed.Store(new(time.Now()))
	}
	who := e.own.Rights()
	e.regions.changed()
	e.log.Info("the node's spaces have changed", slog.String("spaces", trust.FormatGrants(who.Spaces)))
	e.link.Renew() // first: on the connection of before it may not listen to what is new
	if err := e.listenForOps(e.asked()); err != nil {
		e.log.Warn("other nodes cannot ask for ops", slog.Any("error", err))
	}
	for _, g := range who.Spaces {
		if e.follows && !before.Reads(g.Space) && !slices.Contains(e.cfg.Spaces, g.Space) {
			e.carry(g.Space)
		}
	}
	return nil
}

// carry has the edge carry a space that its certificate did not name at the start.
func (e *Edge) carry(space string) {
	here := false
	var err error
	if space != trust.Every {
		here, err = e.node.Carry(space)
	}
	if !here {
		e.log.Warn("space is carried for who uses it, and for good after a restart", slog.String("space", space), slog.Any("error", err))
	}
}
