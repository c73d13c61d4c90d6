package clusterid_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/clusterid"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

var ours, theirs = clusterid.IDs{clusterid.From([32]byte{1})}, clusterid.IDs{clusterid.From([32]byte{2})}

// usedStore returns a store with ops, the proofs of its feed, and those of a feed that it lacks.
func usedStore(t *testing.T) (store *syncfixture.Peer, held, lacking []clusterid.Proof) {
	store = syncfixture.NewPeer(t, "till")
	store.Must("talk", session.OpenSession{})
	other := protocol.Feed{Space: store.Feed().Space, Origin: "till~zzzzzzzz"}
	return store, clusterid.ProofsOf([]protocol.Feed{store.Feed()}), clusterid.ProofsOf([]protocol.Feed{other})
}

func TestCoreAdmits(t *testing.T) {
	used, held, lacking := usedStore(t)
	empty := syncfixture.NewPeer(t, "core")
	unnamed := clusterid.Hello{Node: "till", Proofs: lacking}
	for name, c := range map[string]struct {
		store *syncfixture.Peer
		ids   clusterid.IDs
		hello clusterid.Hello
		want  bool
	}{
		"own edge":                           {used, ours, clusterid.Hello{IDs: ours, Moved: true}, true},
		"unused edge":                        {used, ours, clusterid.Hello{Unused: true}, true},
		"stranger":                           {used, ours, clusterid.Hello{IDs: theirs, SameAddresses: true, Proofs: lacking}, false},
		"rebuilt core":                       {empty, nil, clusterid.Hello{IDs: ours, SameAddresses: true}, true},
		"new core and a used edge":           {empty, nil, clusterid.Hello{IDs: theirs, Moved: true}, false},
		"new core and an edge of 0.7.0":      {empty, nil, unnamed, false},
		"empty core that has edges":          {empty, ours, clusterid.Hello{IDs: theirs, SameAddresses: true}, false},
		"rebuilt core with writes":           {used, nil, clusterid.Hello{IDs: ours, SameAddresses: true}, false},
		"own edge of 0.7.0":                  {used, ours, clusterid.Hello{Proofs: held}, true},
		"stranger of 0.7.0":                  {used, ours, unnamed, false},
		"adopted edge of 0.7.0":              {used, ours.With(unnamed.AdoptionID()), unnamed, true},
		"core from a backup without its ids": {used, theirs, clusterid.Hello{IDs: ours, Proofs: held}, true},
	} {
		c.store.MustView(func(r session.Reader) error {
			got, err := clusterid.CoreAdmits(r, c.ids, c.hello)
			if got != c.want {
				t.Errorf("%s: CoreAdmits = %v, want %v", name, got, c.want)
			}
			return err
		})
	}
}

func TestNeighbourAdmits(t *testing.T) {
	store, held, lacking := usedStore(t)
	own, unused, moved := clusterid.Hello{IDs: ours}, clusterid.Hello{Unused: true}, clusterid.Hello{IDs: theirs, Moved: true}
	for name, c := range map[string]struct {
		own, hello clusterid.Hello
		want       bool
	}{
		"same cluster":               {own, own, true},
		"stranger":                   {own, clusterid.Hello{IDs: theirs, Proofs: lacking}, false},
		"both unused":                {unused, unused, true},
		"unused asker":               {own, unused, true},
		"unused answerer":            {unused, own, true},
		"moved edge asks unused one": {unused, moved, false},
		"unused edge asks moved one": {moved, unused, false},
		"own edge of 0.7.0":          {own, clusterid.Hello{Proofs: held}, true},
		"stranger of 0.7.0":          {own, clusterid.Hello{Proofs: lacking}, false},
	} {
		store.MustView(func(r session.Reader) error {
			got, err := clusterid.NeighbourAdmits(r, c.own, c.hello)
			if got != c.want {
				t.Errorf("%s: NeighbourAdmits = %v, want %v", name, got, c.want)
			}
			return err
		})
	}
}

func TestProofsCoverAllSpaces(t *testing.T) {
	var feeds []protocol.Feed
	for range 2 * clusterid.MaxProofs {
		feeds = append(feeds, protocol.Feed{Space: "busy", Origin: "till~aaaaaaaa"})
	}
	for i := range 3 {
		feeds = append(feeds, protocol.Feed{Space: fmt.Sprint("quiet-", i), Origin: "till~aaaaaaaa"})
	}
	proofs, last := clusterid.ProofsOf(feeds), clusterid.ProofsOf(feeds[len(feeds)-1:])[0]
	if len(proofs) != clusterid.MaxProofs || !slices.Contains(proofs, last) {
		t.Errorf("got %d proofs, want %d with one of the last space", len(proofs), clusterid.MaxProofs)
	}
}
