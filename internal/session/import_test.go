package session

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/vclock"
)

// copied reads a session part by part.
func (r *replica) copied(session string, limit int) Copy {
	r.tb.Helper()
	whole, err := CopyOf(r.tx, space, session, "", limit)
	for next := whole.Next; next != "" && err == nil; {
		var part Copy
		part, err = CopyOf(r.tx, space, session, next, limit)
		whole.Messages, next = append(whole.Messages, part.Messages...), part.Next
	}
	if whole.Next = ""; err != nil {
		r.tb.Fatalf("CopyOf(%s) at %s: %v", session, r.origin, err)
	}
	return whole
}

// imports turns a copy into commands of at most so many messages, changes last.
func imports(tb testing.TB, c Copy, most int) []Import {
	tb.Helper()
	open, err := c.Session.open()
	if err != nil {
		tb.Fatal(err)
	}
	head := &ImportedOpening{Said: c.Session.Said, Order: open.Order, TTL: open.TTL, Labels: open.Labels}
	edited := map[string]bool{}
	list := []Import{{Open: head}}
	for _, change := range c.Changes {
		if change.Edit != nil {
			edited[change.Edit.Message] = true
		}
		if change.Op == head.Op {
			list[0].Changes = append(list[0].Changes, change)
		}
	}
	for _, m := range c.Messages {
		last := &list[len(list)-1]
		if len(last.Messages) == most {
			list = append(list, Import{})
			last = &list[len(list)-1]
		}
		last.Messages = append(last.Messages, ImportedMessage{
			Record: m.Record, Edited: edited[m.Message.ID], Draft: draftOf(&m.Message),
		})
	}
	return append(list, Import{Changes: c.Changes, Updated: c.Session.UpdatedAt})
}

// plain is what is shown of a session, less what tells where and in which op it was said.
func (r *replica) plain(session string) string {
	r.tb.Helper()
	doc := r.view(session)
	if doc.Version = ""; doc.Owner != nil {
		doc.Owner.Node = ""
	}
	for i := range doc.Conflicts {
		c := &doc.Conflicts[i]
		c.Path, c.Shown.Origin = firstNamed(c.Path), ""
		for j := range c.Others {
			c.Others[j].Origin = ""
		}
	}
	page := r.messages(session, Query{Tree: true})
	for i := range page {
		m := &page[i]
		for j := range doc.Conflicts {
			// What a message said before it was edited is history, and not in a copy.
			if c := &doc.Conflicts[j]; m.EditedAt != nil && c.Path == firstNamed(m.ID) && c.Others[0].Reason == reasonPutAgain {
				c.Shown.Value = nil
			}
		}
		m.ID, m.Parent, m.Origin, m.Version = firstNamed(m.ID), firstNamed(m.Parent), "", ""
		for j := range m.Children {
			m.Children[j] = firstNamed(m.Children[j])
		}
	}
	return regexp.MustCompile(`"claim": "[^"]+"`).ReplaceAllStringFunc(marshal(r.tb, doc, page), func(claim string) string {
		dot, err := vclock.ParseDot(strings.Split(claim, `"`)[3])
		if err != nil {
			r.tb.Fatal(err)
		}
		op, _, err := opAt(r.tx, space, dot)
		if err != nil {
			r.tb.Fatal(err)
		}
		return `"claim": "` + saidBy(&op).Op + `"`
	})
}

// A copy of any history makes the same session elsewhere, and the same copy again.
func TestCopyComesInEqual(t *testing.T) {
	t.Parallel()
	for _, tools := range []bool{false, true} {
		rapid.Check(t, func(rt *rapid.T) {
			h := &ledgerHistory{toolHistory{history{t: rt}}}
			for i := range 3 {
				r := newReplica(t, fmt.Sprintf("n%d", i))
				r.wall += uint64(rapid.IntRange(0, 300).Draw(rt, "skew"))
				h.rs = append(h.rs, r)
			}
			h.rs[0].do("s", OpenSession{Context: []byte(`{"a":{"c":"v0;"}}`)})
			for range rapid.IntRange(1, 60).Draw(rt, "steps") {
				if tools && rapid.Bool().Draw(rt, "tool") {
					h.step(false)
				} else {
					h.history.step()
				}
			}
			syncAll(h.rs...)
			if _, err := View(h.rs[0].tx, space, "s"); err == nil { // else it has expired
				h.rs[0].comesInEqual(rt, rapid.IntRange(1, 5).Draw(rt, "part"), rapid.IntRange(1, 5).Draw(rt, "call"))
			}
		})
	}
}

// comesInEqual copies a session to another cluster in parts of so many messages, twice.
func (r *replica) comesInEqual(t interface{ Fatalf(string, ...any) }, part, call int) {
	whole := r.copied("s", part)
	to, other := newReplica(r.tb, "x"), newReplica(r.tb, "y")
	to.wall = r.wall + 1000
	for range 2 {
		for _, do := range imports(r.tb, whole, call) {
			if _, err := to.try(Command{Session: "s", Do: do}); err != nil {
				t.Fatalf("import: %v\n%s", err, marshal(r.tb, whole))
			}
		}
		if a, b := r.plain("s"), to.plain("s"); a != b {
			t.Fatalf("was\n%s\nis\n%s\nby\n%s", a, b, marshal(r.tb, whole))
		}
		if a, b := marshal(r.tb, whole), marshal(r.tb, to.copied("s", 0)); a != b {
			t.Fatalf("copied\n%s\nthen\n%s", a, b)
		}
		other.pull(to, to.origin, -1)
		expect(r.tb, []*replica{to, other}, "s")
	}
}

