package session_test

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/vclock"
)

func TestReplicasConverge(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		h := &enginetest.History{T: rt}
		for i := range 3 {
			r := enginetest.NewReplica(t, fmt.Sprintf("n%d", i))
			r.Wall += uint64(rapid.IntRange(0, 300).Draw(rt, "skew"))
			h.Rs = append(h.Rs, r)
		}
		h.Rs[0].Do("s", session.OpenSession{Context: []byte(`{"a":{"c":"v0;"}}`)})
		for range rapid.IntRange(1, 60).Draw(rt, "steps") {
			h.Step()
		}
		enginetest.SyncAll(h.Rs...)
		for _, r := range h.Rs {
			if len(r.Waiting) > 0 {
				rt.Fatalf("%s still waits for the dependencies of %v", r.Origin, r.Waiting[0].Dot)
			}
		}
		h.Equal()
		h.Ordered()
		h.NothingLost()
		h.Rebuilt()
	})
}

// Without messages that are put twice, everything that an author had seen
// stands before what it wrote, in both orders.
func TestCausalPastComesFirst(t *testing.T) {
	t.Parallel()
	for _, order := range []session.Order{session.Turns, session.Chat} {
		rapid.Check(t, func(rt *rapid.T) {
			var rs []*enginetest.Replica
			for i := range 3 {
				r := enginetest.NewReplica(t, fmt.Sprintf("n%d", i))
				r.Wall += uint64(rapid.IntRange(0, 300).Draw(rt, "skew"))
				rs = append(rs, r)
			}
			rs[0].Do("s", session.OpenSession{Order: order})
			enginetest.SyncAll(rs...)
			for range rapid.IntRange(1, 40).Draw(rt, "steps") {
				r := rapid.SampledFrom(rs).Draw(rt, "replica")
				if rapid.Bool().Draw(rt, "pull") {
					from, of := rapid.SampledFrom(rs).Draw(rt, "from"), rapid.SampledFrom(rs).Draw(rt, "of")
					r.Pull(from, of.Origin, rapid.IntRange(1, 3).Draw(rt, "limit"))
					continue
				}
				if _, err := r.Try(session.Command{Session: "s", Do: session.Append{Messages: []session.Draft{enginetest.Say("x")}}}); err != nil {
					rt.Fatal(err)
				}
			}
			enginetest.SyncAll(rs...)
			page := rs[2].Messages("s", session.Query{})
			for i := range page {
				for j := range i {
					if v, err := vclock.Parse(page[j].Version); err != nil || v.Covers(page[i].Dot) {
						rt.Fatalf("%v: %s stands before %s, which its author had seen", order, page[j].ID, page[i].ID)
					}
				}
			}
		})
	}
}

// An op from an author that names what it cannot have seen has the same effect
// everywhere, whatever arrives first.
func TestDishonestOpsConverge(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	v, err := session.Vector(a.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	id := session.MessageID(&a.Do("s", session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(`"m"`)}}}).Ops[0])
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("tail")}})
	evil := enginetest.NewReplica(t, "evil")
	evil.Pull(a, a.Origin, 1)
	for i, body := range []session.Body{
		session.Put{Role: "user", Parent: id, Content: []byte(`"child"`)},
		session.Edit{Message: id, Content: []byte(`"edited"`)},
		session.Redact{Message: id},
		session.Put{Role: "user", ID: "m", Parent: "m"},
	} {
		op := session.Op{
			Dot: evil.Env().Next(), Space: enginetest.Space, Session: "s", Body: body, Stamp: clocksync.Stamp{Wall: a.Wall + 99},
			Deps: v.With(vclock.Dot{Origin: evil.Origin, Seq: vclock.Seq(i)}),
		}
		if err := evil.Env().Emit(op); err != nil {
			t.Fatal(err)
		}
	}
	b.Pull(evil, a.Origin, -1)
	b.Pull(evil, evil.Origin, -1)
	enginetest.SyncAll(a, b, evil)
	enginetest.Expect(t, []*enginetest.Replica{a, b, evil}, "s")
}
