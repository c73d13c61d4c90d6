package trust

import (
	"cmp"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/protocol/peers"
)

// A core that was restored from a backup has no record of the edges that joined, or got more spaces, after the backup. Such an
// edge proves both with its certificate. The core node writes that certificate into a record of its own kind, so that the edge is
// listed and can be revoked.
//
// These records have no turn, because a restored core gives the same turns out again. They are ordered by the dates of their
// certificates, which [Ledger.NotBefore] keeps ascending for each name.
const shownRecord = "shown."

// Showing is the record of a certificate that an edge has shown, and that had no record.
type Showing struct {
	Node   []byte `json:"node"`   // certificate
	Issuer []byte `json:"issuer"` // certificate of its issuer
}

// Unrecorded returns the record to write for an edge that has shown this verified chain. The name is empty if the certificate
// has a record, or if its issuer belongs to a revoked core node.
func (l *Ledger) Unrecorded(chain []*x509.Certificate) (record string, s Showing) {
	hash := hashOf(chain[0])
	if _, known := l.certificate(hash); known || l.IssuerOut(chain[1]) {
		return "", s
	}
	return shownRecord + hash, Showing{Node: chain[0].Raw, Issuer: chain[1].Raw}
}

func (l *Ledger) addShown(body []byte) error {
	var s Showing
	if err := json.Unmarshal(body, &s); err != nil {
		return err
	}
	chain, err := x509.ParseCertificates(slices.Concat(s.Node, s.Issuer))
	if err != nil {
		return err
	}
	who, err := Verify(l.root, chain)
	if err != nil {
		return err
	}
	if who.Role != peers.Edge {
		return fmt.Errorf("%s is no edge: %w", who.Name, ErrCertificate)
	}
	n := joined{Identity: who, Certificate: chain[0], issuer: s.Issuer, shownWith: chain[1]}
	l.shown[hashOf(n.Certificate)] = n
	l.noteName(who)
	l.noteWriter(who)
	list := append(l.shownBy[who.Name], n)
	slices.SortFunc(list, func(a, b joined) int {
		return cmp.Or(a.Certificate.NotBefore.Compare(b.Certificate.NotBefore), strings.Compare(hashOf(a.Certificate), hashOf(b.Certificate)))
	})
	l.shownBy[who.Name] = list
	return nil
}

// certificate looks up a certificate by its hash, in records of any kind.
func (l *Ledger) certificate(hash string) (joined, bool) {
	if j, ok := l.since[hash]; ok {
		return j, true
	}
	j, ok := l.shown[hash]
	return j, ok
}

// onlyShown lists the certificates of a name that are known only because the edge showed them, oldest first. It leaves out
// those from which a space was withdrawn.
func (l *Ledger) onlyShown(name string) []joined {
	return slices.DeleteFunc(slices.Clone(l.shownBy[name]), func(j joined) bool {
		_, recorded := l.since[hashOf(j.Certificate)]
		return recorded || slices.Contains(l.superseded[name], hashOf(j.Certificate))
	})
}

// inDoubt reports whether a certificate was only shown, and its issuer has been revoked since. Whoever has the keys of that core
// node may have made it. The edge is not let in until an administrator approves its key; see [Ledger.Doubts].
func (l *Ledger) inDoubt(j joined) bool { return j.shownWith != nil && l.IssuerOut(j.shownWith) }

// Doubts reports whether an approval is for an edge whose certificate is in doubt. If so, the approval is carried out as a [Granting].
func (l *Ledger) Doubts(a Approving) bool {
	last, _ := l.current(a.Node)
	return l.inDoubt(last) && letters(KeyID(last.Certificate)) == letters(a.Key)
}

// current returns the certificate that counts for a name. That is the one with the highest turn, unless the edge has shown
// a later key, or a certificate with more rights for the same key.
func (l *Ledger) current(name string) (last joined, ok bool) {
	if last, ok = l.last[name]; last.Role == peers.Core {
		return last, ok
	}
	for _, j := range l.onlyShown(name) {
		switch {
		case !ok:
			last, ok = j, true
		case sameKey(j.Certificate, last.Certificate):
			// One certificate of a key is revoked when the edge has given up a space.
			lastOut, out := l.isRevoked(last.Certificate), l.isRevoked(j.Certificate)
			if lastOut && !out || lastOut == out && j.covers(last.Identity) && !last.covers(j.Identity) {
				last = j
			}
		case j.Certificate.NotBefore.After(last.Certificate.NotBefore):
			last = j
		}
	}
	return last, ok
}

// covers reports whether the node has all rights of the other one.
func (i Identity) covers(other Identity) bool { return len(other.Loses(i)) == 0 }

// NotBefore returns the date for a new key of an edge. That is now, unless an earlier key or a revocation of this name has a
// later date: the clocks of core nodes may be wrong, and certificates count in whole seconds.
func (l *Ledger) NotBefore(name string, now time.Time) time.Time {
	dates := []time.Time{now.Truncate(time.Second), l.revokedBefore[name], l.retiredBefore[name]}
	if last, ok := l.current(name); ok {
		dates = append(dates, last.Certificate.NotBefore.Add(time.Second))
	}
	return slices.MaxFunc(dates, time.Time.Compare)
}
