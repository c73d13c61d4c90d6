package startup

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

func TestOnlyATrialChangesItsCluster(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		cluster string
		synced  bool
		want    error
	}{{"other", false, nil}, {unnamedCluster, false, nil}, {unnamedCluster, true, origins.ErrWrongNode},
		{"other", true, origins.ErrWrongNode}, {"acme", true, origins.ErrWrongNode}} {
		p := syncfixture.NewPeer(t, "laptop")
		p.Talk("own", 1)
		if c.synced {
			other := syncfixture.NewPeer(t, "till-2")
			other.Talk("theirs", 1)
			p.TakeAll(other)
		}
		id := origins.Identity{Node: "till-1", Cluster: "acme", Epoch: p.ID.Epoch}
		p.MustUpdate(func(tx session.Tx) error { return tx.Put(origins.ClusterKey, []byte(c.cluster)) })
		p.MustUpdate(func(tx session.Tx) error { return releaseTrial(tx, id) })
		p.MustUpdate(func(tx session.Tx) error {
			if _, err := origins.Adopt(tx, id, true); !errors.Is(err, c.want) {
				t.Errorf("%+v: got %v", c, err)
			}
			return nil
		})
	}
}
