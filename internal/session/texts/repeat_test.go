package texts_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

func typing(edits ...text.Edit) session.Action { return session.EditText{Name: "doc", Edits: edits} }

// TestRepeatedWriteHasOneEffect sends a request to two sites that are apart, and then overrides it at one of them.
// The result is that of a request which was sent once, whichever site overrides it and whichever op comes first.
func TestRepeatedWriteHasOneEffect(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		retried, later session.Action
		want           string
	}{
		"value":   {enginetest.Patch(`{"address":"old"}`), enginetest.Patch(`{"address":"new"}`), `{"address":"new"} active first "buy ." never []`},
		"removal": {enginetest.Patch(`{"address":"old"}`), enginetest.Patch(`{"address":null}`), `{} active first "buy ." never []`},
		"element": {enginetest.Adjustment(session.SetInsert, "/cart", `"tv"`), enginetest.Adjustment(session.SetRemove, "/cart", `"tv"`),
			`{} active first "buy ." never []`},
		"set":     {enginetest.Adjustment(session.SetInsert, "/cart", `"tv"`), enginetest.Patch(`{"cart":1}`), `{"cart":1} active first "buy ." never []`},
		"counter": {enginetest.Adjustment(session.CounterAdd, "/n", ""), enginetest.Patch(`{"n":null}`), `{} active first "buy ." never []`},
		"state":   {session.Move{To: "paused"}, session.Move{To: "active"}, `{} active first "buy ." never []`},
		"expiry":  {session.SetExpiry{In: 9 * time.Hour}, session.SetExpiry{In: time.Hour}, `{} active first "buy ." 1h0m0s []`},
		"edit": {session.EditMessage{ID: "m", Content: []byte(`"old"`), Metadata: []byte(`{"v":1}`)},
			session.EditMessage{ID: "m", Content: []byte(`"new"`), Metadata: []byte(`{"v":2}`)}, `{} active new "buy ." never []`},
		"text": {typing(text.Edit{Pos: 4, Ins: "a big tv"}), typing(text.Edit{Pos: 6, Del: 4}), `{} active first "buy a tv." never []`},
	} {
		for _, steps := range [][]enginetest.Step{
			{{At: "a", Key: "k", Do: c.retried}, {At: "a", Key: "l", Do: c.later}, {At: "z", Key: "k", Do: c.retried}},
			{{At: "a", Key: "k", Do: c.retried}, {At: "z", Key: "k", Do: c.retried}, {At: "z", Key: "l", Do: c.later}},
			{{At: "z", Key: "k", Do: c.retried}, {At: "a", Key: "k", Do: c.retried}, {At: "b", Key: "a", Do: nil}, {At: "b", Key: "l", Do: c.later}},
			{{At: "a", Key: "k", Do: c.retried}, {At: "z", Key: "k", Do: c.retried}, {At: "b", Key: "k", Do: c.retried}, {At: "b", Key: "z", Do: nil},
				{At: "z", Key: "l", Do: c.later}},
		} {
			s := enginetest.NewSites(t)
			s.Run(steps)
			rs := []*enginetest.Replica{s.Rs["a"], s.Rs["b"], s.Rs["z"]}
			enginetest.SyncAll(rs...)
			enginetest.Expect(t, rs, "s")
			if got := enginetest.Summary(rs[0]); got != c.want {
				t.Errorf("%s, %d steps from %s: the sites show %s, want %s", name, len(steps), steps[0].At, got, c.want)
			}
		}
	}
}

// TestHiddenWordsGoWithTheNextEdit: the op of the next edit deletes the words that were hidden, so it means the same
// to a node that hides nothing. A client whose base had hidden words is brought to the node's text.
func TestHiddenWordsGoWithTheNextEdit(t *testing.T) {
	t.Parallel()
	s := enginetest.NewSites(t)
	word := typing(text.Edit{Pos: 4, Ins: "a big tv"})
	s.Run([]enginetest.Step{{At: "a", Key: "k", Do: word}, {At: "z", Key: "k", Do: word}, {At: "z", Key: "l", Do: typing(text.Edit{Pos: 6, Del: 4})}})
	a, z := s.Rs["a"], s.Rs["z"]
	enginetest.SyncAll(a, z)
	base := Vec(t, a)
	a.Do("s", typing(text.Edit{Pos: 8, Ins: " today"}))
	o, err := texts.OpenText(a.Tx, nil, texts.TextKey{enginetest.Space, "s", "doc"})
	if want := "buy a tv today."; err != nil || o.Doc.String() != want {
		t.Fatalf("the document has %q, %v; want %q", o.Doc.String(), err, want)
	}
	late := &writer{at: a}
	cmd := session.Command{Session: "s", Do: session.EditText{Name: "doc", Base: &base, Edits: []text.Edit{{Pos: 6, Ins: "new "}}}}
	if err := late.send(cmd, "buy a tv."); err != nil || late.text != "buy a new tv today." {
		t.Errorf("an edit of the version with hidden words gives %q, %v", late.text, err)
	}
	enginetest.SyncAll(a, z)
	enginetest.Expect(t, []*enginetest.Replica{a, z}, "s")
}

