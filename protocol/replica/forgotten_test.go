package replica_test

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// takeFeed ingests the ops of one origin that from has and p lacks.
func (p *peer) takeFeed(from *peer, origin vclock.Origin) {
	p.t.Helper()
	for p.head(feed(origin)).Seq < from.head(feed(origin)).Seq {
		if _, err := p.ingest(from.frame(feed(origin), p.head(feed(origin)).Seq+1, 100)); err != nil {
			p.t.Fatalf("ingest %s: %v", origin, err)
		}
	}
}

// scrub empties the redacted ops of a session, as a node does when the core has the redaction.
func (p *peer) scrub(id string) {
	p.t.Helper()
	err := p.update(func(tx session.Tx) error {
		held, err := replica.Vector(tx, space)
		if err == nil {
			_, err = retention.Scrub(tx, space, id, held, 100)
		}
		return err
	})
	if err != nil {
		p.t.Fatalf("scrub: %v", err)
	}
}

func sayAs(id, text string) session.Append {
	do := say(text)
	do.Messages[0].ID = id
	return do
}

func editTo(id, text string) session.EditMessage {
	return session.EditMessage{ID: id, Content: say(text).Messages[0].Content}
}

// TestFoldBeforeItsErasure: a replica that has the fold of a session, and not yet its erasure, does not cover the
// session's version. It would tell the client that the session does not exist.
func TestFoldBeforeItsErasure(t *testing.T) {
	t.Parallel()
	core, a, refilled := newPeer(t, "core~1"), newPeer(t, "a~1"), newPeer(t, "core~2")
	a.must("kept", session.OpenSession{}, "")
	a.must("s", session.OpenSession{}, "")
	core.pull(a, 100)
	core.forget("s")
	ofKept, ofForgotten := vclock.Of(vclock.Dot{Origin: "a~1", Seq: 1}), vclock.Of(vclock.Dot{Origin: "a~1", Seq: 2})
	expect := func(when, id string, version vclock.Vector, want bool) {
		t.Helper()
		refilled.view(func(r session.Reader) error {
			got, err := replica.Shows(r, space, id, version)
			if got != want {
				t.Errorf("%s: Shows(%q, %v) = %v, want %v", when, id, version, got, want)
			}
			return err
		})
	}
	refilled.takeFeed(core, "a~1")
	expect("before the erasure", "s", ofForgotten, false)
	refilled.pull(core, 100)
	expect("after the erasure", "s", ofForgotten, true)
	expect("in another session", "kept", ofForgotten, true)
	expect("in the space", "", ofForgotten, true)
	expect("in no session", "none", ofKept, true)
}

// TestEmptiedPutBeforeItsRedaction: a message that is shown as redacted has no text and no conflicts, although the
// redaction has not arrived and the node has other writes of the message whole.
func TestEmptiedPutBeforeItsRedaction(t *testing.T) {
	t.Parallel()
	for _, redacted := range []bool{false, true} {
		a, b, c := newPeer(t, "a~1"), newPeer(t, "b~1"), newPeer(t, "c~1")
		core, behind := newPeer(t, "core~1"), newPeer(t, "core~2")
		a.must("s", session.OpenSession{}, "")
		b.pull(a, 100)
		b.wall += 1000
		a.must("s", sayAs("m", "first put"), "")
		c.pull(a, 100)
		b.must("s", sayAs("m", "second put"), "")
		b.must("s", editTo("m", "one edit"), "")
		c.must("s", editTo("m", "another edit"), "")
		core.pull(a, 100)
		if redacted {
			core.must("s", session.RedactMessage{ID: "m"}, "")
			core.scrub("s")
		}
		behind.takeFeed(core, "a~1")
		behind.takeFeed(b, "b~1")
		behind.takeFeed(c, "c~1")
		behind.view(func(r session.Reader) error {
			doc, err := views.View(r, space, "s")
			if err != nil {
				return err
			}
			list, _, err := views.Messages(r, space, "s", session.Query{})
			if err != nil {
				return err
			}
			conflicts := 2 // of the edits, and of the puts
			if redacted {
				conflicts = 0
			}
			if len(list) != 1 || list[0].Redacted != redacted || (len(list[0].Content) == 0) != redacted || len(doc.Conflicts) != conflicts {
				t.Errorf("redacted %v: the messages are %+v, and the conflicts %+v", redacted, list, doc.Conflicts)
			}
			return nil
		})
	}
}

