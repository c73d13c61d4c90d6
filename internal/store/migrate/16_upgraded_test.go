package migrate

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// Only a store that had ops before its first start counts as upgraded.
func TestOnlyAnEarlierStoreIsMarked(t *testing.T) {
	t.Parallel()
	for _, earlier := range []bool{false, true} {
		p := syncfixture.NewPeer(t, "core-1")
		if earlier {
			p.Must("old", session.OpenSession{})
		}
		for _, id := range []string{"a", "b"} {
			if err := AtStart(p.Disk.Update, false); err != nil {
				t.Fatal(err)
			}
			p.Must(id, session.OpenSession{})
		}
		p.MustView(func(r session.Reader) error {
			marked, err := sweep.Upgraded(r)
			if marked != earlier {
				t.Errorf("marked = %v, want %v", marked, earlier)
			}
			return err
		})
	}
}
