package trust

import (
	"crypto"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Names of records of nodes that join only when an administrator has approved their key.
const (
	askedRecord    = "asked."
	approvedRecord = "approved."
)

// mostAsk is how many keys may wait for approval beyond the uses of an invitation.
const mostAsk = 8

// ErrWaiting says that a node is let in when an administrator has approved its key.
var ErrWaiting = errors.New("the key of the node is not approved yet")

// Asked is a node that waits for approval.
type Asked struct {
	Node string    `json:"node"`
	Key  []byte    `json:"key"` // public, PKIX
	At   time.Time `json:"at"`
}

// Approving lets a node in that shows a key.
type Approving struct {
	Node string `json:"node"`
	Key  string `json:"key"` // as the node shows it, see [KeyID]
}

// Approved is what is kept of that.
type Approved struct {
	Node string    `json:"node"`
	At   time.Time `json:"at"`
}

// keyRecord ends the names of records about a key that asks with an invitation to be a node.
func keyRecord(invitation, node string, key []byte) string {
	sum := sha256.Sum256(append([]byte(node+"\n"), key...))
	return invitation + "." + hex.EncodeToString(sum[:16])
}

// waits returns [ErrWaiting] for a key that is not approved yet, and says under which name of a
// record its question is to be kept; empty if it is already.
func (l *Ledger) waits(now time.Time, id string, i Invited, node string, key []byte) (record string, err error) {
	name := keyRecord(id, node, key)
	switch _, asked := l.asked[name]; {
	case l.Has(approvedRecord + name):
		return "", nil
	case now.After(i.Until):
		return "", ErrExpired
	case asked:
		return "", ErrWaiting
	}
	others := 0
	for other := range l.asked {
		if strings.HasPrefix(other, id+".") {
			others++
		}
	}
	if others >= i.Uses+mostAsk {
		return "", fmt.Errorf("%d keys wait for approval: %w", others, ErrUsed)
	}
	return askedRecord + name, ErrWaiting
}

// Approve gives the name of the record that lets a node in.
func (l *Ledger) Approve(a Approving) (record string, err error) {
	for _, name := range slices.Sorted(maps.Keys(l.asked)) {
		if n := l.asked[name]; n.Node != a.Node || letters(keyID(n.Key)) != letters(a.Key) {
			continue
		}
		if record != "" { // somebody made a key that looks like the other one
			return "", fmt.Errorf("two keys %s ask for %s; make another invitation: %w", a.Key, a.Node, ErrInvalid)
		}
		record = approvedRecord + name
	}
	if record == "" {
		return "", fmt.Errorf("no %.80q with key %.80q waits for approval: %w", a.Node, a.Key, ErrUnknownNode)
	}
	return record, nil
}

// letters leaves out what people may write otherwise.
func letters(id string) string { return strings.ToUpper(strings.ReplaceAll(id, "-", "")) }

// Waiting lists the nodes that wait for approval, with the rights that they would get.
func (l *Ledger) Waiting(now time.Time) []AdminNode {
	var list []AdminNode
	for _, name := range slices.Sorted(maps.Keys(l.asked)) {
		id, _, _ := strings.Cut(name, ".")
		if i, ok := l.invited[id]; ok && !l.Has(approvedRecord+name) && !now.After(i.Until) {
			a := l.asked[name]
			list = append(list, AdminNode{Name: a.Node, Role: i.Role, Key: keyID(a.Key), Spaces: FormatGrants(i.Spaces), State: "waiting"})
		}
	}
	return list
}

// PublicID names a public key as [KeyID] does.
func PublicID(key crypto.PublicKey) (string, error) {
	der, err := x509.MarshalPKIXPublicKey(key)
	return keyID(der), err
}
