package clusterid_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/clusterid"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

func TestIDFromFeedIsKnownToHoldersOfTheFeed(t *testing.T) {
	holder, _, _ := usedStore(t)
	stranger, empty := syncfixture.NewPeer(t, "other"), syncfixture.NewPeer(t, "core")
	stranger.Must("talk", session.OpenSession{})
	ids := map[*syncfixture.Peer]string{}
	for _, store := range []*syncfixture.Peer{holder, stranger, empty} {
		store.MustView(func(r session.Reader) (err error) {
			ids[store], err = clusterid.FromFeed(r)
			return err
		})
	}
	if ids[empty] != "" {
		t.Errorf("an empty store gives the id %q", ids[empty])
	}
	for store, want := range map[*syncfixture.Peer]bool{holder: true, stranger: false, empty: false} {
		store.MustView(func(r session.Reader) error {
			got, err := ours.With(ids[holder]).DerivedFromStore(r)
			if got != want {
				t.Errorf("%v: DerivedFromStore = %v, want %v", store.Feed(), got, want)
			}
			return err
		})
	}
}
