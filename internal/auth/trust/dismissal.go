package trust

import (
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// An edge that is not let in cannot tell a revocation from a fault of the core node. It therefore connects with
// DismissalToken, which allows one question: whether its certificate is out. The answer is a [DismissalTold].
const DismissalToken = "dismissal"

// dismissedRecord begins the name of a dismissal. No ledger holds one: it is signed for the edge that asks.
const dismissedRecord = "dismissed."

// DismissalID names an edge's certificate in [DismissalSubject] and [DismissalInbox].
func DismissalID(c *x509.Certificate) string { return hashOf(c) }

// DismissalSubject is where an edge asks a core node whether its certificate is out.
func DismissalSubject(core, id string) string {
	return "cw.dismissal." + protocol.Token(core) + "." + id
}

// DismissalInbox begins the subject of the answer.
func DismissalInbox(id string) string { return "_INBOX.dismissal." + id }

// DismissalAsk is the question at [DismissalSubject] of an edge that can erase its data. Earlier versions send no body.
const DismissalAsk = "erases"

// dismissed is the body of a dismissal.
type dismissed struct {
	At    time.Time `json:"at"`
	Erase bool      `json:"erase,omitempty"`
}

// DismissalTold answers the question at [DismissalSubject].
type DismissalTold struct {
	Dismissal *Record `json:"dismissal,omitempty"` // nil: the core node does not know the certificate to be out
	// Removal is for a core node whose region was removed: the first map without that region.
	Removal *Record `json:"removal,omitempty"`
}

// Removal returns [DismissalTold.Removal] for the certificate with this id; nil if there is none.
func (l *Ledger) Removal(id string) *Record {
	j, _ := l.certificate(id)
	if name := l.maps.Removal(j.Region); j.Role == peers.Core && name != "" {
		return new(l.records[name])
	}
	return nil
}

// Out reports whether the certificate with this id is out for good: it was revoked, or its node has joined again with
// another key. A certificate that the ledger does not know is not out, since its record may be on the way.
func (l *Ledger) Out(id string) bool {
	if _, out := l.revoked[id]; out {
		return true
	}
	j, known := l.certificate(id)
	return known && l.InForce(j.Identity, j.Certificate) != nil
}

// SignDismissal makes the statement that the certificate with this id is out, and whether its edge must erase its data.
func SignDismissal(rand io.Reader, issuer Signer, id string, now time.Time, erase bool) (Record, error) {
	body, err := json.Marshal(dismissed{now, erase})
	if err != nil {
		return Record{}, fmt.Errorf("dismissal: %w", err)
	}
	return Sign(rand, issuer, dismissedRecord+id, body)
}

// CheckDismissal returns nil if the record dismisses this certificate, and was signed by a core node of the cluster that
// is not known to be revoked. Errors are [ErrRecord].
func (l *Ledger) CheckDismissal(r Record, c *x509.Certificate) error {
	core, err := r.Check(l.root)
	if err != nil {
		return err
	}
	if r.Name != dismissedRecord+hashOf(c) {
		return fmt.Errorf("%.80q does not dismiss the key %s: %w", r.Name, KeyID(c), ErrRecord)
	}
	if issuer, err := x509.ParseCertificate(r.Issuer); err != nil || l.IssuerOut(issuer) {
		return fmt.Errorf("dismissal by %s, which was revoked: %w", core, ErrRecord)
	}
	return nil
}
