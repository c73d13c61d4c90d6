package trust

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/protocol/peers"
)

// Device is one of the edges that have joined under a name.
type Device struct {
	Node string `json:"node"`
	Key  string `json:"key"` // see [KeyID]
}

// EarlierDevice is a replaced device in the list for administrators.
type EarlierDevice struct {
	Key     string    `json:"key"`
	Joined  time.Time `json:"joined_at"`
	Revoked bool      `json:"revoked" doc:"false: core nodes refuse the device, but its neighbours do not"`
	Erase   string    `json:"erase,omitempty" doc:"ordered, delivered or lapsed"`
}

// Revocation returns the question that revokes a node. An empty key stands for every device of the name.
func Revocation(name, key string) AdminAsk {
	if key == "" {
		return AdminAsk{Revoke: name}
	}
	return AdminAsk{RevokeDevice: &Device{Node: name, Key: key}}
}

// Dismissed names the node that is to be revoked or retired; empty for other acts.
func (a *AdminAsk) Dismissed() string {
	switch {
	case a.RevokeDevice != nil:
		return a.RevokeDevice.Node
	case a.Revoke != "":
		return a.Revoke
	}
	return a.Retire
}

// certificatesOf lists the hashes of the known certificates of an edge's key, sorted.
func (l *Ledger) certificatesOf(d Device) (hashes []string) {
	for _, records := range []map[string]joined{l.since, l.shown} {
		for hash, j := range records {
			if j.Name == d.Node && j.Role == peers.Edge && letters(KeyID(j.Certificate)) == letters(d.Key) {
				hashes = append(hashes, hash)
			}
		}
	}
	slices.Sort(hashes)
	return slices.Compact(hashes)
}

// EarlierDevices lists the replaced devices of each name, oldest first.
func (l *Ledger) EarlierDevices() map[string][]EarlierDevice {
	all, replaced := map[string][]EarlierDevice{}, l.Replaced()
	slices.SortStableFunc(replaced, func(a, b Node) int { return a.Certificate.NotBefore.Compare(b.Certificate.NotBefore) })
	for _, n := range replaced {
		key := KeyID(n.Certificate)
		at := slices.IndexFunc(all[n.Name], func(d EarlierDevice) bool { return d.Key == key })
		if at < 0 {
			at = len(all[n.Name])
			all[n.Name] = append(all[n.Name], EarlierDevice{Key: key, Joined: n.Certificate.NotBefore, Revoked: true})
		}
		d := &all[n.Name][at]
		d.Revoked = d.Revoked && l.isRevoked(n.Certificate)
		if d.Erase != EraseDelivered {
			d.Erase = l.Erasure(hashOf(n.Certificate))
		}
	}
	return all
}

// RevokeDevice is [Ledger.Revoke] or [Ledger.RevokeAndErase] for one key of an edge. A key without a record is [ErrUnknownNode].
func (l *Ledger) RevokeDevice(d Device, now time.Time, erase bool) (records []string, r Revoked, err error) {
	hashes := l.certificatesOf(d)
	if len(hashes) == 0 {
		return nil, r, fmt.Errorf("edge %.80q with the key %.20q: %w", d.Node, d.Key, ErrUnknownNode)
	}
	j, _ := l.certificate(hashes[0])
	r = Revoked{Node: d.Node, At: now, Key: KeyID(j.Certificate), Erase: erase}
	// Each certificate may have a record already, and a record never changes.
	records = []string{revokedRecord + byName + d.Node + ".key." + strconv.FormatInt(now.UnixNano(), 10)}
	for _, hash := range hashes { // earlier versions go by these
		if _, out := l.revoked[hash]; !out {
			records = append(records, revokedRecord+hash)
		}
	}
	return records, r, nil
}
