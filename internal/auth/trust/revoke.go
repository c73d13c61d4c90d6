package trust

import (
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// ErrUnknownNode says that no node of this name has joined.
var ErrUnknownNode = errors.New("no such node")

// byName stands in the place of a certificate's hash, in a record that takes out only certificates without a record.
const byName = "name."

// Revoked takes a certificate out of force. A retirement has the same form.
type Revoked struct {
	Node string    `json:"node"`
	At   time.Time `json:"at"`
	// Before extends the record to all certificates of the edge Node that have an earlier date. A restored core may not know them all.
	Before time.Time `json:"before,omitzero"`
	// Key extends the record to all certificates of the edge Node for the key with this [KeyID].
	Key string `json:"key,omitempty"`
	// Erase orders the edges with those certificates to destroy their data.
	Erase bool `json:"erase,omitempty"`
}

// addOut takes the record of a revocation or retirement.
func addOut(into map[string]Revoked, before map[string]time.Time, hash string, body []byte) error {
	if err := take(into, hash, body); err != nil {
		return err
	}
	if r := into[hash]; r.Before.After(before[r.Node]) {
		before[r.Node] = r.Before
	}
	return nil
}

func (l *Ledger) isRevoked(c *x509.Certificate) bool {
	_, yes := l.revoked[hashOf(c)]
	keys := l.revokedKeys[c.Subject.CommonName]
	return yes || c.NotBefore.Before(l.revokedBefore[c.Subject.CommonName]) || len(keys) > 0 && slices.Contains(keys, KeyID(c))
}

// Retired reports whether a node is to go: it takes no more writes, and is revoked when the core
// has what it wrote before.
func (l *Ledger) Retired(c *x509.Certificate) bool {
	_, yes := l.retired[hashOf(c)]
	return yes || c.NotBefore.Before(l.retiredBefore[c.Subject.CommonName])
}

// CheckDrained returns [region.ErrOutage] if an invitation would take a space from a retired edge that may still have writes to
// send there. Its new certificate could not send them.
func (l *Ledger) CheckDrained(i Invited) error {
	last, ok := l.current(i.Node)
	if !ok || !l.Retired(last.Certificate) || l.isRevoked(last.Certificate) {
		return nil
	}
	next := i.Identity(last.Cluster, i.Node)
	for _, g := range l.withLeaving(last).Spaces {
		if g.Write && !next.may(g.Space, true) {
			return fmt.Errorf("%s is retired, but may not have sent all its writes to %s; let it connect until it is listed as revoked. "+
				"With this invitation it could not send them: %w", i.Node, g.Space, region.ErrOutage)
		}
	}
	return nil
}

// Revoke returns the names and the content of the records that take a node out, with every key that it has got until now.
// A name without a record is [ErrUnknownNode], unless unknown says that it is the name of an edge all the same.
func (l *Ledger) Revoke(name string, now time.Time, unknown bool) (records []string, r Revoked, err error) {
	records, err = l.Revocations(name)
	r = l.dated(name, now)
	if errors.Is(err, ErrUnknownNode) && unknown && validLabel(name) {
		r.Before, err = l.NotBefore(name, now.Add(time.Second)), nil // its certificate may be of this very second
	}
	if err == nil && len(records) == 0 && r.Before.After(l.revokedBefore[name]) {
		records = []string{revokedRecord + byName + name + "." + strconv.FormatInt(r.Before.Unix(), 10)}
	}
	return records, r, err
}

// Retire returns the names and the content of the records that have an edge take no more writes; see [Ledger.Retired].
func (l *Ledger) Retire(name string, now time.Time) (records []string, r Revoked, err error) {
	if l.last[name].Role == peers.Core {
		return nil, r, fmt.Errorf("%s is a core node, which can be removed when it has stopped: %w", name, ErrInvalid)
	}
	records, err = l.about(name, retiredRecord, l.retired)
	return records, l.dated(name, now), err
}

func (l *Ledger) dated(name string, now time.Time) Revoked {
	r := Revoked{Node: name, At: now}
	if l.last[name].Role != peers.Core { // a core node dates its certificate by its own clock
		r.Before = l.NotBefore(name, now)
	}
	return r
}

// Revocations gives the names of the records that take a node out, with every key that it
// is known to have and that is still in force. It returns [ErrUnknownNode] if there is none.
func (l *Ledger) Revocations(name string) ([]string, error) {
	return l.about(name, revokedRecord, l.revoked)
}

// about names the records of a kind for all certificates of a node that were not revoked and
// have none.
func (l *Ledger) about(name, kind string, have map[string]Revoked) ([]string, error) {
	var names []string
	known := false
	for _, j := range slices.Concat(slices.Collect(maps.Values(l.joined)), l.shownBy[name]) {
		if j.Name != name {
			continue
		}
		known = true
		hash := hashOf(j.Certificate)
		_, out := l.revoked[hash]
		if _, has := have[hash]; !out && !has {
			names = append(names, kind+hash)
		}
	}
	if !known {
		return nil, fmt.Errorf("%.80q: %w", name, ErrUnknownNode)
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// Revoked counts the certificates that were revoked. An edge that was revoked only by its name counts as one.
func (l *Ledger) Revoked() (n int) {
	onlyByName := maps.Clone(l.revokedBefore)
	for hash, r := range l.revoked {
		if !strings.HasPrefix(hash, byName) {
			n++
			delete(onlyByName, r.Node)
		}
	}
	return n + len(onlyByName)
}
