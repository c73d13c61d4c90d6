package gate

import (
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// gate decides who may connect to the NATS server, and to which subjects. Without
// credentials everybody may, and to all.
type gate struct {
	system *system
	own    *credentials.Set // nil: the cluster has no identities
	ledger *ledger          // nil likewise
	parts  int              // partitions of the cluster

	mu    sync.Mutex         // guards what follows
	nodes map[string]visitor // edges that have connected, by name
	conns map[uint64]visitor // by the server's number of the connection
}

// visitor is an edge at a connection.
type visitor struct {
	who         trust.Identity
	certificate *x509.Certificate // nil: it has none, see [gate.plain]
	issuer      *x509.Certificate // of certificate
}

func newGate(sys *system, cfg BusConfig) *gate {
	return &gate{system: sys, own: cfg.Credentials, ledger: cfg.ledger, parts: cfg.Partitions,
		nodes: make(map[string]visitor), conns: make(map[uint64]visitor)}
}

// Check implements [server.Authentication].
func (g *gate) Check(c server.ClientAuthentication) bool {
	if c.GetOpts().Username == systemUser {
		return g.system.check(c)
	}
	if g.own == nil {
		return true
	}
	state := c.GetTLSConnectionState()
	if state == nil && within(c) {
		return true
	}
	var may *server.Permissions
	if state == nil {
		may = g.admitPlain(c)
	} else {
		may = g.admit(c, state.PeerCertificates)
	}
	if may == nil {
		return false
	}
	// No Username: the server would look for it when it loads its options again, and cut
	// the connection.
	c.RegisterUser(&server.User{Permissions: may})
	return true
}

func permissions(publish, subscribe []string) *server.Permissions {
	return &server.Permissions{
		Publish: &server.SubjectPermission{Allow: publish}, Subscribe: &server.SubjectPermission{Allow: subscribe},
	}
}

// admit gives the subjects that a client may use when it connects; nil if it may not connect.
func (g *gate) admit(c server.ClientAuthentication, chain []*x509.Certificate) *server.Permissions {
	me := g.own.Who.Name
	if len(chain) == 0 {
		id := c.GetOpts().Token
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
	case who.Role != peers.Edge:
		return nil
	case c.GetOpts().Token == trust.DismissalToken: // also for an edge that is out
		id := trust.DismissalID(chain[0])
		return permissions([]string{trust.DismissalSubject(me, id)}, []string{trust.DismissalInbox(id) + ".>"})
	}
	v := visitor{who, chain[0], chain[1]}
	g.ledger.meet(chain)
	g.keep(v, c.GetID())
	if !g.stays(v) { // asked last: from now on recordsMoved ends the connection
		return nil
	}
	g.ledger.seen.note(time.Now(), who.Name)
	return permissions(who.Publishes(me), who.Subscribes())
}

// admitPlain lets an edge in that has not joined yet, while a cluster that was there before its
// root moves over. It may do what edges do without certificates, and cannot touch records,
// nor hear what administrators and new nodes are told.
func (g *gate) admitPlain(c server.ClientAuthentication) *server.Permissions {
	v := visitor{who: trust.Identity{Name: c.GetOpts().Name}}
	g.keep(v, c.GetID())
	if !g.stays(v) {
		return nil
	}
	may := permissions(
		[]string{"cw.op.>", "cw.pack.*", "cw.ask.*", "cw.held", "cw.have", "cw.claim.*", "cw.time.*", "cw.sum.*",
			"cw.session.*", "cw.sig.>", "cw.crd.*.*", "_INBOX.>"},
		[]string{"cw.dlv.*", "cw.rcpt.*", "cw.have", "cw.sig.>", "_INBOX.>"})
	for p := range g.parts {
		may.Publish.Allow = append(may.Publish.Allow, "$JS.API.STREAM.MSG.GET."+StreamName(p))
	}
	may.Subscribe.Deny = []string{trust.JoinInbox(">"), "_INBOX.admin.>"}
	return may
}

// stays reports whether who has connected may be connected.
func (g *gate) stays(v visitor) bool {
	if v.certificate == nil {
		return g.own.Settings.Plain && !g.ledger.secured()
	}
	return g.ledger.inForce(v.who, []*x509.Certificate{v.certificate, v.issuer}) == nil
}

// within reports whether a connection comes from this process.
func within(c server.ClientAuthentication) bool {
	at := c.RemoteAddress()
	return at == nil || at.Network() == "pipe"
}

func (g *gate) keep(v visitor, conn uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.conns) > 2*g.system.srv.NumClients()+spareConns {
		g.forget()
	}
	g.conns[conn] = v
	if v.certificate != nil {
		g.nodes[v.who.Name] = v
	}
}

// spareConns is how many connections that have ended are remembered at least.
const spareConns = 64

// forget drops the connections that have ended; g.mu is held.
func (g *gate) forget() {
	open := g.open()
	maps.DeleteFunc(g.conns, func(conn uint64, _ visitor) bool { return !open[conn] })
}

// open lists the present connections of the server.
func (g *gate) open() map[uint64]bool {
	open := make(map[uint64]bool)
	for _, c := range g.connections() {
		open[c.Cid] = true
	}
	return open
}

func (g *gate) connections() []*server.ConnInfo {
	const page = 1 << 20
	list, err := g.system.srv.Connz(&server.ConnzOptions{Limit: page})
	if err != nil { // only for options that make no sense
		return nil
	}
	return list.Conns
}

// sendAway ends all connections from other processes, and says how many. An edge then dials
// its other core nodes first.
func (g *gate) sendAway() (ended int) {
	for _, c := range g.connections() {
		if c.Port != 0 && g.system.srv.DisconnectClientByID(c.Cid) == nil { // an error says that it has ended
			ended++
		}
	}
	return ended
}

// node gives an edge that has connected here, with the rights that it has now.
func (g *gate) node(name string) (visitor, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	v, ok := g.nodes[name]
	return v, ok
}

// connected tells which edges are connected here: true for those with a certificate.
func (g *gate) connected() map[string]bool {
	here := make(map[string]bool)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.forget()
	for _, v := range g.conns {
		here[v.who.Name] = here[v.who.Name] || v.certificate != nil
	}
	return here
}

// recordsMoved ends the connections of those whose certificates count no more, and lets the
// others do what they may do by now.
func (g *gate) recordsMoved() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.ledger.Read(func(b *trust.Ledger) {
		for name, v := range g.nodes {
			v.who = b.Rights(v.who, v.certificate)
			g.nodes[name] = v
		}
	})
	for conn, v := range g.conns {
		if g.stays(v) {
			continue
		}
		_ = g.system.srv.DisconnectClientByID(conn) // an error says that it has ended
		delete(g.conns, conn)
		if v.certificate != nil && g.nodes[v.who.Name].certificate == v.certificate {
			delete(g.nodes, v.who.Name)
		}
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
		return &node.OtherNodeError{Kept: own.Who.Name, Wanted: c.cfg.Node}
	}
	if c.ledger, err = openLedger(c.cfg.Data, own, c.log); err != nil {
		return err
	}
	c.own = own
	c.cfg.ClusterName = own.ClusterName(c.cfg.ClusterName, DefaultConfig().ClusterName)
	return nil
}
