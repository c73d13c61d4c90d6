package trust

import (
	"crypto/x509"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A space is taken from an edge in three steps, so that no write is lost:
//
//  1. A core node records a certificate without the space. The edge's present certificate stays in force.
//  2. The edge is offered the new certificate. It refuses writes to the space, sends what it has, and then takes the certificate.
//  3. The edge connects with the new certificate, and the core node revokes those that have the space.
//
// Earlier versions neither offer nor take such a certificate, so the edge keeps the space.

// Withdrawing takes spaces from an edge.
type Withdrawing struct {
	Node   string   `json:"node"`
	Spaces []string `json:"spaces"`
}

// Withdrawal returns the question that takes spaces, given as a list with commas, from an edge.
func Withdrawal(node, spaces string) AdminAsk {
	w := &Withdrawing{Node: node}
	for space := range strings.SplitSeq(spaces, ",") {
		w.Spaces = append(w.Spaces, strings.TrimSpace(space))
	}
	return AdminAsk{Withdraw: w}
}

// Renewal is a certificate to be made for the key of Have.
type Renewal struct {
	Who        Identity
	Record     string // empty: none is needed
	Have       *x509.Certificate
	Supersedes []string // see [Joined.Supersedes]
}

// Withdraw is the inverse of [Ledger.Grant], and has the same errors.
func (l *Ledger) Withdraw(w Withdrawing) (r Renewal, err error) {
	if r.Who, r.Record, r.Have, err = l.Grant(Granting{Node: w.Node}); err != nil {
		return r, err
	}
	if r.Who.Everything() {
		return r, fmt.Errorf("%s has all spaces; retire it, and invite it again with fewer: %w", w.Node, ErrInvalid)
	}
	last, _ := l.current(w.Node)
	for _, space := range w.Spaces {
		if !r.Who.Reads(space) && !l.withLeaving(last).Reads(space) {
			return r, fmt.Errorf("%s has no space %.80q, only %s: %w", w.Node, space, FormatGrants(r.Who.Spaces), ErrInvalid)
		}
		named := func(g Grant) bool { return g.Space == space }
		if r.Who.ReadsByPrefix(space) && !slices.ContainsFunc(l.withLeaving(last).Spaces, named) {
			return r, fmt.Errorf("%s has %.80q by a prefix; end the visit there, or withdraw the prefix: %w", w.Node, space, ErrInvalid)
		}
	}
	kept := slices.DeleteFunc(slices.Clone(r.Who.Spaces), func(g Grant) bool { return slices.Contains(w.Spaces, g.Space) })
	if len(kept) == 0 {
		return r, fmt.Errorf("%s would have no space left; retire it instead: %w", w.Node, ErrInvalid)
	}
	if len(kept) < len(r.Who.Spaces) {
		r.Who.Spaces, r.Record = kept, grantRecord+w.Node+"."+strconv.Itoa(l.Turn(w.Node))
		r.Supersedes = l.certificatesOf(Device{Node: w.Node, Key: KeyID(r.Have)})
	}
	return r, nil
}

// Loses lists the spaces in which the node has a right that next lacks.
func (i Identity) Loses(next Identity) (spaces []string) {
	for _, g := range i.Spaces {
		if !next.may(g.Space, g.Write) {
			spaces = append(spaces, g.Space)
		}
	}
	return spaces
}

// wider lists the certificates of an edge that are still in force with a right that was withdrawn.
func (l *Ledger) wider(last joined) (list []joined) {
	for _, hash := range slices.Sorted(slices.Values(l.superseded[last.Name])) {
		j, known := l.certificate(hash)
		if known && sameKey(j.Certificate, last.Certificate) && !last.covers(j.Identity) && !l.isRevoked(j.Certificate) {
			list = append(list, j)
		}
	}
	return list
}

// withLeaving returns a node with the rights that it has yet to give up. The placement must serve those spaces until then.
func (l *Ledger) withLeaving(last joined) Node {
	n := last.Node
	for _, j := range l.wider(last) {
		for _, g := range j.Spaces {
			if !n.may(g.Space, g.Write) {
				n.Spaces = append(slices.DeleteFunc(slices.Clone(n.Spaces), func(h Grant) bool { return h.Space == g.Space }), g)
				slices.SortFunc(n.Spaces, func(a, b Grant) int { return strings.Compare(a.Space, b.Space) })
			}
		}
		n.Leaving = n.Loses(last.Identity)
	}
	return n
}

// Narrower is [Ledger.Newest] for an edge that shows a certificate from which a space was withdrawn.
func (l *Ledger) Narrower(who Identity, c *x509.Certificate) (narrower, issuer []byte) {
	last, ok := l.successor(who, c)
	if !ok || !slices.ContainsFunc(l.wider(last), func(j joined) bool { return j.Certificate.Equal(c) }) {
		return nil, nil
	}
	return last.Certificate.Raw, last.issuer
}

// GivenUp names the records of [Revoked] that are due when an edge has connected with c.
func (l *Ledger) GivenUp(name string, c *x509.Certificate) (records []string) {
	if last, ok := l.current(name); ok && last.Certificate.Equal(c) {
		for _, j := range l.wider(last) {
			records = append(records, revokedRecord+hashOf(j.Certificate))
		}
	}
	return records
}
