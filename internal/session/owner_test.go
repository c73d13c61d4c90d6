package session

import (
	"fmt"
	"strings"
	"testing"
)

func reply(text string) Draft { return Draft{Role: roleAssistant, Content: []byte(`"` + text + `"`)} }

// marked lists the contents of a session with a star behind what is overtaken.
func marked(r *replica) string {
	var all []string
	for _, m := range r.messages("s", Query{}) {
		text := strings.Trim(string(m.Content), `"`)
		if m.Overtaken {
			text += "*"
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

func ownerOf(r *replica) string {
	o := r.view("s").Owner
	if o == nil {
		return "nobody"
	}
	return fmt.Sprint(o.Node, " ", o.Epoch)
}

// A person walks from node to node. Who answers where they were, without knowing
// that they have gone, is marked.
func TestOwnerFollowsThePerson(t *testing.T) {
	t.Parallel()
	a, b, c := newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")
	write := func(r *replica, drafts ...Draft) {
		t.Helper()
		wall := max(a.wall, b.wall, c.wall) + 1
		a.wall, b.wall, c.wall = wall, wall, wall
		r.do("s", Append{Messages: drafts})
	}
	check := func(want, messages string, rs ...*replica) {
		t.Helper()
		for _, r := range rs {
			if got := ownerOf(r); got != want {
				t.Errorf("owner at %s = %s, want %s", r.origin, got, want)
			}
			if got := marked(r); got != messages {
				t.Errorf("messages at %s = %s, want %s", r.origin, got, messages)
			}
		}
	}
	a.do("s", OpenSession{})
	write(a, reply("welcome"))
	check("nobody", "welcome", a)
	write(a, say("q1"), reply("r1"))
	syncAll(a, b, c)
	check("a 1", "welcome q1 r1", a, b, c)

	write(a, reply("r2")) // before the person leaves
	write(b, say("q2"))   // at b, which has not heard of r2
	write(a, reply("r3")) // a has not heard of q2
	write(b, reply("r4"))
	check("a 1", "welcome q1 r1 r2 r3", a)
	syncAll(a, b, c)
	check("b 2", "welcome q1 r1 r2 r3* q2 r4", a, b, c)
	write(a, reply("r5")) // a knows now
	check("b 2", "welcome q1 r1 r2 r3* q2 r4 r5", a)

	syncAll(a, b, c) // a cut: somebody speaks at both sides, for the same person
	write(c, say("q3"), reply("r6"))
	write(a, say("q4"), reply("r7"))
	write(b, reply("r8"))
	syncAll(a, b, c)
	check("a 3", "welcome q1 r1 r2 r3* q2 r4 r5 q3 r6 q4 r7 r8*", a, b, c)
	write(c, say("q5"))
	syncAll(a, b, c)
	check("c 4", "welcome q1 r1 r2 r3* q2 r4 r5 q3 r6 q4 r7 r8* q5", a, b, c)
	expect(t, []*replica{a, b, c}, "s")
}

// A person who comes back before the node where they were could tell of the visit is
// where they spoke last, and the answers that they get there are for them.
func TestOwnerComesBack(t *testing.T) {
	t.Parallel()
	a, b := newReplica(t, "a"), newReplica(t, "b")
	write := func(r *replica, drafts ...Draft) {
		a.wall = max(a.wall, b.wall) + 1
		b.wall = a.wall
		r.do("s", Append{Messages: drafts})
	}
	a.do("s", OpenSession{})
	write(a, say("q1"), reply("r1"))
	syncAll(a, b)
	write(b, say("q2")) // b is cut off
	write(a, reply("late"))
	write(a, say("q3"), reply("r3"), reply("r4"))
	syncAll(a, b)
	for _, r := range []*replica{a, b} {
		if got, want := ownerOf(r), "a 2"; got != want {
			t.Errorf("owner at %s = %s, want %s", r.origin, got, want)
		}
		if got, want := marked(r), "q1 r1 q2 late* q3 r3 r4"; got != want {
			t.Errorf("messages at %s = %s, want %s", r.origin, got, want)
		}
	}
	write(b, say("q4"))
	if got, want := ownerOf(b), "b 3"; got != want {
		t.Errorf("owner = %s, want %s", got, want)
	}
	syncAll(a, b)
	expect(t, []*replica{a, b}, "s")
}

// In a group chat many speak, from where they are: nobody overtakes anybody.
func TestNobodyIsOvertakenInAChat(t *testing.T) {
	t.Parallel()
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.do("s", OpenSession{Order: Chat})
	a.do("s", Append{Messages: []Draft{say("1")}})
	syncAll(a, b)
	b.do("s", Append{Messages: []Draft{say("2")}})
	a.wall = b.wall + 1
	a.do("s", Append{Messages: []Draft{reply("3")}})
	syncAll(a, b)
	if got, want := marked(b), "1 2 3"; got != want {
		t.Errorf("messages = %s, want %s", got, want)
	}
}
