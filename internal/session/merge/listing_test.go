package merge_test

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

func listed(r *enginetest.Replica) []string {
	return enginetest.IDsOf(r.Messages("s", session.Query{}))
}

func headOf(t *testing.T, r *enginetest.Replica) *session.Head {
	t.Helper()
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// sortedAnew returns the listing that a sort of all messages gives. The store stays as it is.
func sortedAnew(t *testing.T, r *enginetest.Replica) []string {
	t.Helper()
	twin := *r
	twin.Tx = enginetest.NewStore()
	for key, value := range r.Tx.Values {
		if err := twin.Tx.Put([]byte(key), value); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := merge.Relist(twin.Tx, enginetest.Space, "s"); err != nil {
		t.Fatal(err)
	}
	return listed(&twin)
}

// answerInTurn writes two questions, and then their answers with named parents. The tree has the second answer first.
func answerInTurn(r *enginetest.Replica) {
	say := func(text string, parent *string) *string {
		draft := enginetest.Say(text)
		draft.Parent = parent
		return new(session.MessageID(&r.Do("s", session.Append{Messages: []session.Draft{draft}}).Ops[0]))
	}
	first, second := say("Q1", nil), say("Q2", nil)
	say("A1", first)
	say("A2", second)
}

// The end of a long session, and an append to it, cost the same with and without repaired branches.
func TestListingCostsNoReads(t *testing.T) {
	t.Parallel()
	type cost struct{ tailGets, appendGets, appendPuts int }
	measure := func(repaired bool) (c cost) {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		batch := session.Append{Messages: slices.Repeat([]session.Draft{enginetest.Say("x")}, 100)}
		for i := range 200 {
			if repaired && i%20 == 0 {
				answerInTurn(r)
			}
			r.Do("s", batch)
		}
		if waits := len(headOf(t, r).Line.Waits); waits > 0 != repaired {
			t.Fatalf("repaired %v: %d messages wait", repaired, waits)
		}
		gets := r.Tx.Gets
		r.Messages("s", session.Query{Tail: true, Limit: 50})
		c.tailGets = r.Tx.Gets - gets
		gets, puts := r.Tx.Gets, r.Tx.Puts
		r.Do("s", session.Append{Messages: batch.Messages[:1]})
		c.appendGets, c.appendPuts = r.Tx.Gets-gets, r.Tx.Puts-puts
		return c
	}
	if plain, repaired := measure(false), measure(true); plain != repaired {
		t.Errorf("cost with repaired branches = %+v, want %+v as without", repaired, plain)
	}
}

// A branch that a client had announced arrives at a cost that grows with its length, and not with its square.
func TestAnnouncedBranchArrivesInLinearTime(t *testing.T) {
	t.Parallel()
	reads := func(n int) int {
		a, b, _ := enginetest.Indexed(t)
		a.Do("s", session.OpenSession{})
		enginetest.SyncAll(a, b)
		say := session.Append{Messages: []session.Draft{enginetest.Say("x")}}
		b.Do("s", say)
		a.Wall += 1000
		var version vclock.Vector
		for range n {
			version = a.Do("s", say).Version
		}
		for range n {
			if _, err := b.Try(session.Command{Session: "s", Do: say, Saw: &version}); err != nil {
				t.Fatal(err)
			}
		}
		own, gets := listed(b), b.Tx.Gets
		if ops := len(b.Feeds[b.Origin]); ops != n+2 {
			t.Errorf("%d ops for %d messages and one version, want %d", ops, n+1, n+2)
		}
		b.PullAll(a)
		gets = b.Tx.Gets - gets
		if got, want := listed(b), slices.Concat(own[:1], listed(a), own[1:]); !slices.Equal(got, want) {
			t.Errorf("listed %v, want %v", got, want)
		}
		return gets
	}
	if short, long := reads(20), reads(200); long > 12*short {
		t.Errorf("%d reads for 20 messages, %d for 200", short, long)
	}
}

// sayAs appends a message whose id is its text. saw is the version of a client that comes from another node, or nil.
func sayAs(r *enginetest.Replica, id string, saw *vclock.Vector) vclock.Vector {
	r.TB.Helper()
	r.Wall += 10
	draft := enginetest.Say(id)
	draft.ID = id
	w, err := r.Try(session.Command{Session: "s", Key: id, Do: session.Append{Messages: []session.Draft{draft}}, Saw: saw})
	if err != nil {
		r.TB.Fatal(err)
	}
	return w.Version
}

// A customer writes behind a new summary at the core, and then at a cut-off shop that has taken another message.
func TestFailoverAfterAReplacedHistoryKeepsTheOrder(t *testing.T) {
	t.Parallel()
	core, shop, _ := enginetest.Indexed(t)
	core.Do("s", session.OpenSession{})
	sayAs(core, "hello", nil)
	enginetest.SyncAll(core, shop)
	sayAs(shop, "note", nil)
	summary := enginetest.Say("summary")
	summary.ID = "summary"
	if err := core.Rewrite("s", "replace", &session.Rewrite{}, summary); err != nil {
		t.Fatal(err)
	}
	sayAs(shop, "second", new(sayAs(core, "first", nil)))
	enginetest.SyncAll(core, shop)
	for _, r := range []*enginetest.Replica{core, shop} {
		if got, want := listed(r), []string{"summary", "note", "first", "second"}; !slices.Equal(got, want) {
			t.Errorf("%s lists %v, want %v", r.Origin, got, want)
		}
	}
}

// Each kind of write that can move messages reads as much at the end of a long session as at the end of a short one.
func TestSortReadsOnlyTheEndOfASession(t *testing.T) {
	t.Parallel()
	stories := map[string]func(a, b *enginetest.Replica){
		"concurrent messages": func(a, b *enginetest.Replica) {
			sayAs(a, "a1", nil)
			sayAs(b, "b1", nil)
			sayAs(b, "b2", nil)
		},
		"a failover": func(a, b *enginetest.Replica) {
			sayAs(b, "note", nil)
			sayAs(b, "second", new(sayAs(a, "first", nil)))
		},
		"a retry at another node": func(a, b *enginetest.Replica) {
			sayAs(a, "question", nil)
			sayAs(b, "note", nil)
			sayAs(b, "question", nil)
		},
		"false versions that contradict each other": func(a, b *enginetest.Replica) {
			far := func(r *enginetest.Replica) *vclock.Vector {
				return new(vclock.Of(vclock.Dot{Origin: r.Origin, Seq: 1e6}))
			}
			sayAs(a, "a1", far(b))
			sayAs(b, "b1", far(a))
			sayAs(b, "b2", nil)
			sayAs(a, "a2", nil)
		},
	}
	for name, story := range stories {
		reads := func(batches int) int {
			a, b, _ := enginetest.Indexed(t)
			a.Do("s", session.OpenSession{})
			answerInTurn(a)
			for range batches {
				a.Do("s", session.Append{Messages: slices.Repeat([]session.Draft{enginetest.Say("x")}, 50)})
			}
			enginetest.SyncAll(a, b)
			b.Wall, a.Wall = a.Wall+100, a.Wall+100
			before := a.Tx.Gets + b.Tx.Gets
			story(a, b)
			enginetest.SyncAll(a, b)
			count := a.Tx.Gets + b.Tx.Gets - before
			if want := sortedAnew(t, a); !slices.Equal(listed(a), want) || !slices.Equal(listed(b), want) {
				t.Errorf("%s: the nodes list %v and %v, want %v", name, listed(a), listed(b), want)
			}
			return count
		}
		if short, long := reads(1), reads(10); long > short {
			t.Errorf("%s: %d reads behind 50 messages, %d behind 500", name, short, long)
		}
	}
}
