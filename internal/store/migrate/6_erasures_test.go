package migrate

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/vclock"
)

func TestErasuresOfEarlierReleasesAreIndexed(t *testing.T) {
	t.Parallel()
	const count = indexBatch + 1
	mem := memstore.New()
	err := mem.Update(func(tx session.Tx) error {
		for seq := range vclock.Seq(count + 1) {
			op := session.Op{Dot: vclock.Dot{Origin: "edge-1~a", Seq: seq + 1}, Space: "shop", Session: "s", Body: session.Erase{Forget: seq == 0}}
			b, err := op.Append(nil)
			if err := errors.Join(err, session.PutRecord(tx, op.Space, op.Dot, session.Record{Bytes: b})); err != nil {
				return err
			}
		}
		return tx.Put([]byte("p/shop"), make([]byte, 24))
	})
	var dots []vclock.Dot
	err = errors.Join(err, indexErasures(Host{View: mem.View, Update: mem.Update}), mem.View(func(r session.Reader) (err error) {
		dots, err = session.ErasureDots(r, "shop")
		return err
	}))
	if err != nil || len(dots) != count {
		t.Errorf("%d erasures are indexed, %v; want %d", len(dots), err, count)
	}
}
