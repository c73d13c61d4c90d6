package drive

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/fixture"
)

// The run after one with neighbours takes a new origin too, whatever it syncs with: they
// may know more of the last one than the store, if that was put back.
func TestSharesIsRemembered(t *testing.T) {
	t.Parallel()
	p := fixture.NewPeer(t, "till-1")
	for i, c := range []struct{ near, want bool }{{false, false}, {true, true}, {true, true}, {false, true}, {false, false}} {
		p.MustUpdate(func(tx session.Tx) error {
			got, err := Shares(tx, c.near)
			if got != c.want {
				t.Errorf("start %d, neighbours %v: new origin due %v, want %v", i, c.near, got, c.want)
			}
			return err
		})
	}
}
