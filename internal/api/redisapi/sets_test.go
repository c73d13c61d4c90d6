package redisapi

import (
	"fmt"
	"strings"
	"testing"
)

// A set is one record. Reading and storing it for each member would hold up all writers of the node for seconds.
func TestSetIsReadOnceForManyMembers(t *testing.T) {
	t.Parallel()
	cost := func(count int) int {
		var members strings.Builder
		for i := range count {
			fmt.Fprintf(&members, " m%d", i)
		}
		n := newListNode(t)
		n.do("sadd s kept")
		reads := n.cost("sadd s" + members.String())
		if got := n.do("scard s"); got != count+1 {
			t.Errorf("the set has %v members, want %d", got, count+1)
		}
		reads += n.cost("srem s" + members.String())
		if got := n.do("scard s"); got != 1 {
			t.Errorf("the set has %v members after SREM, want 1", got)
		}
		return reads
	}
	if few, many := cost(2), cost(partArgs); many > few*5/4 {
		t.Errorf("SADD and SREM read %d records for 2 members, and %d for %d", few, many, partArgs)
	}
}