// TestLateRemovals: what a cut-off edge has written to a forgotten session is kept, unless the edge has redacted or
// cleared it. A node that is refilled gets what is kept.
func TestLateRemovals(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		then []session.Action
		want []string // a redaction and what it has blanked are listed without a text
	}{
		{"nothing", nil, []string{`"old edited"`, `"one"`, `"one edited"`, `"two"`}},
		{"redaction of a late message", []session.Action{session.RedactMessage{ID: "m1"}}, []string{`"old edited"`, "", "", `"two"`, ""}},
		{"redaction of a forgotten message", []session.Action{session.RedactMessage{ID: "old"}}, []string{"", `"one"`, `"one edited"`, `"two"`, ""}},
		{"clearing", []session.Action{session.ClearSession{}, sayAs("m1", "after")}, []string{`"after"`}},
		{"the id of a redacted message is used again",
			[]session.Action{session.RedactMessage{ID: "m1"}, session.ClearSession{}, sayAs("m1", "after"), editTo("m1", "after edited")},
			[]string{"", `"after"`, `"after edited"`}},
	} {
		core, away, other := newPeer(t, "core~1"), newPeer(t, "away~1"), newPeer(t, "other~1")
		core.must("s", session.OpenSession{}, "")
		core.must("s", sayAs("old", "old"), "")
		away.pull(core, 100)
		other.pull(core, 100)
		core.forget("s")
		for _, do := range []session.Action{editTo("old", "old edited"), sayAs("m1", "one"), editTo("m1", "one edited"), sayAs("m2", "two")} {
			away.must("s", do, "")
		}
		core.pull(away, 100)
		core.purge()
		for i, do := range c.then {
			away.must("s", do, string(rune('a'+i))) // with a new key, a cleared id can be used again
		}
		other.must("s", say("concurrent"), "")
		core.pull(away, 100)
		core.pull(other, 100)
		away.pull(core, 100)
		core.purge()
		refilled := newPeer(t, "core~2")
		refilled.pull(core, 100)
		want := append(c.want, `"concurrent"`)
		for _, p := range []*peer{core, away, refilled} {
			p.purge()
			if got := p.late("s"); !slices.Equal(got, want) {
				t.Errorf("%s: %s keeps %q, want %q", c.name, p.r.Origin(), got, want)
			}
		}
	}
}

// TestLateToolResults: a late result goes with a late redaction of its calling message, and with a late clearing.
func TestLateToolResults(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		then session.Action
		kept bool
	}{
		{session.RedactMessage{ID: "other"}, true},
		{session.RedactMessage{ID: "caller"}, false},
		{session.ClearSession{}, false},
	} {
		core, away := newPeer(t, "core~1"), newPeer(t, "away~1")
		core.must("s", session.OpenSession{}, "")
		away.pull(core, 100)
		core.forget("s")
		calls := sayAs("caller", "calling")
		calls.Messages[0].Role, calls.Messages[0].ToolCalls = "assistant", []byte(`[{"id":"c1","name":"refund"}]`)
		away.must("s", sayAs("other", "other"), "")
		away.must("s", calls, "")
		away.must("s", session.ClaimTool{Call: "c1", By: "till"}, "")
		claim := vclock.Dot{Origin: "away~1", Seq: away.head(feed("away~1")).Seq}
		away.must("s", session.CompleteTool{Claim: claim, Result: []byte(`"paid"`)}, "")
		away.must("s", c.then, "")
		core.pull(away, 100)
		core.purge()
		core.view(func(r session.Reader) error {
			ops, err := session.LateOps(r, space, "s")
			kept := slices.ContainsFunc(ops, func(op *session.Op) bool {
				x, completes := op.Body.(session.Complete)
				return completes && string(x.Result) == `"paid"`
			})
			if kept != c.kept {
				t.Errorf("after %#v: the result is kept: %v, want %v", c.then, kept, c.kept)
			}
			return err
		})
	}
}
