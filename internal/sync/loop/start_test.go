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

// The mark that the first release has written stays until the last transaction of a start.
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

// Each start takes a new origin, and removes the ticket with which an earlier release would go back to an older one.
func TestEachStartTakesANewOrigin(t *testing.T) {
	t.Parallel()
	mem, ticket := memstore.New(), []byte("n/ticket")
	for _, epoch := range []string{"aaaaaaaa", "bbbbbbbb"} {
		if err := mem.Update(func(tx session.Tx) error { return tx.Put(ticket, []byte("12345678edge-1~cccccccc")) }); err != nil {
			t.Fatal(err)
		}
		id := drive.Identity{Node: "edge-1", Cluster: "c", Epoch: func() (string, error) { return epoch, nil }}
		run, err := loop.Start{Identity: id, Update: mem.Update}.Do()
		if err != nil {
			t.Fatal(err)
		}
		if got, want := string(run.Replica.Origin()), "edge-1~"+epoch; got != want {
			t.Errorf("the run writes under %s, want %s", got, want)
		}
		var left []byte
		err = mem.View(func(r session.Reader) (err error) {
			left, err = r.Get(ticket)
			return err
		})
		if err != nil || left != nil {
			t.Errorf("after the start the ticket is %q, error %v; want none", left, err)
		}
	}
}
