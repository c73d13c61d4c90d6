package trust

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Granting has a node get more spaces.
type Granting struct {
	Node   string  `json:"node"`
	Spaces []Grant `json:"spaces"` // beside those that it has
	// Key approves the key of an edge whose certificate is in doubt; see [Ledger.Doubts].
	Key string `json:"-"`
}

// Grant says who a node is that gets more spaces, and under which name of a record its new
// certificate is to be kept; there is none if it has these rights already, from a region that was not removed. The certificate is
// for the key of have. Errors are [ErrUnknownNode], [ErrRevoked], [ErrWaiting] and [ErrInvalid].
func (l *Ledger) Grant(g Granting) (who Identity, record string, have *x509.Certificate, err error) {
	last, ok := l.current(g.Node)
	if !ok {
		return who, "", nil, fmt.Errorf("%.80q: %w", g.Node, ErrUnknownNode)
	}
	who, have = last.Identity, last.Certificate
	if l.isRevoked(have) || l.Retired(have) {
		return who, "", nil, fmt.Errorf("%s: %w", g.Node, ErrRevoked)
	}
	if l.inDoubt(last) && !l.Doubts(Approving{Node: g.Node, Key: g.Key}) {
		return who, "", nil, fmt.Errorf("%s: %w", g.Node, ErrWaiting)
	}
	if who.Role != peers.Edge {
		return who, "", nil, fmt.Errorf("%s is a core node, and has all spaces: %w", g.Node, ErrInvalid)
	}
	if who.Spaces, err = joinGrants(who.Spaces, g.Spaces); err != nil {
		return who, "", have, err
	}
	for _, j := range l.onlyShown(g.Node) { // what was granted after the backup from which the core was restored
		if sameKey(j.Certificate, have) && !l.inDoubt(j) && !l.isRevoked(j.Certificate) {
			if who.Spaces, err = joinGrants(who.Spaces, j.Spaces); err != nil {
				return who, "", have, err
			}
		}
	}
	if !l.inDoubt(last) && !l.Map().Removed(last.Region) && slices.Equal(who.Spaces, last.Spaces) {
		return who, "", have, nil
	}
	return who, grantRecord + g.Node + "." + strconv.Itoa(l.Turn(g.Node)), have, nil
}

// joinGrants gives the rights of both lists.
func joinGrants(have, more []Grant) ([]Grant, error) {
	more, err := sorted(more)
	if err != nil {
		return nil, err
	}
	all := slices.Clone(have)
	for _, g := range more {
		i := slices.IndexFunc(all, func(h Grant) bool { return h.Space == g.Space })
		if i < 0 {
			all = append(all, g)
		} else {
			all[i].Write = all[i].Write || g.Write
		}
	}
	return sorted(all)
}

// Newest gives the last certificate that was made for the key of c, with that of its
// issuer; nil if that is c, or if it lacks a right of c.
func (l *Ledger) Newest(who Identity, c *x509.Certificate) (newest, issuer []byte) {
	last, ok := l.successor(who, c)
	if shown, err := parseNames(namesOf(c)); !ok || err != nil || !last.covers(shown) {
		return nil, nil
	}
	return last.Certificate.Raw, last.issuer
}

// successor returns the certificate that counts for a node, and whether the node may exchange c for it.
func (l *Ledger) successor(who Identity, c *x509.Certificate) (joined, bool) {
	last, ok := l.current(who.Name)
	if !ok || last.Certificate.Equal(c) || !sameKey(last.Certificate, c) || l.inDoubt(last) {
		return last, false
	}
	if _, known := l.certificate(hashOf(c)); !known { // c may be the newer one
		return last, false
	}
	return last, l.Map().MayRenew(last.Region, cmp.Or(who.Region, region.Main), who.Named())
}

// Rights gives who a node is by the last certificate for its key.
func (l *Ledger) Rights(who Identity, c *x509.Certificate) Identity {
	if newest, _ := l.Newest(who, c); newest != nil {
		last, _ := l.current(who.Name)
		return last.Identity
	}
	return who
}

func sameKey(a, b *x509.Certificate) bool {
	return string(a.RawSubjectPublicKeyInfo) == string(b.RawSubjectPublicKeyInfo)
}
