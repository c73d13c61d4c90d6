package session_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// Each of them came in otherwise once.
func TestCopiesThatAreHardToTake(t *testing.T) {
	t.Parallel()
	named := func(text string) session.Append {
		return session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(`"` + text + `"`)}}}
	}
	for _, test := range []struct {
		name  string
		order session.Order
		write func(a, b, c *enginetest.Replica)
	}{
		{"a person who moved within a millisecond", session.Turns, func(a, b, c *enginetest.Replica) {
			c.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("c")}})
			b.Pull(c, c.Origin, -1)
			a.Wall, b.Wall = a.Wall+50, a.Wall+90
			b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("b")}})
			a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("a1")}})
			a.Wall = b.Wall - 10
			a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("a2")}})
			a.Do("s", session.Append{Messages: []session.Draft{{Role: session.RoleAssistant, Content: []byte(`"a3"`)}}})
		}},
		{"an answer of who knew of no person", session.Turns, func(a, b, c *enginetest.Replica) {
			a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("a")}})
			enginetest.SyncAll(a, c)
			c.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("c")}})
			b.Wall = c.Wall + 5
			b.Do("s", session.Append{Messages: []session.Draft{{Role: session.RoleAssistant, Content: []byte(`"b"`)}}})
		}},
		{"an answer that stands before all questions", session.Turns, func(a, b, _ *enginetest.Replica) {
			b.Wall -= 100
			b.Do("s", session.Append{Messages: []session.Draft{{ID: "m", Role: session.RoleAssistant, Content: []byte(`"b"`)}}})
			a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("a")}})
			enginetest.SyncAll(a, b)
			a.Do("s", session.Append{Messages: []session.Draft{{Role: session.RoleAssistant, Content: []byte(`"c"`), Parent: new("m")}}})
		}},
		{"a chat within a millisecond", session.Chat, func(a, _, _ *enginetest.Replica) {
			first := enginetest.Say("3")
			first.Parent = new("")
			a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1"), enginetest.Say("2"), first}})
		}},
		{"a message that three sites put", session.Turns, func(a, b, c *enginetest.Replica) {
			b.Wall, c.Wall = a.Wall+20, a.Wall+10
			a.Do("s", named("a"))
			b.Do("s", named("b"))
			c.Do("s", named("c"))
		}},
		{"results in another order than the calls", session.Turns, func(a, _, _ *enginetest.Replica) {
			a.Do("s", session.Append{Messages: []session.Draft{enginetest.Call(`[{"id":"c1","name":"f"},{"id":"c2","name":"g"}]`)}})
			a.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf("c2", "g", "2")}})
			a.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf("c1", "f", "1")}})
		}},
		{"a message that two sites put alike within a millisecond", session.Turns, func(a, b, c *enginetest.Replica) {
			c.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("c")}})
			b.Pull(c, c.Origin, -1)
			b.Wall = a.Wall
			a.Do("s", named("a"))
			b.Do("s", named("a"))
		}},
		{"a retry at two sites within a millisecond", session.Turns, func(a, b, _ *enginetest.Replica) {
			b.Wall = a.Wall
			_, _ = a.Keyed("s", "k", session.Append{Messages: []session.Draft{enginetest.Say("a")}})
			_, _ = b.Keyed("s", "k", session.Append{Messages: []session.Draft{enginetest.Say("a")}})
		}},
		{"a keyed message that two sites put alike within a millisecond", session.Turns, func(a, b, c *enginetest.Replica) {
			c.Wall -= 100
			c.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("c")}})
			b.Pull(c, c.Origin, -1)
			b.Wall = a.Wall
			_, _ = a.Keyed("s", "k", session.Append{Messages: []session.Draft{enginetest.Say("a")}})
			_, _ = b.Keyed("s", "k", session.Append{Messages: []session.Draft{enginetest.Say("a")}})
		}},
		{"a result that was put again, for a call", session.Turns, func(a, b, _ *enginetest.Replica) {
			none, one := enginetest.ResultOf("", "", "none"), enginetest.ResultOf("c2", "g", "one")
			none.ID, one.ID = "m", "m"
			a.Do("s", session.Append{Messages: []session.Draft{none}})
			b.Do("s", session.Append{Messages: []session.Draft{enginetest.Call(`[{"id":"c1","name":"f"},{"id":"c2","name":"g"}]`)}})
			b.Do("s", session.Append{Messages: []session.Draft{one}})
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			a, b, c := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "c")
			a.Do("s", session.OpenSession{Order: test.order})
			enginetest.SyncAll(a, b, c)
			test.write(a, b, c)
			enginetest.SyncAll(a, b, c)
			enginetest.ComesInEqual(a, 2, 2)
		})
	}
}

// At whatever node an import goes on, the person who speaks in it does not move.
func TestImportElsewhereDoesNotMoveThePerson(t *testing.T) {
	t.Parallel()
	from, a, b := enginetest.NewReplica(t, "from"), enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	from.Do("s", session.OpenSession{})
	from.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1"), enginetest.Say("2")}})
	parts := enginetest.ImportsOf(t, enginetest.Copied(from, "s", 0), 1)
	a.Do("s", parts[0])
	enginetest.SyncAll(a, b)
	for _, do := range parts[1:] {
		b.Do("s", do)
	}
	if owner := b.View("s").Owner; owner.Epoch != 1 {
		t.Errorf("owner = %+v, want epoch 1", owner)
	}
}
