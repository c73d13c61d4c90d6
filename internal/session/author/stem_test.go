package author_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// numbered returns a replica whose session has the messages m0, m1 and so on.
func numbered(t *testing.T, messages int) *enginetest.Replica {
	t.Helper()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	for first := 0; first < messages; first += 50 {
		drafts := make([]session.Draft, 50)
		for i := range drafts {
			drafts[i] = enginetest.Say("x")
			drafts[i].ID = fmt.Sprint("m", first+i)
		}
		r.Do("s", session.Append{Messages: drafts})
	}
	return r
}

// However many messages precede it, a summary stands in the place of what it replaces. Once an order has placed those
// messages, a compaction does not read them.
func TestCompactionIsFlatInEarlierMessages(t *testing.T) {
	t.Parallel()
	reads := func(messages int) (gets int) {
		r, id := numbered(t, messages), func(fromEnd int) string { return fmt.Sprint("m", messages-fromEnd) }
		for _, fromEnd := range []int{8, 5} {
			summary, before := enginetest.Say("summary"), r.Tx.Gets
			summary.ID = fmt.Sprint("s", fromEnd)
			if err := r.Rewrite("s", "", &session.Rewrite{Compacts: true, Replaces: []string{id(fromEnd), id(fromEnd - 1)}}, summary); err != nil {
				t.Fatal(err)
			}
			gets = r.Tx.Gets - before
		}
		got := enginetest.IDsOf(r.Messages("s", session.Query{Tail: true, Limit: 7}))
		if want := []string{id(9), "s8", id(6), "s5", id(3), id(2), id(1)}; !slices.Equal(got, want) {
			t.Errorf("the session ends with %v, want %v", got, want)
		}
		return gets
	}
	if short, long := reads(50), reads(1200); long != short {
		t.Errorf("a compaction takes %d reads among 50 messages, and %d among 1,200", short, long)
	}
}

func headOf(r *enginetest.Replica) *session.Head {
	r.TB.Helper()
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		r.TB.Fatal(err)
	}
	return m
}

// forbidStems marks the session as one with retried puts. That changes no result, but such a session has no [session.Stem].
func forbidStems(r *enginetest.Replica) {
	m := headOf(r)
	m.PutAgain = true
	if err := session.PutHead(r.Tx, enginetest.Space, "s", m); err != nil {
		r.TB.Fatal(err)
	}
}

// randomWrite returns an append or a compaction for a session that has the given messages. Most name recent messages.
func randomWrite(rng *rand.Rand, step int, seen []string) func(*enginetest.Replica) error {
	pick := func() string {
		if rng.IntN(12) == 0 {
			return seen[rng.IntN(len(seen))]
		}
		return seen[len(seen)-1-rng.IntN(min(len(seen), 6))]
	}
	call := fmt.Sprint("c", step)
	drafts := []session.Draft{enginetest.Say("x"), enginetest.Call(`[{"id":"` + call + `","name":"f"}]`), enginetest.ResultOf(call, "f", "done")}
	drafts = drafts[:1+rng.IntN(3)]
	if len(seen) < 4 || rng.IntN(2) == 0 {
		if len(seen) > 0 && rng.IntN(25) == 0 {
			drafts[0].Parent = new(pick())
		}
		return func(r *enginetest.Replica) error {
			r.Do("s", session.Append{Messages: drafts})
			return nil
		}
	}
	rw := session.Rewrite{Compacts: true, Replaces: []string{pick(), pick()}}
	drafts = drafts[:rng.IntN(len(drafts)+1)]
	if rng.IntN(3) == 0 {
		rw.Keep = []session.Kept{{ID: pick(), Before: rng.IntN(len(drafts) + 1)}}
	}
	return func(r *enginetest.Replica) error { return r.Rewrite("s", "", new(rw), drafts...) }
}

// wantSameSession compares two replicas that have got the same commands: their ops, their records and what they show.
func wantSameSession(t *testing.T, at string, got, want *enginetest.Replica) {
	t.Helper()
	if !reflect.DeepEqual(got.Feeds, want.Feeds) || len(got.Tx.Values) != len(want.Tx.Values) {
		t.Fatalf("%s: the ops or the number of records differ", at)
	}
	for key, value := range want.Tx.Values {
		if key != string(session.HeadKey(enginetest.Space, "s")) && !bytes.Equal(got.Tx.Values[key], value) {
			t.Fatalf("%s: the record %q is %q, want %q", at, key, got.Tx.Values[key], value)
		}
	}
	g, w := headOf(got), headOf(want)
	if g.Messages != w.Messages || g.Tail != w.Tail || g.Line.Tip != w.Line.Tip || !reflect.DeepEqual(g.Removals, w.Removals) {
		t.Fatalf("%s: the head is %+v, want %+v", at, g, w)
	}
	for _, q := range []session.Query{{}, {Tree: true}} {
		if g, w := got.Messages("s", q), want.Messages("s", q); !reflect.DeepEqual(g, w) {
			t.Fatalf("%s: Messages(%+v) = %v, want %v", at, q, enginetest.IDsOf(g), enginetest.IDsOf(w))
		}
	}
}

// Compactions that skip a stem write the same ops and records as those that read all messages.
func TestStemChangesNoResult(t *testing.T) {
	t.Parallel()
	stems := 0
	for seed := range uint64(25) {
		rng := rand.New(rand.NewPCG(seed, 7))
		var quick, plain []*enginetest.Replica
		for _, pair := range []*[]*enginetest.Replica{&quick, &plain} {
			*pair = []*enginetest.Replica{enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")}
			(*pair)[0].Do("s", session.OpenSession{})
			enginetest.SyncAll(*pair...)
		}
		for step := range 30 {
			i, at := rng.IntN(2), fmt.Sprintf("seed %d, step %d", seed, step)
			forbidStems(plain[0])
			forbidStems(plain[1])
			write := randomWrite(rng, step, enginetest.IDsOf(quick[i].Messages("s", session.Query{})))
			if got, want := write(quick[i]), write(plain[i]); fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("%s: the write returns %v, want %v", at, got, want)
			}
			if rng.IntN(8) != 0 {
				enginetest.SyncAll(quick...)
				enginetest.SyncAll(plain...)
			}
			wantSameSession(t, at, quick[0], plain[0])
			wantSameSession(t, at, quick[1], plain[1])
			source := session.Source{Reader: quick[i].Tx, Space: enginetest.Space, Session: "s", Head: headOf(quick[i])}
			stem, err := source.StemBefore(nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			stems += min(len(stem.IDs), 1)
		}
	}
	if stems < 100 {
		t.Errorf("the session had a stem after %d writes, want at least 100", stems)
	}
}
