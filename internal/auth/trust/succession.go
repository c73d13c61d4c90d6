package trust

import (
	"crypto"
	"crypto/ed25519"
	"io"
	"slices"
)

// An edge that joins again may be a new device, or the same one with a new key. Only in the first case has a disk left the cluster.
// The same device proves itself by signing its request for the new key with the old key.

// successionText is what the old key signs. request is [JoinAsk.Key].
func successionText(request []byte) []byte {
	return append([]byte("causeway succession 1\x00"), request...)
}

// SignSuccession returns [JoinAsk.Succession]. The caller must have made sure that the edge keeps its store.
func SignSuccession(rand io.Reader, old crypto.Signer, ask JoinAsk) ([]byte, error) {
	return old.Sign(rand, successionText(ask.Key), crypto.Hash(0))
}

// Predecessor returns the [KeyID] of the key of this name that has signed [JoinAsk.Succession], or "" if none has.
func (l *Ledger) Predecessor(name string, ask JoinAsk) string {
	if ask.Succession == nil {
		return ""
	}
	for _, records := range []map[string]joined{l.since, l.shown} {
		for _, j := range records {
			key, isEdge := j.Certificate.PublicKey.(ed25519.PublicKey)
			if j.Name == name && isEdge && ed25519.Verify(key, successionText(ask.Key), ask.Succession) {
				return KeyID(j.Certificate)
			}
		}
	}
	return ""
}

// LeftDevices is [Ledger.Replaced] without the keys whose device has gone on under a new key.
func (l *Ledger) LeftDevices() []Node {
	return slices.DeleteFunc(l.Replaced(), func(n Node) bool { return l.succeeded[Device{Node: n.Name, Key: KeyID(n.Certificate)}] })
}
