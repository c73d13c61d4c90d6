// Package gate decides who may connect to a core node of a cluster with certificates, and to which subjects.
//
// The gate lets in edges and core nodes of other regions whose certificates are in force, nodes that come with an invitation,
// and administrators, each to their own subjects. It cuts an edge as soon as a record revokes it. It also knows which
// edges are connected, and when each node was seen last.
package gate

import (
	"crypto/x509"
	"maps"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Server has the connections that the gate judges; see [bus.Bus].
type Server interface {
	Partitions() int
	NumConns() int
	OpenConns() map[uint64]bool
	Disconnect(conn uint64) bool
}

// Ledger has the trust records; see package ledger.
type Ledger interface {
	Read(func(*trust.Ledger))
	Meet(chain []*x509.Certificate)
	InForce(who trust.Identity, chain []*x509.Certificate) error
	Secured() bool
}

// Gate implements [bus.Gate].
type Gate struct {
	own    *credentials.Set
	server Server
	ledger Ledger
	seen   *Sightings

	mu    sync.Mutex         // guards what follows
	nodes map[string]Visitor // edges that have connected, by name
	conns map[uint64]Visitor // by the server's number of the connection
}

// Visitor is an edge at a connection.
type Visitor struct {
	Who         trust.Identity
	Certificate *x509.Certificate // nil: it has none, see [Gate.admitPlain]
	issuer      *x509.Certificate // of Certificate
}

// New makes the gate of the core node with the credentials own. It notes in seen when an edge connects.
func New(own *credentials.Set, server Server, ledger Ledger, seen *Sightings) *Gate {
	return &Gate{own: own, server: server, ledger: ledger, seen: seen, nodes: make(map[string]Visitor), conns: make(map[uint64]Visitor)}
}

// Admit returns the subjects that a client may use, or nil if it may not connect.
func (g *Gate) Admit(c bus.Client) *bus.Permissions {
	if c.TLS == nil {
		return g.admitPlain(c)
	}
	return g.admit(c, c.TLS.PeerCertificates)
}

func permissions(publish, subscribe []string) *bus.Permissions {
	return &bus.Permissions{Publish: publish, Subscribe: subscribe}
}

// admit is Admit for a client that speaks TLS.
func (g *Gate) admit(c bus.Client, chain []*x509.Certificate) *bus.Permissions {
	me := g.own.Who.Name
	if len(chain) == 0 {
		id := c.Token
		if !trust.ValidID(id) {
			return nil
		}
		return permissions([]string{trust.JoinSubject(me, id)}, []string{trust.JoinInbox(id) + ".>"})
	}
	who, err := trust.Verify(g.own.Root, chain)
	switch {
	case err != nil:
		return nil
	case who.Role == peers.Core && chain[0].Equal(g.own.Chain[0]): // whoever can read this node's keys
		return permissions([]string{trust.AdminSubject(me)}, []string{trust.AdminInbox(me) + ".>"})
	case who.Role != peers.Edge && who.Region == g.own.Who.Region:
		return nil
	case c.Token == trust.DismissalToken: // also for an edge that is out
		id := trust.DismissalID(chain[0])
		return permissions([]string{trust.DismissalSubject(me, id)}, []string{trust.DismissalInbox(id) + ".>"})
	case who.Role == peers.Edge && who.Region != g.own.Who.Region && c.Token != trust.RegionsToken:
		return nil
	}
	v := Visitor{who.In(g.own.Map(), g.own.Who.Region), chain[0], chain[1]}
	if !g.visits(v) { // before the name is taken for this node's
		return nil
	}
	if who.Role == peers.Edge {
		g.ledger.Meet(chain)
	}
	if !g.enter(v, c.Conn) {
		return nil
	}
	g.seen.Note(time.Now(), who.Name)
	if who.Role == peers.Core { // of another region
		return permissions(who.Publishes(me), []string{protocol.DeliverSubject(who.Name), trust.Inbox(who.Name) + ".>"})
	}
	may := permissions(who.Publishes(me), v.Who.Subscribes())
	may.Hidden = []string{"cw.sig." + protocol.Token(who.Name) + ".>"} // the relay publishes them again, so NoEcho does not hold
	return may
}

// visits reports whether a node is of this region, or may visit it. An edge is of this region too if this region has renewed its
// certificate, and the edge has yet to fetch that.
func (g *Gate) visits(v Visitor) (yes bool) {
	here := g.own.Who.Region
	if v.Who.Region == here {
		return true
	}
	g.ledger.Read(func(b *trust.Ledger) {
		yes = b.Visits(v.Who, here) || v.Who.Role == peers.Edge && b.Rights(v.Who, v.Certificate).Region == here
	})
	return yes
}

// admitPlain lets an edge in that has not joined yet, while a cluster that was there before its
// root moves over. It may do what edges do without certificates, and cannot touch records,
// nor hear what administrators and new nodes are told.
func (g *Gate) admitPlain(c bus.Client) *bus.Permissions {
	if !g.enter(Visitor{Who: trust.Identity{Name: c.Name}}, c.Conn) {
		return nil
	}
	may := permissions(
		[]string{"cw.op.>", "cw.pack.*", "cw.ask.*", "cw.held", "cw.have", "cw.claim.*", "cw.time.*", "cw.sum.*",
			"cw.session.*", "cw.sig.>", "cw.crd.*.*", "cw.file.*", protocol.ReportSubjects, trust.DiagnosisSubjects, "_INBOX.>"},
		[]string{"cw.dlv.*", "cw.rcpt.*", "cw.have", "cw.sig.>", "_INBOX.>"})
	for p := range g.server.Partitions() {
		may.Publish = append(may.Publish, "$JS.API.STREAM.MSG.GET."+bus.StreamName(p))
	}
	may.Hidden = []string{trust.JoinInbox(">"), "_INBOX.admin.>"}
	return may
}

// stays reports whether who has connected may be connected.
func (g *Gate) stays(v Visitor) bool {
	if v.Certificate == nil {
		return g.own.Settings.Plain && !g.ledger.Secured()
	}
	return g.ledger.InForce(v.Who, []*x509.Certificate{v.Certificate, v.issuer}) == nil && g.visits(v) &&
		!v.Who.Outdated(g.own.Map())
}

// enter registers a connection if its visitor may be connected, and reports whether it has. Both happen under one lock, so that
// [Gate.RecordsMoved] misses no connection, and a refused device never displaces the device that has its name now.
func (g *Gate) enter(v Visitor, conn uint64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.stays(v) {
		return false
	}
	if len(g.conns) > 2*g.server.NumConns()+spareConns {
		g.forget()
	}
	g.conns[conn] = v
	if v.Certificate != nil {
		g.nodes[v.Who.Name] = v
	}
	return true
}

// spareConns is how many connections that have ended are remembered at least.
const spareConns = 64

// forget drops the connections that have ended; g.mu is held.
func (g *Gate) forget() {
	open := g.server.OpenConns()
	maps.DeleteFunc(g.conns, func(conn uint64, _ Visitor) bool { return !open[conn] })
}

// Node gives an edge that has connected here, with the rights that it has now.
func (g *Gate) Node(name string) (Visitor, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	v, ok := g.nodes[name]
	v.Who = v.Who.In(g.own.Map(), g.own.Who.Region)
	return v, ok
}

// Connected tells which edges are connected here: true for those with a certificate.
func (g *Gate) Connected() map[string]bool {
	here := make(map[string]bool)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.forget()
	for _, v := range g.conns {
		here[v.Who.Name] = here[v.Who.Name] || v.Certificate != nil
	}
	return here
}

// RecordsMoved ends the connections of those whose certificates count no more, and lets the
// others do what they may do by now. It returns the names of the edges whose attachments must end with a new map.
func (g *Gate) RecordsMoved() (outdated []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.ledger.Read(func(b *trust.Ledger) {
		for name, v := range g.nodes {
			if v.Who.Outdated(b.Map()) {
				outdated = append(outdated, name)
			}
			v.Who = b.Rights(v.Who, v.Certificate).In(b.Map(), g.own.Who.Region)
			g.nodes[name] = v
		}
	})
	for conn, v := range g.conns {
		if g.stays(v) {
			continue
		}
		g.server.Disconnect(conn)
		delete(g.conns, conn)
		if v.Certificate != nil && g.nodes[v.Who.Name].Certificate == v.Certificate {
			delete(g.nodes, v.Who.Name)
		}
	}
	return outdated
}

// Plain counts the edges that are connected without a certificate.
func (g *Gate) Plain() (edges int) {
	for _, certified := range g.Connected() {
		if !certified {
			edges++
		}
	}
	return edges
}
