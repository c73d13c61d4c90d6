package merge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// The kinds of steps that a random conversation may have, besides appends and syncs.
const (
	withRemovals = 1 << iota
	withParents
	withRetries
	withRoaming
	withFalseVersions
	allMixes
)

// talk is a random conversation at three sites.
type talk struct {
	t     *testing.T
	rng   *rand.Rand
	mix   int
	sites []*enginetest.Replica
	saw   map[vclock.Dot][]string // by put: the messages that its author had seen

	version vclock.Vector // of the client that roams
	covered []string      // the messages that this client has seen
}

func newTalk(t *testing.T, seed uint64, order session.Order) *talk {
	a, b, c := enginetest.Indexed(t)
	k := &talk{t: t, rng: rand.New(rand.NewPCG(seed, 7)), mix: int(seed % allMixes), sites: []*enginetest.Replica{a, b, c}, saw: map[vclock.Dot][]string{}}
	a.Do("s", session.OpenSession{Order: order})
	enginetest.SyncAll(k.sites...)
	return k
}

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

// step lets one site sync or write, and returns the site.
func (k *talk) step(i int) *enginetest.Replica {
	r, other := k.sites[k.rng.IntN(3)], k.sites[k.rng.IntN(3)]
	r.Wall += uint64(k.rng.IntN(30))
	ids := listed(r)
	anyID := func() string { return ids[k.rng.IntN(len(ids))] }
	draft := enginetest.Say("x")
	cmd := session.Command{Session: "s", Key: fmt.Sprint(i), Request: session.Digest{1}}
	roams := false
	switch n := k.rng.IntN(16); {
	case n < 2:
		r.PullAll(other)
		return r
	case n < 4:
		r.Pull(other, other.Origin, 1+k.rng.IntN(3))
		r.Settle()
		return r
	case n == 4:
		r.Do("s", enginetest.Patch(fmt.Sprintf(`{"n":%d}`, i)))
		return r
	case n == 5 && k.mix&withRemovals != 0 && len(ids) > 2:
		k.compact(r, i, ids)
		return r
	case (n == 6 || n == 7) && k.mix&withParents != 0 && len(ids) > 0:
		draft.Parent = new(anyID())
	case n == 8 && k.mix&withFalseVersions != 0:
		cmd.Saw, cmd.SawEarlier = new(vclock.Of(vclock.Dot{Origin: other.Origin, Seq: vclock.Seq(1 + k.rng.IntN(20))})), k.rng.IntN(2) == 0
	case n > 10 && k.mix&withRoaming != 0:
		cmd.Saw, ids, roams = &k.version, append(ids, k.covered...), true
	}
	if k.mix&withRetries != 0 && draft.Parent == nil && k.rng.IntN(4) == 0 {
		cmd.Key = fmt.Sprint("again", i/8)
	}
	cmd.Do = session.Append{Messages: []session.Draft{draft}}
	w, err := r.Try(cmd)
	if err != nil {
		k.t.Fatal(err)
	}
	if w.Replayed {
		return r
	}
	k.saw[w.Ops[0].Dot] = ids
	if roams {
		k.version = k.version.Merge(w.Version)
		k.covered = slices.Compact(slices.Sorted(slices.Values(append(ids, session.MessageID(&w.Ops[0])))))
	}
	return r
}

// compact removes two messages, and sometimes puts a summary before the last one.
func (k *talk) compact(r *enginetest.Replica, i int, ids []string) {
	rw := &session.Rewrite{Compacts: true, Replaces: slices.Compact([]string{ids[0], ids[k.rng.IntN(len(ids)-1)]})}
	var drafts []session.Draft
	if k.rng.IntN(2) == 0 {
		drafts, rw.Keep = []session.Draft{enginetest.Say("summary")}, []session.Kept{{ID: ids[len(ids)-1], Before: 1}}
	}
	if err := r.Rewrite("s", fmt.Sprint("compact", i), rw, drafts...); err != nil {
		k.t.Fatal(err)
	}
}

// breaches counts the pairs in which a message stands before one that its author had seen, although no compaction placed it.
// After a retry at another site, two messages may each be a cause of the other. Then either order will do.
func (k *talk) breaches(r *enginetest.Replica, page []session.Message) (n int) {
	ids := enginetest.IDsOf(page)
	for i, msg := range page {
		at, _, err := session.LocateMessage(r.Tx, enginetest.Space, "s", headOf(k.t, r), msg.ID)
		if err != nil {
			k.t.Fatal(err)
		}
		e, err := session.LogEntryAt(r.Tx, enginetest.Space, "s", at.Slot)
		if err != nil {
			k.t.Fatal(err)
		}
		for _, id := range k.saw[msg.Dot] {
			later := slices.Index(ids, id)
			if e.Place == 0 && later > i && !slices.Contains(k.causesOf(page, id), msg.ID) {
				n++
			}
		}
	}
	return n
}

// causesOf returns a message, those that its author had seen, and so on.
func (k *talk) causesOf(page []session.Message, id string) []string {
	causes := []string{id}
	for i := 0; i < len(causes); i++ {
		at := slices.IndexFunc(page, func(msg session.Message) bool { return msg.ID == causes[i] })
		if at < 0 {
			continue
		}
		for _, seen := range k.saw[page[at].Dot] {
			if !slices.Contains(causes, seen) {
				causes = append(causes, seen)
			}
		}
	}
	return causes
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

// No message stands before one that its author had seen, the order of the tree stays wherever it obeys that law, and the
// stored listing is what a new sort gives, in whatever order the ops came.
func TestListedBehindAllThatWasSeen(t *testing.T) {
	t.Parallel()
	repaired := 0
	for seed := range uint64(4 * allMixes) {
		k := newTalk(t, seed, session.Turns)
		for i := range 40 {
			if r := k.step(i); i%4 == 3 && !slices.Equal(listed(r), sortedAnew(t, r)) {
				t.Fatalf("seed %d, step %d: %s lists %v, and a new sort gives %v", seed, i, r.Origin, listed(r), sortedAnew(t, r))
			}
		}
		enginetest.SyncAll(k.sites...)
		a := k.sites[0]
		for _, r := range k.sites {
			if !slices.Equal(listed(r), sortedAnew(t, a)) || r.Digest("s") != a.Digest("s") {
				t.Fatalf("seed %d: %s lists %v, want %v and equal digests", seed, r.Origin, listed(r), sortedAnew(t, a))
			}
		}
		enginetest.PagesAgree(t, a, session.Query{})
		if k.mix&withFalseVersions != 0 {
			continue
		}
		if n := k.breaches(a, a.Messages("s", session.Query{})); n > 0 {
			t.Errorf("seed %d: %d times a message stands before one that its author had seen", seed, n)
		}
		tree := a.Messages("s", session.Query{Tree: true})
		if k.breaches(a, tree) > 0 {
			repaired++
		} else if k.mix&withRoaming == 0 && !slices.Equal(listed(a), enginetest.IDsOf(tree)) {
			t.Errorf("seed %d: the order of the tree was right, and has changed", seed)
		}
	}
	if repaired < 20 {
		t.Errorf("the tree was wrong in only %d sessions", repaired)
	}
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
