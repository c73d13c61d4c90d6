package enginetest

import (
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// Copied reads a session part by part.
func Copied(r *Replica, sessionID string, limit int) session.Copy {
	r.TB.Helper()
	whole, err := transfer.CopyOf(r.Tx, Space, sessionID, "", limit)
	for next := whole.Next; next != "" && err == nil; {
		var part session.Copy
		part, err = transfer.CopyOf(r.Tx, Space, sessionID, next, limit)
		whole.Messages, next = append(whole.Messages, part.Messages...), part.Next
	}
	whole.Next = ""
	if err != nil {
		r.TB.Fatalf("CopyOf(%s) at %s: %v", sessionID, r.Origin, err)
	}
	return whole
}

// ImportsOf turns a copy into commands of at most so many messages, changes last.
func ImportsOf(tb testing.TB, c session.Copy, most int) []session.Import {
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
func plain(r *Replica, sessionID string) string {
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
	return regexp.MustCompile(`"claim": "[^"]+"`).ReplaceAllStringFunc(Marshal(r.TB, doc, page), func(claim string) string {
		dot, err := vclock.ParseDot(strings.Split(claim, `"`)[3])
		if err != nil {
			r.TB.Fatal(err)
		}
		op, _, err := session.OpAt(r.Tx, Space, dot)
		if err != nil {
			r.TB.Fatal(err)
		}
		return `"claim": "` + session.SaidBy(&op).Op + `"`
	})
}

// ComesInEqual copies the session "s" to another cluster, twice, and checks that the copy shows the same. It reads part
// messages at a time, and imports call messages at a time.
func ComesInEqual(r *Replica, part, call int) {
	t := r.TB
	whole := Copied(r, "s", part)
	to, other := NewReplica(r.TB, "x"), NewReplica(r.TB, "y")
	to.Wall = r.Wall + 1000
	for range 2 {
		for _, do := range ImportsOf(r.TB, whole, call) {
			if _, err := to.Try(session.Command{Session: "s", Do: do}); err != nil {
				t.Fatalf("import: %v\n%s", err, Marshal(r.TB, whole))
			}
		}
		if a, b := plain(r, "s"), plain(to, "s"); a != b {
			t.Fatalf("was\n%s\nis\n%s\nby\n%s", a, b, Marshal(r.TB, whole))
		}
		if a, b := Marshal(r.TB, whole), Marshal(r.TB, Copied(to, "s", 0)); a != b {
			t.Fatalf("copied\n%s\nthen\n%s", a, b)
		}
		other.Pull(to, to.Origin, -1)
		Expect(r.TB, []*Replica{to, other}, "s")
	}
}