// Each of them came in otherwise once.
func TestCopiesThatAreHardToTake(t *testing.T) {
	t.Parallel()
	named := func(text string) Append {
		return Append{Messages: []Draft{{ID: "m", Role: "user", Content: []byte(`"` + text + `"`)}}}
	}
	for _, test := range []struct {
		name  string
		order Order
		write func(a, b, c *replica)
	}{
		{"a person who moved within a millisecond", Turns, func(a, b, c *replica) {
			c.do("s", Append{Messages: []Draft{say("c")}})
			b.pull(c, c.origin, -1)
			a.wall, b.wall = a.wall+50, a.wall+90
			b.do("s", Append{Messages: []Draft{say("b")}})
			a.do("s", Append{Messages: []Draft{say("a1")}})
			a.wall = b.wall - 10
			a.do("s", Append{Messages: []Draft{say("a2")}})
			a.do("s", Append{Messages: []Draft{{Role: roleAssistant, Content: []byte(`"a3"`)}}})
		}},
		{"an answer of who knew of no person", Turns, func(a, b, c *replica) {
			a.do("s", Append{Messages: []Draft{say("a")}})
			syncAll(a, c)
			c.do("s", Append{Messages: []Draft{say("c")}})
			b.wall = c.wall + 5
			b.do("s", Append{Messages: []Draft{{Role: roleAssistant, Content: []byte(`"b"`)}}})
		}},
		{"an answer that stands before all questions", Turns, func(a, b, _ *replica) {
			b.wall -= 100
			b.do("s", Append{Messages: []Draft{{ID: "m", Role: roleAssistant, Content: []byte(`"b"`)}}})
			a.do("s", Append{Messages: []Draft{say("a")}})
			syncAll(a, b)
			a.do("s", Append{Messages: []Draft{{Role: roleAssistant, Content: []byte(`"c"`), Parent: new("m")}}})
		}},
		{"a chat within a millisecond", Chat, func(a, _, _ *replica) {
			first := say("3")
			first.Parent = new("")
			a.do("s", Append{Messages: []Draft{say("1"), say("2"), first}})
		}},
		{"a message that three sites put", Turns, func(a, b, c *replica) {
			b.wall, c.wall = a.wall+20, a.wall+10
			a.do("s", named("a"))
			b.do("s", named("b"))
			c.do("s", named("c"))
		}},
		{"results in another order than the calls", Turns, func(a, _, _ *replica) {
			a.do("s", Append{Messages: []Draft{call(`[{"id":"c1","name":"f"},{"id":"c2","name":"g"}]`)}})
			a.do("s", Append{Messages: []Draft{resultOf("c2", "g", "2")}})
			a.do("s", Append{Messages: []Draft{resultOf("c1", "f", "1")}})
		}},
		{"a message that two sites put alike within a millisecond", Turns, func(a, b, c *replica) {
			c.do("s", Append{Messages: []Draft{say("c")}})
			b.pull(c, c.origin, -1)
			b.wall = a.wall
			a.do("s", named("a"))
			b.do("s", named("a"))
		}},
		{"a retry at two sites within a millisecond", Turns, func(a, b, _ *replica) {
			b.wall = a.wall
			_, _ = a.keyed("s", "k", Append{Messages: []Draft{say("a")}})
			_, _ = b.keyed("s", "k", Append{Messages: []Draft{say("a")}})
		}},
		{"a keyed message that two sites put alike within a millisecond", Turns, func(a, b, c *replica) {
			c.wall -= 100
			c.do("s", Append{Messages: []Draft{say("c")}})
			b.pull(c, c.origin, -1)
			b.wall = a.wall
			_, _ = a.keyed("s", "k", Append{Messages: []Draft{say("a")}})
			_, _ = b.keyed("s", "k", Append{Messages: []Draft{say("a")}})
		}},
		{"a result that was put again, for a call", Turns, func(a, b, _ *replica) {
			none, one := resultOf("", "", "none"), resultOf("c2", "g", "one")
			none.ID, one.ID = "m", "m"
			a.do("s", Append{Messages: []Draft{none}})
			b.do("s", Append{Messages: []Draft{call(`[{"id":"c1","name":"f"},{"id":"c2","name":"g"}]`)}})
			b.do("s", Append{Messages: []Draft{one}})
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			a, b, c := newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")
			a.do("s", OpenSession{Order: test.order})
			syncAll(a, b, c)
			test.write(a, b, c)
			syncAll(a, b, c)
			a.comesInEqual(t, 2, 2)
		})
	}
}

// At whatever node an import goes on, the person who speaks in it does not move.
func TestImportElsewhereDoesNotMoveThePerson(t *testing.T) {
	t.Parallel()
	from, a, b := newReplica(t, "from"), newReplica(t, "a"), newReplica(t, "b")
	from.do("s", OpenSession{})
	from.do("s", Append{Messages: []Draft{say("1"), say("2")}})
	parts := imports(t, from.copied("s", 0), 1)
	a.do("s", parts[0])
	syncAll(a, b)
	for _, do := range parts[1:] {
		b.do("s", do)
	}
	if owner := b.view("s").Owner; owner.Epoch != 1 {
		t.Errorf("owner = %+v, want epoch 1", owner)
	}
}
