package session_test

import (
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/vclock"
)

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

// A put with an early stamp wins although its author had seen a reply to the message, as an import can bring about. A node
// that meets this cycle in a chain lists later branches like a node that had them before.
func TestCycleInAChainListsAlikeEverywhere(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	enginetest.SyncAll(a, b)
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("concurrent")}})
	first := enginetest.Say("first")
	first.ID = "x"
	a.Do("s", session.Append{Messages: []session.Draft{first, enginetest.Say("reply")}})
	seen, err := session.Vector(a.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	early := session.Op{Dot: a.Env().Next(), Space: enginetest.Space, Session: "s", Deps: seen,
		Stamp: clocksync.Stamp{Wall: a.Wall - 1000}, Body: session.Put{ID: "x", Role: "user", Content: []byte(`"early"`)}}
	if err := a.Env().Emit(early); err != nil {
		t.Fatal(err)
	}
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
}
