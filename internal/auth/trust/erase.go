package trust

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"maps"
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
	EraseLapsed    = "lapsed" // the core node that signed the order was revoked before the delivery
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

// orderSigners returns the issuers that have ordered the edge with this [DismissalID] to destroy its data.
func (l *Ledger) orderSigners(id string) (signers []*x509.Certificate) {
	j, known := l.certificate(id)
	if !known || j.Role != peers.Edge {
		return nil
	}
	for _, order := range l.eraseOrders[j.Name] {
		issuer, err := x509.ParseCertificate(l.records[revokedRecord+order].Issuer)
		r := l.revoked[order]
		if err == nil && (j.Certificate.NotBefore.Before(r.Before) || r.Key == KeyID(j.Certificate)) {
			signers = append(signers, issuer)
		}
	}
	return signers
}

// MustErase reports whether the edge with this [DismissalID] is to destroy its data. An order lapses when its signer is
// revoked: a stolen core node must not go on destroying edges.
func (l *Ledger) MustErase(id string) bool {
	return slices.ContainsFunc(l.orderSigners(id), func(issuer *x509.Certificate) bool { return !l.IssuerOut(issuer) })
}

// Erasure says what has become of the order to erase the edge with this [DismissalID]. It is empty if there is no order.
func (l *Ledger) Erasure(id string) string {
	switch {
	case len(l.orderSigners(id)) == 0:
		return ""
	case l.Has(DeliveredRecord(id)):
		return EraseDelivered
	case l.MustErase(id):
		return EraseOrdered
	}
	return EraseLapsed
}

// LapsedOrders lists the devices whose order to erase has lapsed before its delivery, or would if the named core nodes
// were revoked.
func (l *Ledger) LapsedOrders(revoked ...string) []Device {
	stays := func(issuer *x509.Certificate) bool {
		for record, c := range l.cores {
			core, _, _ := strings.Cut(record, ".")
			if slices.Contains(revoked, core) && bytes.Equal(c.Issuer, issuer.Raw) {
				return false
			}
		}
		return !l.IssuerOut(issuer)
	}
	lapsed := map[Device]bool{} // a device has a certificate for each change of its rights
	for _, records := range []map[string]joined{l.since, l.shown} {
		for id, j := range records {
			signers := l.orderSigners(id)
			if len(signers) == 0 {
				continue
			}
			device := Device{Node: j.Name, Key: KeyID(j.Certificate)}
			soFar, seen := lapsed[device]
			lapsed[device] = (soFar || !seen) && !l.Has(DeliveredRecord(id)) && !slices.ContainsFunc(signers, stays)
		}
	}
	maps.DeleteFunc(lapsed, func(_ Device, is bool) bool { return !is })
	return slices.SortedFunc(maps.Keys(lapsed), func(a, b Device) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Key, b.Key)) })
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
