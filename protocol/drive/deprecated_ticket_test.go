package drive_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
)

func TestVote(t *testing.T) {
	t.Parallel()
	store := memstore.New()
	for i, c := range []struct {
		why                   string
		run                   uint64
		instance, incarnation string
		want                  bool
	}{
		{"the store knows no earlier run", 2, "a", "s1", false},
		{"nor when it is asked again", 2, "a", "s1", false},
		{"the next run", 3, "b", "s1", true},
		{"the same process asks again", 3, "b", "s1", true},
		{"a copy asks for the same run", 3, "c", "s1", false},
		{"a question that was delayed", 2, "a", "s1", false},
		{"the copy asks after that", 3, "c", "s1", false},
		{"the store has missed some runs", 6, "d", "s1", true},
		{"a run that is over", 3, "b", "s1", false},
		{"the store was restored", 7, "e", "s2", false},
		{"the run after that", 8, "f", "s2", true},
	} {
		ask := protocol.ResumeAsk{Origin: "till-1~aaaaaaaa", Run: c.run, Instance: c.instance}
		cfg := protocol.CoreConfig{Node: "core-1", Incarnation: c.incarnation, Stores: 3, StoresRequired: 2}
		var got protocol.ResumeTold
		err := store.Update(func(tx session.Tx) (err error) {
			got, err = drive.Vote(tx, cfg, ask)
			return err
		})
		if want := (protocol.ResumeTold{Ask: ask, Store: "core-1", Stores: 3, StoresRequired: 2, Granted: c.want}); err != nil || got != want {
			t.Errorf("step %d, %s: got %+v, %v; want %+v", i, c.why, got, err, want)
		}
	}
}
