package replica_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// copied is a peer that runs on a copy of another one's storage.
func (p *peer) copied(later uint64) *peer {
	c := &peer{t: p.t, disk: p.disk.Clone(), wall: p.wall + later}
	c.reopen(p.r.Origin())
	return c
}

// renew has a peer make again, under another origin, what it wrote behind an op.
func (p *peer) renew(to vclock.Origin, old vclock.Origin, after vclock.Seq) {
	p.t.Helper()
	if err := p.update(func(tx session.Tx) error {
		p.r.Renew(to)
		_, err := p.r.Reissue(tx, p.now(), feed(old), after, func(protocol.Feed) vclock.Seq { return 0 })
		return err
	}); err != nil {
		p.t.Fatalf("renew: %v", err)
	}
}

// An edge wrote ops that nobody else had when its storage was copied, twice. One copy's
// other ops came to the core first, and both others make the same ops again: each
// of them counts once, and every id goes on leading to its message.
func TestCopiesMakeTheSameOpsAgain(t *testing.T) {
	t.Parallel()
	core, one := newPeer(t, "core~1"), newPeer(t, "e~1")
	held := one.must("s", session.OpenSession{}, "").Ops[0].Dot.Seq
	core.pull(one, 100)
	three := one.copied(50)
	message := one.must("s", say("a message"), "").Ops[0]
	one.must("s", say("a reply"), "")
	one.must("s", session.EditMessage{ID: session.MessageID(&message), Content: []byte(`"edited"`)}, "")
	one.must("s", session.PatchContext{Patch: []byte(`{"table":4}`)}, "")
	one.must("s", session.AdjustContext{Changes: []session.Adjustment{
		{Path: "/n", Kind: session.CounterAdd, By: 2}, {Path: "/set", Kind: session.SetInsert, Value: []byte(`"x"`)},
	}}, "")
	one.must("s", session.EditText{Name: "note", Edits: []text.Edit{{Ins: "typed"}}}, "")
	two := one.copied(100)
	three.must("s", say("of the third"), "")
	core.pull(three, 100)

	one.renew("e~2", "e~1", held)
	two.renew("e~3", "e~1", held)
	core.pull(one, 100)
	core.pull(two, 100)
	for _, p := range []*peer{one, two, three} {
		p.pull(core, 100)
	}
	want, _ := core.digest()
	for _, p := range []*peer{core, one, two, three} {
		if got, totals := p.digest(); got != want || totals.Waiting != 0 {
			t.Errorf("%s has another digest, or %d ops wait", p.r.Origin(), totals.Waiting)
		}
		p.view(func(r session.Reader) error {
			msgs, _, err := views.Messages(r, space, "s", session.Query{})
			if err != nil {
				return err
			}
			var said []string
			for _, m := range msgs {
				said = append(said, string(m.Content))
			}
			if got := strings.Join(said, " "); got != `"of the third" "edited" "a reply"` && got != `"edited" "a reply" "of the third"` {
				t.Errorf("%s shows %s", p.r.Origin(), got)
			}
			if m, err := views.MessageByID(r, space, "s", session.MessageID(&message)); err != nil || string(m.Content) != `"edited"` {
				t.Errorf("%s shows %s under the id that the message had, %v", p.r.Origin(), m.Content, err)
			}
			v, err := views.View(r, space, "s")
			if string(v.Context) != `{"n":2,"set":["x"],"table":4}` || len(v.Conflicts) > 0 {
				t.Errorf("%s shows context %s, conflicts %+v", p.r.Origin(), v.Context, v.Conflicts)
			}
			if err != nil {
				return err
			}
			note, err := texts.ReadText(r, nil, space, "s", "note")
			if note.Text != "typed" {
				t.Errorf("%s shows text %q, want what was typed once", p.r.Origin(), note.Text)
			}
			return err
		})
	}
}

// Two copies of one edge's storage give one number to two messages. Who edits one of
// them by its id at the other copy does not change the other message.
func TestCopiesGiveMessagesIDsOfTheirOwn(t *testing.T) {
	t.Parallel()
	one := newPeer(t, "e~1")
	one.must("s", session.OpenSession{}, "")
	two := one.copied(0)
	a, b := one.must("s", say("a"), "").Ops[0], two.must("s", say("b"), "").Ops[0]
	if a.Dot != b.Dot {
		t.Fatalf("dots %v and %v, want one", a.Dot, b.Dot)
	}
	id := session.MessageID(&a)
	if _, err := two.do("s", session.EditMessage{ID: id, Content: []byte(`"changed"`)}, ""); err == nil {
		t.Errorf("the edit of %s changed %s", id, session.MessageID(&b))
	}
	one.must("s", session.EditMessage{ID: id, Content: []byte(`"changed"`)}, "")
}
