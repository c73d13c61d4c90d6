package views_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// liveIndex is an index of session s, kept as a caller of Live keeps one.
type liveIndex struct {
	messages map[string]views.LiveMessage
	mark     views.LiveMark
	caughtUp int
}

// read brings the index up to date, and returns ids and metadata in its order.
func (x *liveIndex) read(t *testing.T, r *enginetest.Replica) (list []string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	live, err := views.ReadLive(r.Tx, enginetest.Space, "s")
	must(err)
	var changed []views.LiveMessage
	ok := false
	if x.messages != nil {
		changed, x.mark, ok, err = live.Since(x.mark)
		must(err)
	}
	if ok {
		x.caughtUp++
	} else {
		x.messages = map[string]views.LiveMessage{}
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
	for _, m := range slices.SortedFunc(maps.Values(x.messages), func(a, b views.LiveMessage) int { return strings.Compare(a.Place, b.Place) }) {
		list = append(list, m.ID+string(m.Metadata))
	}
	return list
}

func dropSkips(t *testing.T, r *enginetest.Replica) {
	t.Helper()
	if _, err := session.ClearPrefix(r.Tx, session.NamedKey(enginetest.Space, "s", session.RecSkip, ""), -1); err != nil {
		t.Fatal(err)
	}
}

// Live shows what Messages shows, whatever three sites write and in whatever order it arrives.
func TestLiveFollowsMessages(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		rng := rand.New(rand.NewPCG(seed, 1))
		sites := []*enginetest.Replica{enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "c")}
		sites[0].Do("s", session.OpenSession{Order: []session.Order{session.Turns, session.Chat}[seed%2]})
		enginetest.SyncAll(sites...)
		indexes := make([]liveIndex, len(sites))
		shown := func(r *enginetest.Replica) []session.Message {
			return slices.DeleteFunc(r.Messages("s", session.Query{}), func(m session.Message) bool { return m.Redacted })
		}
		for step := range 250 {
			at := rng.IntN(len(sites))
			r, other := sites[at], sites[rng.IntN(len(sites))]
			r.Wall += uint64(rng.IntN(50))
			switch list, n := shown(r), rng.IntN(20); {
			case n < 4 && r != other:
				r.Pull(other, other.Origin, 1+rng.IntN(30))
			case n < 11 && len(list) > 0:
				r.Do("s", session.RedactMessage{ID: list[rng.IntN(len(list))*rng.IntN(2)].ID})
			case n == 11 && len(list) > 0:
				r.Do("s", session.EditMessage{ID: list[0].ID, Content: []byte(`"x"`), Metadata: fmt.Appendf(nil, `{"n":%d}`, step)})
			case n == 12:
				id := fmt.Sprint("c", step)
				calls := fmt.Appendf(nil, `[{"id":"%sa","name":"f"},{"id":"%sb","name":"f"}]`, id, id)
				r.Do("s", session.Append{Messages: []session.Draft{{Role: "assistant", ToolCalls: calls}, enginetest.ResultOf(id+"b", "f", "2"),
					enginetest.ResultOf(id+"a", "f", "1")}})
			case n == 13: // perhaps a retry of what another site took
				if _, err := r.Keyed("s", fmt.Sprint("k", step/40), session.Append{Messages: []session.Draft{enginetest.Say("again")}}); err != nil {
					t.Fatal(err)
				}
			case n == 14 && seed >= 4: // as if an earlier version had applied the ops
				dropSkips(t, r)
			default:
				r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("hi")}})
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
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	var ids []string
	turn := func() {
		ids = append(ids, session.MessageID(&r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("hi")}}).Ops[0]))
		if len(ids) > 3 {
			r.Do("s", session.RedactMessage{ID: ids[0]})
			ids = ids[1:]
		}
	}
	reads := func() int {
		before := r.Tx.Gets
		if got := new(liveIndex).read(t, r); !slices.Equal(got, ids) {
			t.Fatalf("got %v, want %v", got, ids)
		}
		return r.Tx.Gets - before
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
	r.Do("s", session.EraseSession{})
	enginetest.PurgeAll(t, r)
	for key := range r.Tx.Values {
		if strings.HasPrefix(key, string(session.NamedKey(enginetest.Space, "s", session.RecSkip, ""))) {
			t.Errorf("record %q is left", key)
		}
	}
}
