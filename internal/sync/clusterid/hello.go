package clusterid

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Subject is where a core node answers a [Hello]. It is below cw.ask, to which an edge without a certificate may publish.
func Subject(core string) string { return protocol.AskSubjectOf(core) + "=hello" }

// Hello says which cluster an edge belongs to. It names no space and no session.
type Hello struct {
	Node string `json:"node"`
	IDs  IDs    `json:"ids,omitempty"`
	// Unused says that the store has no id, and that no core has confirmed any of its ops.
	Unused bool `json:"unused,omitempty"`
	// SameAddresses says that the edge is configured with the addresses at which a core last admitted it.
	SameAddresses bool `json:"same_addresses,omitempty"`
	// Moved says that the edge has been given other addresses since, or that a core refuses it.
	Moved bool `json:"moved,omitempty"`
	// Proofs are sent only after a refusal, because they are long.
	Proofs []Proof `json:"proofs,omitempty"`
}

// AdoptionID returns the id that a core must adopt to admit the edge. For a store without an id it stands for the edge's name.
func (h Hello) AdoptionID() string {
	if len(h.IDs) > 0 {
		return h.IDs[0]
	}
	return From(sha256.Sum256([]byte("node " + h.Node)))
}

// Verdict is the outcome of a comparison.
type Verdict string

// The verdicts.
const (
	Same     Verdict = "same"
	Other    Verdict = "other"
	NotReady Verdict = "not_ready" // the core node does not know its ids yet, or has not read all its ops
)

// Answer answers a [Hello].
type Answer struct {
	Verdict Verdict `json:"verdict"`
	IDs     IDs     `json:"ids,omitempty"` // with Same
}

// AdmitsByID reports whether a core with these ids admits an edge without a look at its store.
func (ids IDs) AdmitsByID(h Hello) bool {
	return len(ids) > 0 && (h.Unused || ids.Shares(h.IDs.With(h.AdoptionID())))
}

// CoreAdmits reports whether a core with these ids and this store admits an edge. The core then adds the edge's ids to its own.
//
// An empty core is either rebuilt, or belongs to a new cluster. The edges of a rebuilt core call it at the addresses that
// they have always had. An edge that comes from another cluster has been given new ones.
func CoreAdmits(r session.Reader, ids IDs, h Hello) (bool, error) {
	if h.Unused || ids.AdmitsByID(h) {
		return true, nil
	}
	if len(ids) == 0 && h.SameAddresses {
		if empty, err := IsEmpty(r); empty || err != nil {
			return empty, err
		}
	}
	return holdsAny(r, h.Proofs)
}

// NeighbourAdmits reports whether an edge syncs with a neighbour. own is the edge's hello, and h is the neighbour's. An
// edge that was moved may belong to another cluster than its new site, so no unused store joins the cluster of such an
// edge.
func NeighbourAdmits(r session.Reader, own, h Hello) (bool, error) {
	switch {
	case own.IDs.Shares(h.IDs):
		return true, nil
	case own.Unused:
		return h.Unused || !h.Moved, nil
	case h.Unused:
		return !own.Moved, nil
	}
	return holdsAny(r, h.Proofs)
}

// IsEmpty reports whether a store has no ops.
func IsEmpty(r session.Reader) (bool, error) {
	for _, err := range replica.SpacesFrom(r, "") {
		return false, err
	}
	return true, nil
}

// MaxProofs bounds the proofs of a [Hello].
const MaxProofs = 48

// Proof names a feed by two hashes. The first is that of the space, so that a node reads only the heads of that space.
type Proof [2]string

func proofOf(f protocol.Feed) Proof {
	return Proof{shortHash(f.Space), shortHash(f.Space + "\x00" + string(f.Origin))}
}

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// ProofsOf returns proofs for some of the feeds that a core has confirmed, sorted by space. It takes from all spaces in
// turn, because the other node may have only some of them.
func ProofsOf(confirmed []protocol.Feed) (proofs []Proof) {
	var spaces [][]protocol.Feed
	for i, f := range confirmed {
		if i == 0 || f.Space != confirmed[i-1].Space {
			spaces = append(spaces, nil)
		}
		spaces[len(spaces)-1] = append(spaces[len(spaces)-1], f)
	}
	for len(spaces) > 0 {
		for i, feeds := range spaces {
			if len(proofs) == MaxProofs {
				return proofs
			}
			proofs = append(proofs, proofOf(feeds[0]))
			spaces[i] = feeds[1:]
		}
		spaces = slices.DeleteFunc(spaces, func(feeds []protocol.Feed) bool { return len(feeds) == 0 })
	}
	return proofs
}

// holdsAny reports whether a store has ops of a feed that one of the proofs names.
func holdsAny(r session.Reader, proofs []Proof) (bool, error) {
	if len(proofs) == 0 {
		return false, nil
	}
	proofs = proofs[:min(len(proofs), MaxProofs)]
	for space, err := range replica.SpacesFrom(r, "") {
		if err != nil {
			return false, err
		}
		hash := shortHash(space)
		if !slices.ContainsFunc(proofs, func(p Proof) bool { return p[0] == hash }) {
			continue
		}
		heads, err := replica.Heads(r, space)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(heads, func(h protocol.FeedHead) bool { return slices.Contains(proofs, proofOf(h.Feed)) }) {
			return true, nil
		}
	}
	return false, nil
}
