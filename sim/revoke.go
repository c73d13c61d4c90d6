package sim

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// authority makes the certificates and records of a cluster. There is one from the first
// revocation on: until then everybody is in. Keys are random, and nothing in a run follows
// from what they are.
type authority struct {
	w       *world
	key     *ecdsa.PrivateKey // of everybody: nobody here forges
	root    *x509.Certificate
	issuers map[*node]trust.Signer
	ends    map[string]int // by record of a revocation: up to which certificate of its node it goes
}

// membership is what a node knows of who is in the cluster, and its own certificate.
type membership struct {
	ledger      *trust.Ledger
	certificate *x509.Certificate
	record      string // that tells of the certificate
	number      int    // of the certificate: 1, 2, 3 …
	revoked     bool   // the last thing that was said of it
	// ended is up to which certificate the node has heard that edges are out. The oracle
	// keeps it beside the ledger.
	ended map[string]int
}

// founded is a fixed time: certificates do not expire.
var founded = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// recordsEvery is how often core nodes look for records that others lack, as package core does.
const recordsEvery = 5 * time.Second

// found gives everybody a certificate, and a ledger that knows them all.
func (w *world) found() {
	if w.authority != nil {
		return
	}
	o := &authority{w: w, issuers: map[*node]trust.Signer{}, ends: map[string]int{}}
	w.authority = o
	var err error
	if o.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err == nil {
		o.root, err = trust.NewRoot(rand.Reader, founded, clusterName, o.key)
	}
	for _, n := range w.nodes {
		n.member.ledger, n.member.ended = trust.NewLedger(o.root), map[string]int{}
		if n.core != nil && err == nil {
			var c *x509.Certificate
			c, err = trust.NewIssuer(rand.Reader, founded, trust.Signer{Certificate: o.root, Key: o.key}, n.name, "", o.key.Public())
			o.issuers[n] = trust.Signer{Certificate: c, Key: o.key}
		}
	}
	if err != nil {
		w.problem("certificates can be made", "", "%v", err)
		return
	}
	first := w.cores[0]
	for _, n := range w.nodes {
		if n.core == nil && n.name == n.lane {
			o.certify(first, n)
		}
	}
	for _, n := range w.nodes {
		if n.name != n.lane { // a clone from before
			n.copyTrust(w.byLane[n.name])
		}
		n.learn(first.member.ledger.Records())
	}
	w.after(recordsEvery, w.tellAll)
}

// copyTrust gives a clone what its original has.
func (n *node) copyTrust(from *node) {
	if n.w.authority == nil {
		return
	}
	n.member = from.member
	n.member.ledger, n.member.ended = trust.NewLedger(n.w.authority.root), map[string]int{}
	n.learn(from.member.ledger.Records())
}

// write has a core node sign a record and know it.
func (o *authority) write(c *node, name string, body any) {
	data, err := json.Marshal(body)
	var r trust.Record
	if err == nil {
		r, err = trust.Sign(rand.Reader, o.issuers[c], name, data)
	}
	if err != nil {
		o.w.problem("certificates can be made", c.lane, "record %s: %v", name, err)
		return
	}
	c.learn([]trust.Record{r})
}

// certify has an edge invited by a core node, and join with a new key.
func (o *authority) certify(c, e *node) {
	id := fmt.Sprintf("%s-%d", e.name, e.member.number+1)
	i := trust.Invited{Node: e.name, Role: peers.Edge, Uses: 1, Until: founded, Secret: []byte(id)}
	record, err := i.Invite(id)
	if err != nil {
		o.w.problem("certificates can be made", e.lane, "%v", err)
		return
	}
	o.write(c, record, i)
	who := trust.Identity{}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err == nil {
		ask := trust.JoinAsk{}
		if ask.Key, err = trust.RequestKey(rand.Reader, key); err == nil {
			ask.Proof = ask.Prove(i.Secret)
			who, record, _, err = c.member.ledger.Join(founded, id, ask)
		}
	}
	if err == nil {
		e.member.certificate, err = trust.NewNode(rand.Reader, founded, o.issuers[c], who, key.Public())
	}
	if err != nil {
		o.w.problem("who is invited joins", e.lane, "%v", err)
		return
	}
	e.member.record, e.member.revoked = record, false
	e.member.number++
	o.write(c, record, trust.Joined{Node: e.member.certificate.Raw, Turn: c.member.ledger.Turn(e.name), At: founded})
}