// TestOldNodeKeepsHiddenWords: a node of release 0.2.0 hides nothing. Its next edit counts the deleted words and keeps them, so
// upgraded nodes must show them too.
func TestOldNodeKeepsHiddenWords(t *testing.T) {
	t.Parallel()
	s := enginetest.NewSites(t)
	word := typing(text.Edit{Pos: 4, Ins: "a big tv"})
	s.Run([]enginetest.Step{{At: "a", Key: "k", Do: word}, {At: "z", Key: "k", Do: word}, {At: "z", Key: "l", Do: typing(text.Edit{Pos: 6, Del: 4})}})
	a, z := s.Rs["a"], s.Rs["z"]
	enginetest.SyncAll(a, z)
	if kept := hostile(a, Vec(t, a), text.Edit{Pos: 100, Ins: "nowhere"}); len(kept) > 0 || a.Text("s", "doc") != "buy a tv." {
		t.Fatalf("an op that does not fit keeps %q and leaves %q", string(kept), a.Text("s", "doc"))
	}
	kept := hostile(a, Vec(t, a), text.Edit{Pos: 12, Ins: " today"})
	enginetest.SyncAll(a, z)
	if got, want := sameText(t, "doc", a, z), "buy a big tv today."; got != want || !slices.Contains(kept, 'g') {
		t.Errorf("the op keeps %q and leaves %q, want %q", string(kept), got, want)
	}
}

// TestDeleteOfWithdrawnWords: a client still has the text of the second site, which has taken in the first op since.
func TestDeleteOfWithdrawnWords(t *testing.T) {
	t.Parallel()
	s := enginetest.NewSites(t)
	word := typing(text.Edit{Pos: 4, Ins: "a big tv"})
	s.Run([]enginetest.Step{{At: "a", Key: "k", Do: word}, {At: "z", Key: "k", Do: word}})
	z := s.Rs["z"]
	base := Vec(t, z)
	enginetest.SyncAll(s.Rs["a"], z)
	late := &writer{at: z}
	cmd := session.Command{Session: "s", Do: session.EditText{Name: "doc", Base: &base, Edits: []text.Edit{{Pos: 6, Del: 4}}}}
	if err := late.send(cmd, "buy a big tv."); err != nil || late.text != "buy a tv." {
		t.Errorf("the edit gives %q, %v", late.text, err)
	}
}

// TestFollowersGetARepeatedWriteOnce follows from the beginning, and goes on at the other site.
func TestFollowersGetARepeatedWriteOnce(t *testing.T) {
	t.Parallel()
	s := enginetest.NewSites(t)
	for _, at := range []string{"a", "z"} {
		s.Run([]enginetest.Step{{At: at, Key: "m", Do: session.Append{Messages: []session.Draft{enginetest.Say("1"), enginetest.Say("2")}}},
			{At: at, Key: "p", Do: enginetest.Patch(`{"v":1}`)},
			{At: at, Key: "i", Do: enginetest.Adjustment(session.CounterAdd, "/n", "")}, {At: at, Key: "t", Do: typing(text.Edit{Ins: "x"})},
			{At: at, Key: "s", Do: session.Move{To: "paused"}}})
	}
	a, z := s.Rs["a"], s.Rs["z"]
	atA := Vec(t, a)
	enginetest.SyncAll(a, z)
	const once, again = "message message context adjust text transition ", "repeat repeat repeat repeat repeat repeat "
	for _, r := range []*enginetest.Replica{a, z} {
		for since, want := range map[*vclock.Vector]string{&s.Base: once + again, &atA: again} {
			var got strings.Builder
			for next, more := *since, true; more; {
				var page []session.Change
				var err error
				if page, next, more, err = views.ChangesWithin(r.Tx, enginetest.Space, "s", next, session.Bounds{Count: 5}); err != nil {
					t.Fatal(err)
				}
				for _, c := range page {
					got.WriteString(c.Type + " ")
					if repeat := c.Type == views.ChangeRepeat; repeat != (c.Repeats != "") || repeat && (c.Key != "" || c.Message != nil) {
						t.Errorf("change %+v", c)
					}
				}
			}
			if got.String() != want {
				t.Errorf("at %s since %v: %s, want %s", r.Origin, since, got.String(), want)
			}
		}
	}
}
