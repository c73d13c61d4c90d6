package startup_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/startup"
)

// Each start takes a new origin, and removes the ticket with which an earlier release would go back to an older one.
func TestEachStartTakesANewOrigin(t *testing.T) {
	t.Parallel()
	mem, ticket := memstore.New(), []byte("n/ticket")
	for _, epoch := range []string{"aaaaaaaa", "bbbbbbbb"} {
		if err := mem.Update(func(tx session.Tx) error { return tx.Put(ticket, []byte("12345678edge-1~cccccccc")) }); err != nil {
			t.Fatal(err)
		}
		id := origins.Identity{Node: "edge-1", Cluster: "c", Epoch: func() (string, error) { return epoch, nil }}
		run, err := startup.Start{Identity: id, Update: mem.Update, Migrate: func() error { return migrate.AtStart(mem.Update, false) }}.Do()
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