// learn takes records, and has a core node cut those who are out.
func (n *node) learn(records []trust.Record) {
	for _, r := range records {
		if _, err := n.member.ledger.Add(r); err != nil {
			n.w.problem("records of the cluster are believed", n.lane, "%v", err)
		}
	}
	if n.core == nil {
		return
	}
	for _, e := range n.w.nodes {
		if e.core == nil && e.link.up && e.link.server == n && !n.admits(e) {
			n.w.facts["node_cut"]++
			e.link.cut("revoked")
		}
	}
	for _, r := range records { // after the cut: from here on nothing passes
		if last, ok := n.w.authority.ends[r.Name]; ok {
			var out trust.Revoked
			if err := json.Unmarshal(r.Body, &out); err == nil {
				n.member.ended[out.Node] = max(n.member.ended[out.Node], last)
			}
		}
	}
}

// admits reports whether an edge's certificate counts for a node.
func (n *node) admits(e *node) bool {
	return n.member.ledger == nil || e.member.certificate == nil ||
		n.member.ledger.InForce(e.who, e.member.certificate) == nil
}

// mustKnow is an oracle: nothing is taken from an edge, or given to it, at a core node that has
// heard that it is out.
func (n *node) mustKnow(e *node) {
	if len(n.member.ended) > 0 {
		n.w.judged["who is revoked is not served"]++
	}
	if n.member.ended != nil && n.member.ended[e.name] >= e.member.number && e.member.number > 0 {
		n.w.problem("who is revoked is not served", n.lane, "%s has a connection", e.lane)
	}
}

// administrator gives the core node at which something is said, nil while none is there.
func (w *world) administrator(f *fault) *node {
	for _, c := range w.cores {
		if c.listens() && (f == nil || len(f.Peers) == 0 || f.Peers[0] == c.lane) {
			return c
		}
	}
	return nil
}

// revoke takes an edge out of the cluster, as soon as there is a core node to say it to that
// knows its certificate.
func (w *world) revoke(f *fault, n *node) {
	if n.core != nil || f.ended {
		return
	}
	w.found()
	c := w.administrator(f)
	if c == nil || !c.member.ledger.Has(n.member.record) {
		w.after(time.Second, func() { w.revoke(f, n) })
		return
	}
	names, err := c.member.ledger.Revocations(n.name)
	if err != nil {
		w.problem("who is in can be revoked", n.lane, "%v", err)
	}
	n.member.revoked = true
	w.facts["node_revoked"]++
	for _, name := range names {
		w.authority.ends[name] = n.member.number
		w.authority.write(c, name, trust.Revoked{Node: n.name, At: founded})
	}
	w.tell(c)
}

// readmit invites an edge again that was revoked, as soon as it reaches a core node.
func (w *world) readmit(n *node) {
	if !n.member.revoked || n.gone {
		return
	}
	c := w.administrator(nil)
	if c == nil || !w.net.open(n, c) {
		w.after(time.Second, func() { w.readmit(n) })
		return
	}
	w.authority.certify(c, n)
	w.facts["node_invited_again"]++
	n.link.cut("joins again")
	w.tell(c)
}

// tellAll has all core nodes tell what others lack, now and then.
func (w *world) tellAll() {
	for _, c := range w.cores {
		w.tell(c)
	}
	w.after(recordsEvery, w.tellAll)
}

// tell has a core node tell the others, and the edges that are connected to it, what they lack.
func (w *world) tell(c *node) {
	if !c.listens() {
		return
	}
	for _, o := range w.nodes {
		var lacks []trust.Record
		if o.core != nil {
			for _, r := range c.member.ledger.Records() {
				if !o.member.ledger.Has(r.Name) {
					lacks = append(lacks, r)
				}
			}
		} else if o.link.up && o.link.server == c {
			lacks = c.member.ledger.News(1, trust.NewsAsk{Sum: o.member.ledger.Sum()}).Records
		}
		heard := func([]byte) { o.run(func() { o.learn(lacks) }) }
		switch {
		case len(lacks) == 0:
		case o.core != nil:
			w.bus.route(c, o, nil, "records", heard)
		default:
			w.bus.toEdge(c, o, nil, "records", heard)
		}
	}
}
