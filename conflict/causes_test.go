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

// A client saw op 2 at a copy of node x, and then wrote at a and at b. Later the other copy used number 2 again, for a
// message that follows the client's second one. Only the version's word on that message may give way.
func TestVersionGivesWayOnlyOnTheLaterMessage(t *testing.T) {
	t.Parallel()
	dot := func(origin vclock.Origin, seq vclock.Seq) vclock.Dot { return vclock.Dot{Origin: origin, Seq: seq} }
	message := func(wall uint64, put vclock.Dot) conflict.Causes {
		return conflict.Causes{Parent: -1, Puts: []vclock.Dot{put}, Seen: vclock.Of(put), Stamp: clocksync.Stamp{Wall: wall}}
	}
	first, second, reused := message(10, dot("a~1", 2)), message(20, dot("b~1", 2)), message(30, dot("x~1", 2))
	hearsay := []conflict.Hearsay{
		{Of: dot("a~1", 1), Version: vclock.Of(dot("x~1", 2))},
		{Of: dot("b~1", 1), Version: vclock.Of(dot("x~1", 2), dot("a~1", 2))},
		{Of: dot("x~1", 1), Version: second.Seen},
	}
	order, cyclic := conflict.SortByCauses([]conflict.Causes{first, second, reused}, hearsay)
	if want := []int{0, 1, 2}; !cyclic || !slices.Equal(order, want) {
		t.Errorf("order = %v, cyclic = %t; want %v, true", order, cyclic, want)
	}
}
