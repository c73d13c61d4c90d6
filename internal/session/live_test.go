package session

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// liveIndex is an index of session s, kept as a caller of Live keeps one.
type liveIndex struct {
	messages map[string]LiveMessage
	mark     LiveMark
	caughtUp int
}

// read brings the index up to date, and returns ids and metadata in its order.
func (x *liveIndex) read(t *testing.T, r *replica) (list []string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	live, err := ReadLive(r.tx, space, "s")
	must(err)
	var changed []LiveMessage
	ok := false
	if x.messages != nil {
		changed, x.mark, ok, err = live.Since(x.mark)
		must(err)
	}
	if ok {
		x.caughtUp++
	} else {
		x.messages = map[string]LiveMessage{}
		for m, err := range live.All() {
			must(err)
			changed = append(changed, m)
		}
		x.mark, err = live.Mark()
		must(err)
	}
	for _, m := range changed {
		if x.messages[m.ID] = m; m.Redacted {
			delete(x.messages, m.ID)
		}
	}
	if some, err := live.Any(); err != nil || some != (len(x.messages) > 0) {
		t.Fatalf("Any is %v, %v, with %d messages", some, err, len(x.messages))
	}
	for _, m := range slices.SortedFunc(maps.Values(x.messages), func(a, b LiveMessage) int { return strings.Compare(a.Place, b.Place) }) {
		list = append(list, m.ID+string(m.Metadata))
	}
	return list
}

func dropSkips(t *testing.T, r *replica) {
	t.Helper()
	if _, err := clearPrefix(r.tx, namedKey(space, "s", recSkip, ""), -1); err != nil {
		t.Fatal(err)
	}
}

// Live shows what Messages shows, whatever three sites write and in whatever order it arrives.
func TestLiveFollowsMessages(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		rng := rand.New(rand.NewPCG(seed, 1))
		sites := []*replica{newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")}
		sites[0].do("s", OpenSession{Order: []Order{Turns, Chat}[seed%2]})
		syncAll(sites...)
		indexes := make([]liveIndex, len(sites))
		shown := func(r *replica) []Message {
			return slices.DeleteFunc(r.messages("s", Query{}), func(m Message) bool { return m.Redacted })
		}
		for step := range 250 {
			at := rng.IntN(len(sites))
			r, other := sites[at], sites[rng.IntN(len(sites))]
			r.wall += uint64(rng.IntN(50))
			switch list, n := shown(r), rng.IntN(20); {
			case n < 4 && r != other:
				r.pull(other, other.origin, 1+rng.IntN(30))
			case n < 11 && len(list) > 0:
				r.do("s", RedactMessage{ID: list[rng.IntN(len(list))*rng.IntN(2)].ID})
			case n == 11 && len(list) > 0:
				r.do("s", EditMessage{ID: list[0].ID, Content: []byte(`"x"`), Metadata: fmt.Appendf(nil, `{"n":%d}`, step)})
			case n == 12:
				id := fmt.Sprint("c", step)
				calls := fmt.Appendf(nil, `[{"id":"%sa","name":"f"},{"id":"%sb","name":"f"}]`, id, id)
				r.do("s", Append{Messages: []Draft{{Role: "assistant", ToolCalls: calls}, resultOf(id+"b", "f", "2"), resultOf(id+"a", "f", "1")}})
			case n == 13: // perhaps a retry of what another site took
				if _, err := r.keyed("s", fmt.Sprint("k", step/40), Append{Messages: []Draft{say("again")}}); err != nil {
					t.Fatal(err)
				}
			case n == 14 && seed >= 4: // as if an earlier version had applied the ops
				dropSkips(t, r)
			default:
				r.do("s", Append{Messages: []Draft{say("hi")}})
			}
			var want []string
			for _, m := range shown(r) {
				want = append(want, m.ID+string(m.Metadata))
			}
			for _, x := range []*liveIndex{&indexes[at], {}} {
				if got := x.read(t, r); !slices.Equal(got, want) {
					t.Fatalf("seed %d, step %d:\n got %v\nwant %v", seed, step, got, want)
				}
			}
		}
		if indexes[0].caughtUp < 20 {
			t.Errorf("seed %d: the index caught up only %d times", seed, indexes[0].caughtUp)
		}
	}
}

// A queue that an earlier version stored has no skips. The next redaction makes them, and an erasure removes them.
func TestSkipsOfEarlierVersion(t *testing.T) {
	t.Parallel()
	r := newReplica(t, "a")
	r.do("s", OpenSession{})
	var ids []string
	turn := func() {
		ids = append(ids, MessageID(&r.do("s", Append{Messages: []Draft{say("hi")}}).Ops[0]))
		if len(ids) > 3 {
			r.do("s", RedactMessage{ID: ids[0]})
			ids = ids[1:]
		}
	}
	reads := func() int {
		before := r.tx.gets
		if got := new(liveIndex).read(t, r); !slices.Equal(got, ids) {
			t.Fatalf("got %v, want %v", got, ids)
		}
		return r.tx.gets - before
	}
	for range 300 {
		turn()
	}
	want := reads()
	dropSkips(t, r)
	if got := reads(); got < 600 || want > 40 {
		t.Errorf("%d reads without skips, %d with them", got, want)
	}
	if turn(); reads() != want {
		t.Errorf("%d reads after one more redaction, want %d", reads(), want)
	}
	r.do("s", EraseSession{})
	purgeAll(t, r)
	for key := range r.tx.values {
		if strings.HasPrefix(key, string(namedKey(space, "s", recSkip, ""))) {
			t.Errorf("record %q is left", key)
		}
	}
}
