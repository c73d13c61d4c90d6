package session_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// depthFirst orders messages by their parents and ranks alone.
func depthFirst(r *enginetest.Replica, page []session.Message) (ids []string) {
	rank := func(m session.Message) session.Op {
		op, _, err := session.OpAt(r.Tx, enginetest.Space, m.Dot)
		if err != nil {
			r.TB.Fatal(err)
		}
		return op
	}
	replies := map[string][]session.Op{}
	for _, m := range page {
		replies[m.Parent] = append(replies[m.Parent], rank(m))
	}
	var visit func(parent string)
	visit = func(parent string) {
		slices.SortFunc(replies[parent], func(a, b session.Op) int { return session.RankOf(&a).Compare(session.RankOf(&b)) })
		for _, op := range replies[parent] {
			ids = append(ids, session.MessageID(&op))
			visit(session.MessageID(&op))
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
		all := []*enginetest.Replica{enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "c")}
		all[0].Do("s", session.OpenSession{Order: session.Order(seed % 2)})
		enginetest.SyncAll(all...)
		for i := range 400 {
			r, draft := all[rng.IntN(3)], enginetest.Say("x")
			seen := r.Messages("s", session.Query{})
			if n := len(seen); n > 0 && rng.IntN(3) == 0 {
				draft.Parent = &seen[rng.IntN(n)].ID
			} else if rng.IntN(20) == 0 {
				draft.Parent = new("")
			}
			if seed%2 == uint64(session.Turns) { // the default parent is the last message of the tree
				seen = r.Messages("s", session.Query{Tree: true})
			}
			r.Wall += uint64(rng.IntN(30))
			w, err := r.Keyed("s", fmt.Sprint(i-rng.IntN(2)), session.Append{Messages: []session.Draft{draft}}) // some are put twice
			if err != nil {
				t.Fatal(err)
			}
			if n := len(seen); n > 0 && draft.Parent == nil && !w.Replayed && w.Ops[0].Body.(session.Put).Parent != seen[n-1].ID {
				t.Fatalf("seed %d: message %d does not reply to the last one", seed, i)
			}
			if rng.IntN(4) == 0 {
				enginetest.SyncAll(all...)
			}
		}
		enginetest.SyncAll(all...)
		enginetest.Expect(t, all, "s")
		for _, r := range all {
			tree := r.Messages("s", session.Query{Tree: true})
			var got []string
			for _, m := range tree {
				got = append(got, m.ID)
			}
			if m, err := session.HeadAt(r.Tx, enginetest.Space, "s"); err != nil || !m.Older.Apart || !m.PutAgain || !slices.Equal(got, depthFirst(r, tree)) {
				t.Errorf("seed %d: the order at %s is not depth first, or no runs left the head: %v", seed, r.Origin, err)
			}
		}
	}
}

// An append reads and writes the same with 300 and with 3,000 branches.
func TestAppendIsFlatInBranches(t *testing.T) {
	t.Parallel()
	for _, n := range []int{300, 3000} {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		for range n {
			r.Do("s", session.Append{Messages: []session.Draft{{Role: "user", Content: []byte("1"), Parent: new("")}}})
		}
		gets, puts := r.Tx.Gets, r.Tx.Puts
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("x")}})
		head := len(r.Tx.Values[string(session.HeadKey(enginetest.Space, "s"))])
		if g, p := r.Tx.Gets-gets, r.Tx.Puts-puts; g != 2 || p > 5 || head > 1500 {
			t.Errorf("%d branches: %d reads, %d writes, a head of %d bytes", n, g, p, head)
		}
	}
}

// A regenerated answer does not read the runs that have left the head, unless more of them leave it.
func TestRegenerationSparesOlderRuns(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	older := string(session.NamedKey(enginetest.Space, "s", recRuns, ""))
	for r.Tx.Values[older] == nil {
		r.Regenerate("s", 1)
	}
	r.Tx.Broken[older] = true
	r.Regenerate("s", session.MaxHeadRuns/4) // a read of the record would fail the test
	if !r.Tx.Broken[older] {
		t.Error("the older runs were written again")
	}
}
