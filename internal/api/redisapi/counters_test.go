package redisapi

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// String shows what commands go by, for [held.sight].
func (c *counter) String() string { return fmt.Sprint(c.len(), c.all()) }

// till is one start of a node. Tills share a store, so each has the writes of the others at once.
type till struct {
	*memory
	t       *testing.T
	known   viewCache
	scanned int // records
}

func newTill(t *testing.T, m *memory, n int) *till {
	t.Helper()
	own := &memory{mem: m.mem, now: m.now}
	if err := m.mem.View(func(r session.Reader) (err error) {
		own.rep, err = replica.Open(r, vclock.Origin(fmt.Sprintf("till~%08d", n)))
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return &till{memory: own, t: t}
}

func (n *till) within(do func(*txn) error) {
	n.t.Helper()
	if err := n.Together(n.t.Context(), "default", "", func(w writes.Writing) error {
		return do(&txn{Reader: counted{w, &n.scanned}, w: w, space: "default", now: n.now(), views: &n.known,
			origin: n.Origin(), cursors: &cursors{}, memory: &meter{}})
	}); err != nil {
		n.t.Fatal(err)
	}
}

func (n *till) run(line string) string {
	n.t.Helper()
	var reply any
	args := bytes.Fields([]byte(line))
	n.within(func(run *txn) (err error) {
		reply, err = commands[string(args[0])].do(run, args[1:])
		return err
	})
	if b, is := reply.([]byte); is {
		return string(b)
	}
	return fmt.Sprint(reply)
}

// manyStarts gives a store, whose clock stands still, in which many origins have added 1 to the string n and to the field f of h.
func manyStarts(t *testing.T) *memory {
	m, now := newMemory(t), time.Now()
	m.now = func() time.Time { return now }
	for i := range leastCaughtUp {
		n := newTill(t, m, i)
		n.run("incr n")
		n.run("hincrby h f 1")
	}
	return m
}

func TestAdditionsOfOthersAreTakenFromOps(t *testing.T) {
	t.Parallel()
	m := manyStarts(t)
	here := newTill(t, m, 1000)
	for _, line := range []string{"incr n", "hincrby h f 1"} {
		here.run(line)
		here.scanned = 0
		for i := range 5 {
			newTill(t, m, 2000+i).run(line)
			if got, want := here.run(line), fmt.Sprint(leastCaughtUp+3+2*i); got != want || here.scanned > 0 {
				t.Fatalf("%s = %s, want %s; %d records were scanned", line, got, want, here.scanned)
			}
		}
	}
}

func TestCounterKeepsItsSum(t *testing.T) {
	t.Parallel()
	rng, want := rand.New(rand.NewPCG(1, 2)), tallies{}
	stored := encode(setAfter([]byte("5"), newCounter(nil, tallies{"0": 3, "1": 4}, nil)))
	var c *counter
	for range 1000 {
		origin := tallyName(fmt.Sprint(rng.IntN(3 * maxNewer)))
		want[origin]++
		c = c.with(stored, origin, want[origin])
		if got, fresh := sum(stored, c), sum(stored, newCounter(stored, want, nil)); !bytes.Equal(got, fresh) || c.len() != len(want) {
			t.Fatalf("the sum of %d tallies is %s, want %s of %d", c.len(), got, fresh, len(want))
		}
		if len(c.newer) > maxNewer {
			t.Fatalf("an addition copies %d tallies", len(c.newer))
		}
	}
}

func TestCaughtUpViewsAreWhatSessionsShow(t *testing.T) {
	t.Parallel()
	m, rng := manyStarts(t), rand.New(rand.NewPCG(1, 2))
	tills := []*till{newTill(t, m, 1000), newTill(t, m, 1001), newTill(t, m, 1002)}
	others := []string{"set n 7", "expire n 100", "persist n", "hset h f 3", "hdel h g", "expire h 50"}
	for i := range 120 {
		line := []string{"incr n", "hincrby h f -2", "hincrby h g 1", others[rng.IntN(len(others))]}[rng.IntN(4)]
		tills[rng.IntN(3)].run(line)
		key := []string{"n", "h"}[i%2]
		tills[0].within(func(run *txn) error {
			got, err := run.hold(key)
			if err != nil {
				return err
			}
			want, err := run.look(key, got.id, got.version)
			if err == nil && got.sight() != want.sight() {
				t.Errorf("after %s:\n got %s\nwant %s", line, got.sight(), want.sight())
			}
			return err
		})
	}
}

// A counter can be deleted when it has more tallies than one write takes.
func TestCounterOfManyStartsIsDeleted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ add, stored, remove string }{
		{"incr k", `{"added":%s}`, "del k"},
		{"hincrby k f 1", `{"sums":{"f":%s}}`, "del k"},
		{"hincrby k f 1", `{"sums":{"f":%s}}`, "hdel k f"},
	} {
		n := newTill(t, newMemory(t), 0)
		n.run(c.add)
		for half := range 2 {
			added := tallies{}
			for i := range session.MaxLeaves / 2 {
				added[tallyName(fmt.Sprintf("till-%d~%08d", half, i))] = 1
			}
			patch := fmt.Appendf(nil, `{"other":1,%q:{%q:`+c.stored+`}}`, root, own, encode(added))
			n.within(func(run *txn) error { return run.write("k", session.PatchContext{Patch: patch}, nil) })
		}
		got := fmt.Sprint([]string{n.run(c.add), n.run(c.remove), newTill(t, n.memory, 1).run("exists k"), n.run(c.add)})
		if want := fmt.Sprint([]int{session.MaxLeaves + 2, 1, 0, 1}); got != want {
			t.Errorf("%s, %s, exists, %[1]s = %[3]s, want %s", c.add, c.remove, got, want)
		}
	}
}
