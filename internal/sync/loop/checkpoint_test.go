package loop

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// A store counts as upgraded only if it has ops from before its first start with this version.
func TestUpgraded(t *testing.T) {
	t.Parallel()
	for _, earlier := range []bool{false, true} {
		var got bool
		err := memstore.New().Update(func(tx session.Tx) error {
			if !earlier {
				if err := Upgrade(tx); err != nil {
					return err
				}
			}
			rep, err := replica.Open(tx, "core-1~aaaaaaaa")
			if err == nil {
				_, err = rep.Write(tx, replica.Now{Wall: 1}, session.Command{Space: space, Session: "s", Do: session.OpenSession{}})
			}
			if err == nil {
				err = Upgrade(tx)
			}
			if err == nil {
				got, err = Upgraded(tx)
			}
			return err
		})
		if got != earlier || err != nil {
			t.Errorf("Upgraded = %v, %v; want %v", got, err, earlier)
		}
	}
}
