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

func listed(r *enginetest.Replica) []string { return enginetest.IDsOf(r.Messages("s", session.Query{})) }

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
// After a retry at another site, each of two authors may have seen the other's message. Then either order will do.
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
			if e.Place == 0 && later > i && !slices.Contains(k.saw[page[later].Dot], msg.ID) {
				n++
			}
		}
	}
	return n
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
