package loop_test

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
)

// The writes of the first release make the stored ticket void. So the mark of those writes has to stay until the
// transaction that takes the ticket, which is the last one of a start.
func TestForeignMarkStaysUntilAStartCompletes(t *testing.T) {
	t.Parallel()
	mem, key := memstore.New(), []byte(kv.ForeignKey)
	if err := mem.Update(func(tx session.Tx) error { return tx.Put(key, []byte{1}) }); err != nil {
		t.Fatal(err)
	}
	for _, failure := range []error{errors.New("killed"), nil} {
		id := drive.Identity{Node: "edge-1", Cluster: "c", Epoch: func() (string, error) { return "aaaaaaaa", failure }}
		if _, err := (loop.Start{Identity: id, Found: drive.Opening{Foreign: true}, Update: mem.Update}).Do(); !errors.Is(err, failure) {
			t.Fatalf("start = %v, want %v", err, failure)
		}
		var mark []byte
		err := mem.View(func(r session.Reader) (err error) {
			mark, err = r.Get(key)
			return err
		})
		if err != nil || (mark != nil) != (failure != nil) {
			t.Errorf("after a start that returned %v the mark is %v, error %v", failure, mark, err)
		}
	}
}
