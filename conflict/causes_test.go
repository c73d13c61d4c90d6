package conflict_test

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// A client saw op 2 at a copy of node b, and wrote at a. Then it wrote at the other copy, which used number 2 again.
// The order of the tree must not decide which of its two messages is first.
func TestVersionOfAReusedNumberGivesWay(t *testing.T) {
	t.Parallel()
	dot := func(origin vclock.Origin, seq vclock.Seq) vclock.Dot { return vclock.Dot{Origin: origin, Seq: seq} }
	message := func(put vclock.Dot, wall uint64) conflict.Causes {
		return conflict.Causes{Parent: -1, Puts: []vclock.Dot{put}, Seen: vclock.Of(put), Stamp: clocksync.Stamp{Wall: wall}}
	}
	first, second := message(dot("a~1", 2), 10), message(dot("b~1", 2), 20)
	hearsay := []conflict.Hearsay{{Of: dot("a~1", 1), Version: second.Seen}, {Of: dot("b~1", 1), Version: first.Seen}}
	for _, c := range []struct {
		tree []conflict.Causes
		want []int
	}{
		{[]conflict.Causes{first, second}, []int{0, 1}},
		{[]conflict.Causes{second, first}, []int{1, 0}},
	} {
		if order, cyclic := conflict.SortByCauses(c.tree, hearsay); !cyclic || !slices.Equal(order, c.want) {
			t.Errorf("order = %v, cyclic = %t; want %v, true", order, cyclic, c.want)
		}
	}
}
