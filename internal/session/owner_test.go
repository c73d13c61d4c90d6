package session_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func reply(text string) session.Draft {
	return session.Draft{Role: session.RoleAssistant, Content: []byte(`"` + text + `"`)}
}

// marked lists the contents of a session with a star behind what is overtaken.
func marked(r *enginetest.Replica) string {
	var all []string
	for _, m := range r.Messages("s", session.Query{}) {
		text := strings.Trim(string(m.Content), `"`)
		if m.Overtaken {
			text += "*"
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

func ownerOf(r *enginetest.Replica) string {
	o := r.View("s").Owner
	if o == nil {
		return "nobody"
	}
	return fmt.Sprint(o.Node, " ", o.Epoch)
}

// A person walks from node to node. Who answers where they were, without knowing
// that they have gone, is marked.
func TestOwnerFollowsThePerson(t *testing.T) {
	t.Parallel()
	a, b, c := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "c")
	write := func(r *enginetest.Replica, drafts ...session.Draft) {
		t.Helper()
		wall := max(a.Wall, b.Wall, c.Wall) + 1
		a.Wall, b.Wall, c.Wall = wall, wall, wall
		r.Do("s", session.Append{Messages: drafts})
	}
	check := func(want, messages string, rs ...*enginetest.Replica) {
		t.Helper()
		for _, r := range rs {
			if got := ownerOf(r); got != want {
				t.Errorf("owner at %s = %s, want %s", r.Origin, got, want)
			}
			if got := marked(r); got != messages {
				t.Errorf("messages at %s = %s, want %s", r.Origin, got, messages)
			}
		}
	}
	a.Do("s", session.OpenSession{})
	write(a, reply("welcome"))
	check("nobody", "welcome", a)
	write(a, enginetest.Say("q1"), reply("r1"))
	enginetest.SyncAll(a, b, c)
	check("a 1", "welcome q1 r1", a, b, c)

	write(a, reply("r2"))          // before the person leaves
	write(b, enginetest.Say("q2")) // at b, which has not heard of r2
	write(a, reply("r3"))          // a has not heard of q2
	write(b, reply("r4"))
	check("a 1", "welcome q1 r1 r2 r3", a)
	enginetest.SyncAll(a, b, c)
	check("b 2", "welcome q1 r1 r2 r3* q2 r4", a, b, c)
	write(a, reply("r5")) // a knows now
	check("b 2", "welcome q1 r1 r2 r3* q2 r4 r5", a)

	enginetest.SyncAll(a, b, c) // a cut: somebody speaks at both sides, for the same person
	write(c, enginetest.Say("q3"), reply("r6"))
	write(a, enginetest.Say("q4"), reply("r7"))
	write(b, reply("r8"))
	enginetest.SyncAll(a, b, c)
	check("a 3", "welcome q1 r1 r2 r3* q2 r4 r5 q3 r6 q4 r7 r8*", a, b, c)
	write(c, enginetest.Say("q5"))
	enginetest.SyncAll(a, b, c)
	check("c 4", "welcome q1 r1 r2 r3* q2 r4 r5 q3 r6 q4 r7 r8* q5", a, b, c)
	enginetest.Expect(t, []*enginetest.Replica{a, b, c}, "s")
}

// A person who comes back before the node where they were could tell of the visit is
// where they spoke last, and the answers that they get there are for them.
func TestOwnerComesBack(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	write := func(r *enginetest.Replica, drafts ...session.Draft) {
		a.Wall = max(a.Wall, b.Wall) + 1
		b.Wall = a.Wall
		r.Do("s", session.Append{Messages: drafts})
	}
	a.Do("s", session.OpenSession{})
	write(a, enginetest.Say("q1"), reply("r1"))
	enginetest.SyncAll(a, b)
	write(b, enginetest.Say("q2")) // b is cut off
	write(a, reply("late"))
	write(a, enginetest.Say("q3"), reply("r3"), reply("r4"))
	enginetest.SyncAll(a, b)
	for _, r := range []*enginetest.Replica{a, b} {
		if got, want := ownerOf(r), "a 2"; got != want {
			t.Errorf("owner at %s = %s, want %s", r.Origin, got, want)
		}
		if got, want := marked(r), "q1 r1 q2 late* q3 r3 r4"; got != want {
			t.Errorf("messages at %s = %s, want %s", r.Origin, got, want)
		}
	}
	write(b, enginetest.Say("q4"))
	if got, want := ownerOf(b), "b 3"; got != want {
		t.Errorf("owner = %s, want %s", got, want)
	}
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
}

// In a group chat many speak, from where they are: nobody overtakes anybody.
func TestNobodyIsOvertakenInAChat(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{Order: session.Chat})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1")}})
	enginetest.SyncAll(a, b)
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("2")}})
	a.Wall = b.Wall + 1
	a.Do("s", session.Append{Messages: []session.Draft{reply("3")}})
	enginetest.SyncAll(a, b)
	if got, want := marked(b), "1 2 3"; got != want {
		t.Errorf("messages = %s, want %s", got, want)
	}
}
