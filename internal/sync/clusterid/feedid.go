package clusterid

import (
	"crypto/sha256"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// A core node can hold ops before it has stored its cluster's id. If the streams are lost at that time, the node names the
// cluster anew. It derives that id from one of its feeds, so that the other core nodes can tell that id from the id of
// another cluster.

// FromFeed returns an id that is derived from a feed of the store. It is empty if the store has no ops.
func FromFeed(r session.Reader) (string, error) {
	for id, err := range feedIDs(r) {
		return id, err
	}
	return "", nil
}

// DerivedFromStore reports whether one of the ids is derived from a feed of the store.
func (ids IDs) DerivedFromStore(r session.Reader) (bool, error) {
	for id, err := range feedIDs(r) {
		if err != nil || slices.Contains(ids, id) {
			return err == nil, err
		}
	}
	return false, nil
}

func feedIDs(r session.Reader) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		for space, err := range replica.SpacesFrom(r, "") {
			if err != nil {
				yield("", err)
				return
			}
			heads, err := replica.Heads(r, space)
			if err != nil {
				yield("", err)
				return
			}
			for _, h := range heads {
				if !yield(From(sha256.Sum256([]byte("feed "+space+"\x00"+string(h.Origin)))), nil) {
					return
				}
			}
		}
	}
}
