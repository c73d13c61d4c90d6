package trust

import (
	"bytes"
	"crypto/x509"
	"fmt"

	"github.com/causeway-sync/causeway/protocol/peers"
)

// IssuerOut reports whether an issuer is that of a core node that was revoked. What it signs
// then counts no more; what it signed before is known by its records.
func (l *Ledger) IssuerOut(issuer *x509.Certificate) bool {
	if _, out := l.revoked[hashOf(issuer)]; out {
		return true
	}
	for _, c := range l.cores {
		if _, out := l.revoked[hashOfDER(c.Node)]; out && bytes.Equal(c.Issuer, issuer.Raw) {
			return true
		}
	}
	return false
}

// Shown is [Ledger.InForce] for a certificate that somebody shows with its issuer's: who has the
// keys of a revoked core node can make more of them. all says that the ledger has the records of
// all nodes, as at core nodes; elsewhere an edge by such an issuer is believed.
func (l *Ledger) Shown(who Identity, chain []*x509.Certificate, all bool) error {
	if err := l.InForce(who, chain[0]); err != nil {
		return err
	}
	_, joined := l.since[hashOf(chain[0])]
	if last, ok := l.current(who.Name); ok && who.Role == peers.Edge && !l.inDoubt(last) {
		// Another certificate vouches for this key and these rights.
		joined = joined || sameKey(last.Certificate, chain[0]) && last.covers(who)
	}
	if (who.Role == peers.Core || all && !joined) && l.IssuerOut(chain[1]) {
		return fmt.Errorf("%s by the issuer of a core node that is out: %w", who.Name, ErrRevoked)
	}
	return nil
}
