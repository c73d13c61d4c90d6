package session_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// copied reads a session part by part.
func copied(r *enginetest.Replica, sessionID string, limit int) session.Copy {
	r.TB.Helper()
	whole, err := transfer.CopyOf(r.Tx, enginetest.Space, sessionID, "", limit)
	for next := whole.Next; next != "" && err == nil; {
		var part session.Copy
		part, err = transfer.CopyOf(r.Tx, enginetest.Space, sessionID, next, limit)
		whole.Messages, next = append(whole.Messages, part.Messages...), part.Next
	}
	whole.Next = ""
	if err != nil {
		r.TB.Fatalf("CopyOf(%s) at %s: %v", sessionID, r.Origin, err)
	}
	return whole
}

// imports turns a copy into commands of at most so many messages, changes last.
func imports(tb testing.TB, c session.Copy, most int) []session.Import {
	tb.Helper()
	open, err := session.CopiedOpen(&c.Session.CopiedOpening)
	if err != nil {
		tb.Fatal(err)
	}
	head := &session.ImportedOpening{Said: c.Session.Said, Order: open.Order, TTL: open.TTL, Labels: open.Labels}
	edited := map[string]bool{}
	list := []session.Import{{Open: head}}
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
			list = append(list, session.Import{})
			last = &list[len(list)-1]
		}
		last.Messages = append(last.Messages, session.ImportedMessage{
			Record: m.Record, Edited: edited[m.Message.ID], Draft: transfer.DraftOf(&m.Message),
		})
	}
	return append(list, session.Import{Changes: c.Changes, Updated: c.Session.UpdatedAt})
}

// plain is what is shown of a session, less what tells where and in which op it was said.
func plain(r *enginetest.Replica, sessionID string) string {
	r.TB.Helper()
	doc := r.View(sessionID)
	doc.Version = ""
	if doc.Owner != nil {
		doc.Owner.Node = ""
	}
	for i := range doc.Conflicts {
		c := &doc.Conflicts[i]
		c.Path, c.Shown.Origin = transfer.OriginalID(c.Path), ""
		for j := range c.Others {
			c.Others[j].Origin = ""
		}
	}
	page := r.Messages(sessionID, session.Query{Tree: true})
	for i := range page {
		m := &page[i]
		for j := range doc.Conflicts {
			// What a message said before it was edited is history, and not in a copy.
			if c := &doc.Conflicts[j]; m.EditedAt != nil && c.Path == transfer.OriginalID(m.ID) && c.Others[0].Reason == views.ReasonPutAgain {
				c.Shown.Value = nil
			}
		}
		m.ID, m.Parent, m.Origin, m.Version = transfer.OriginalID(m.ID), transfer.OriginalID(m.Parent), "", ""
		for j := range m.Children {
			m.Children[j] = transfer.OriginalID(m.Children[j])
		}
	}
	return regexp.MustCompile(`"claim": "[^"]+"`).ReplaceAllStringFunc(enginetest.Marshal(r.TB, doc, page), func(claim string) string {
		dot, err := vclock.ParseDot(strings.Split(claim, `"`)[3])
		if err != nil {
			r.TB.Fatal(err)
		}
		op, _, err := session.OpAt(r.Tx, enginetest.Space, dot)
		if err != nil {
			r.TB.Fatal(err)
		}
		return `"claim": "` + session.SaidBy(&op).Op + `"`
	})
}

// A copy of any history makes the same session elsewhere, and the same copy again.
func TestCopyComesInEqual(t *testing.T) {
	t.Parallel()
	for _, tools := range []bool{false, true} {
		rapid.Check(t, func(rt *rapid.T) {
			h := &ledgerHistory{toolHistory{enginetest.History{T: rt}}}
			for i := range 3 {
				r := enginetest.NewReplica(t, fmt.Sprintf("n%d", i))
				r.Wall += uint64(rapid.IntRange(0, 300).Draw(rt, "skew"))
				h.Rs = append(h.Rs, r)
			}
			h.Rs[0].Do("s", session.OpenSession{Context: []byte(`{"a":{"c":"v0;"}}`)})
			for range rapid.IntRange(1, 60).Draw(rt, "steps") {
				if tools && rapid.Bool().Draw(rt, "tool") {
					h.step(false)
				} else {
					h.History.Step()
				}
			}
			enginetest.SyncAll(h.Rs...)
			if _, err := views.View(h.Rs[0].Tx, enginetest.Space, "s"); err == nil { // else it has expired
				comesInEqual(h.Rs[0], rt, rapid.IntRange(1, 5).Draw(rt, "part"), rapid.IntRange(1, 5).Draw(rt, "call"))
			}
		})
	}
}

// comesInEqual copies a session to another cluster in parts of so many messages, twice.
func comesInEqual(r *enginetest.Replica, t interface{ Fatalf(string, ...any) }, part, call int) {
	whole := copied(r, "s", part)
	to, other := enginetest.NewReplica(r.TB, "x"), enginetest.NewReplica(r.TB, "y")
	to.Wall = r.Wall + 1000
	for range 2 {
		for _, do := range imports(r.TB, whole, call) {
			if _, err := to.Try(session.Command{Session: "s", Do: do}); err != nil {
				t.Fatalf("import: %v\n%s", err, enginetest.Marshal(r.TB, whole))
			}
		}
		if a, b := plain(r, "s"), plain(to, "s"); a != b {
			t.Fatalf("was\n%s\nis\n%s\nby\n%s", a, b, enginetest.Marshal(r.TB, whole))
		}
		if a, b := enginetest.Marshal(r.TB, whole), enginetest.Marshal(r.TB, copied(to, "s", 0)); a != b {
			t.Fatalf("copied\n%s\nthen\n%s", a, b)
		}
		other.Pull(to, to.Origin, -1)
		enginetest.Expect(r.TB, []*enginetest.Replica{to, other}, "s")
	}
}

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
			comesInEqual(a, t, 2, 2)
		})
	}
}

// At whatever node an import goes on, the person who speaks in it does not move.
func TestImportElsewhereDoesNotMoveThePerson(t *testing.T) {
	t.Parallel()
	from, a, b := enginetest.NewReplica(t, "from"), enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	from.Do("s", session.OpenSession{})
	from.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1"), enginetest.Say("2")}})
	parts := imports(t, copied(from, "s", 0), 1)
	a.Do("s", parts[0])
	enginetest.SyncAll(a, b)
	for _, do := range parts[1:] {
		b.Do("s", do)
	}
	if owner := b.View("s").Owner; owner.Epoch != 1 {
		t.Errorf("owner = %+v, want epoch 1", owner)
	}
}
