package replica_test

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Repaired ops are found at the start of a feed, before a fold and at the end, in steps of any size.
func TestRepairedOpsAreFound(t *testing.T) {
	t.Parallel()
	core, a := newPeer(t, "core~1"), newPeer(t, "a~1")
	a.must("live", session.OpenSession{}, "")
	a.must("live", say("2"), "")
	a.must("live", say("3"), "")
	a.must("s", session.OpenSession{}, "")
	a.must("s", say("5"), "")
	for range 3 {
		a.must("live", say("more"), "")
	}
	core.pull(a, 100)
	core.forget("s")
	feed, want := protocol.Feed{Space: space, Origin: "a~1"}, []vclock.Seq{1, 3, 8}
	for _, seq := range want {
		core.rot(seq)
		if err := a.update(func(tx session.Tx) error {
			f, err := replica.FrameAt(tx, feed, seq, replica.Budget{Ops: 1, Bytes: 1})
			if err != nil {
				return err
			}
			return core.restoreFrom(f, false)
		}); err != nil {
			t.Fatal(err)
		}
	}
	core.rot(6) // damaged, and not repaired
	for limit := 1; limit <= 9; limit++ {
		var got, found []vclock.Seq
		for next := vclock.Seq(1); next != 0; got = append(got, found...) {
			if err := core.update(func(tx session.Tx) (err error) {
				found, next, err = replica.Repaired(tx, feed, next, limit)
				return err
			}); err != nil {
				t.Fatal(err)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("in steps of %d: found %v, want %v", limit, got, want)
		}
	}
}
