package trust

import (
	"crypto/x509"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/protocol/peers"
)

// An order to erase is a revocation by name or key with [Revoked.Erase]. Nodes of earlier versions take it for an ordinary
// revocation, and pass it on. The edge hears of the order in its dismissal.

// deliveredRecord begins the name of the note that a core node has sent the order to the edge with a certificate.
const deliveredRecord = "delivered."

// What has become of an order to erase.
const (
	EraseOrdered   = "ordered"
	EraseDelivered = "delivered"
)

// DeliveredRecord names the note that the order was sent to the edge with this [DismissalID].
func DeliveredRecord(id string) string { return deliveredRecord + id }

// RevokeAndErase is [Ledger.Revoke] with an order to erase. The edge may have been revoked before. A core node is [ErrInvalid].
// So is a name that several devices have had: the order may be meant for a stolen one, and would destroy its replacement too.
func (l *Ledger) RevokeAndErase(name string, now time.Time, unknown bool) (records []string, r Revoked, err error) {
	if l.last[name].Role == peers.Core {
		return nil, r, fmt.Errorf("%s is a core node, and only an edge can be ordered to erase its data: %w", name, ErrInvalid)
	}
	if earlier := l.EarlierDevices()[name]; len(earlier) > 0 {
		present, _ := l.current(name)
		return nil, r, fmt.Errorf("several devices have had the name %s. Say with --key which one is to erase its data: the present one has the key %s, and the one before it %s: %w",
			name, KeyID(present.Certificate), earlier[len(earlier)-1].Key, ErrInvalid)
	}
	if records, r, err = l.Revoke(name, now, unknown); err != nil {
		return nil, r, err
	}
	r.Erase = true
	// A record never changes, so the order needs a name that no earlier revocation has, here or at another core node.
	order := revokedRecord + byName + name + ".erase." + strconv.FormatInt(now.UnixNano(), 10)
	records = slices.DeleteFunc(records, func(record string) bool { return strings.HasPrefix(record, revokedRecord+byName) })
	return append([]string{order}, records...), r, nil
}

// Erasure returns [EraseOrdered] or [EraseDelivered] if the edge with this [DismissalID] is to destroy its data, else "".
// An order ceases to count when its signer is revoked: a stolen core node must not go on destroying edges.
func (l *Ledger) Erasure(id string) string {
	j, known := l.certificate(id)
	counts := func(order string) bool {
		issuer, err := x509.ParseCertificate(l.records[revokedRecord+order].Issuer)
		r := l.revoked[order]
		return err == nil && !l.IssuerOut(issuer) && (j.Certificate.NotBefore.Before(r.Before) || r.Key == KeyID(j.Certificate))
	}
	switch {
	case !known || j.Role != peers.Edge || !slices.ContainsFunc(l.eraseOrders[j.Name], counts):
		return ""
	case l.Has(DeliveredRecord(id)):
		return EraseDelivered
	}
	return EraseOrdered
}

// NameOf returns the name of the node with this [DismissalID], or "" if it has no record.
func (l *Ledger) NameOf(id string) string {
	j, _ := l.certificate(id)
	return j.Name
}

// OrdersErasure reports whether a dismissal has the order to erase. It checks nothing; see [Ledger.CheckDismissal].
func (r Record) OrdersErasure() bool {
	var d dismissed
	return strings.HasPrefix(r.Name, dismissedRecord) && json.Unmarshal(r.Body, &d) == nil && d.Erase
}
