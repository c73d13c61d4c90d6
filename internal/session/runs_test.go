package session

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// depthFirst orders messages by their parents and ranks alone.
func (r *replica) depthFirst(page []Message) (ids []string) {
	rank := func(m Message) Op {
		op, _, err := opAt(r.tx, space, m.Dot)
		if err != nil {
			r.tb.Fatal(err)
		}
		return op
	}
	replies := map[string][]Op{}
	for _, m := range page {
		replies[m.Parent] = append(replies[m.Parent], rank(m))
	}
	var visit func(parent string)
	visit = func(parent string) {
		slices.SortFunc(replies[parent], func(a, b Op) int { return rankOf(&a).Compare(rankOf(&b)) })
		for _, op := range replies[parent] {
			ids = append(ids, MessageID(&op))
			visit(MessageID(&op))
		}
	}
	visit("")
	return ids
}

// The order does not depend on which runs have left the head.
func TestManyBranches(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		rng := rand.New(rand.NewPCG(seed, 2))
		all := []*replica{newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")}
		all[0].do("s", OpenSession{Order: Order(seed % 2)})
		syncAll(all...)
		for i := range 400 {
			r, draft := all[rng.IntN(3)], say("x")
			seen := r.messages("s", Query{})
			if n := len(seen); n > 0 && rng.IntN(3) == 0 {
				draft.Parent = &seen[rng.IntN(n)].ID
			} else if rng.IntN(20) == 0 {
				draft.Parent = new("")
			}
			r.wall += uint64(rng.IntN(30))
			w, err := r.keyed("s", fmt.Sprint(i-rng.IntN(2)), Append{Messages: []Draft{draft}}) // some are put twice
			if err != nil {
				t.Fatal(err)
			}
			if n := len(seen); n > 0 && draft.Parent == nil && !w.Replayed && w.Ops[0].Body.(Put).Parent != seen[n-1].ID {
				t.Fatalf("seed %d: message %d does not reply to the last one", seed, i)
			}
			if rng.IntN(4) == 0 {
				syncAll(all...)
			}
		}
		syncAll(all...)
		expect(t, all, "s")
		for _, r := range all {
			tree := r.messages("s", Query{Tree: true})
			var got []string
			for _, m := range tree {
				got = append(got, m.ID)
			}
			if m, err := metaAt(r.tx, space, "s"); err != nil || !m.older.apart || !m.putAgain || !slices.Equal(got, r.depthFirst(tree)) {
				t.Errorf("seed %d: the order at %s is not depth first, or no runs left the head: %v", seed, r.origin, err)
			}
		}
	}
}

// An append reads and writes the same with 300 and with 3,000 branches.
func TestAppendIsFlatInBranches(t *testing.T) {
	t.Parallel()
	for _, n := range []int{300, 3000} {
		r := newReplica(t, "a")
		r.do("s", OpenSession{})
		for range n {
			r.do("s", Append{Messages: []Draft{{Role: "user", Content: []byte("1"), Parent: new("")}}})
		}
		gets, puts := r.tx.gets, r.tx.puts
		r.do("s", Append{Messages: []Draft{say("x")}})
		head := len(r.tx.values[string(metaKey(space, "s"))])
		if g, p := r.tx.gets-gets, r.tx.puts-puts; g != 2 || p > 5 || head > 1500 {
			t.Errorf("%d branches: %d reads, %d writes, a head of %d bytes", n, g, p, head)
		}
	}
}
