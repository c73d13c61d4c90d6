package clusterid

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// MaxIDs bounds the ids of one cluster.
const MaxIDs = 32

// IDs are the ids by which a cluster is known, sorted.
type IDs []string

// Shares reports whether two sets have an id in common.
func (ids IDs) Shares(other IDs) bool {
	return slices.ContainsFunc(other, func(id string) bool { return slices.Contains(ids, id) })
}

// With returns the union of two sets.
func (ids IDs) With(other ...string) IDs {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(ids, other))))
}

var idPattern = regexp.MustCompile(`^[0-9a-f]{24}$`)

// Check returns an error that wraps [session.ErrInvalid] for a malformed id, and for too many ids.
func (ids IDs) Check() error {
	if len(ids) > MaxIDs {
		return fmt.Errorf("%w: a cluster has at most %d ids", session.ErrInvalid, MaxIDs)
	}
	for _, id := range ids {
		if !idPattern.MatchString(id) {
			return fmt.Errorf("%w: cluster id: got %.40q, want 24 hexadecimal digits", session.ErrInvalid, id)
		}
	}
	return nil
}

// From returns the id for random bytes, or for the fingerprint of a root certificate.
func From(sum [32]byte) string { return hex.EncodeToString(sum[:12]) }

// RecordKey is the key of the [Record].
const RecordKey = "n/ids"

// Record is what a store knows of its cluster.
type Record struct {
	IDs IDs `json:"ids,omitempty"`
	// Addresses are those that an edge was configured with when a core last admitted it, sorted.
	Addresses []string `json:"addresses,omitempty"`
}

// Load returns the record of a store. A damaged record counts as absent: the store's feeds then show where it belongs.
func Load(r session.Reader) (rec Record, found bool, err error) {
	data, damaged, err := storeread.Optional(r, []byte(RecordKey))
	if err != nil || damaged || data == nil {
		return rec, false, err
	}
	if err := json.Unmarshal(data, &rec); err != nil {
		return Record{}, false, fmt.Errorf("read the ids of the cluster: %w", err)
	}
	return rec, true, nil
}

// Save stores the record.
func (rec Record) Save(tx session.Tx) error {
	data, err := json.Marshal(rec)
	if err != nil {
		return err
	}
	return tx.Put([]byte(RecordKey), data)
}
