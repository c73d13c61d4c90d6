package texts_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

func sameText(tb testing.TB, name string, rs ...*enginetest.Replica) string {
	tb.Helper()
	want := rs[0].Text("s", name)
	for _, r := range rs[1:] {
		if got := r.Text("s", name); got != want {
			tb.Fatalf("text %s is %q at %s and %q at %s", name, want, rs[0].Origin, got, r.Origin)
		}
	}
	enginetest.Expect(tb, rs, "s")
	return want
}

func TestTextMergesWhatTwoWrote(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", enginetest.Insert("notes", 0, "one three"))
	enginetest.SyncAll(a, b)
	base := Vec(t, a)
	a.Do("s", enginetest.Insert("notes", 4, "two "))
	b.Do("s", session.EditText{Name: "notes", Edits: []text.Edit{{Pos: 0, Del: 1, Ins: "O"}, {Pos: 9, Ins: " four"}}})
	enginetest.SyncAll(a, b)
	if got, want := sameText(t, "notes", a, b), "One two three four"; got != want {
		t.Errorf("text = %q, want %q", got, want)
	}
	// A client that saw the text before both hears what it missed.
	w, err := a.Try(session.Command{Session: "s", Do: session.EditText{Name: "notes", Base: &base, Edits: []text.Edit{{Pos: 9, Ins: "!"}}}})
	if err != nil {
		t.Fatal(err)
	}
	mine, err := text.Patch("one three!", w.Others...)
	if got := a.Text("s", "notes"); err != nil || mine != got || !strings.Contains(got, "!") {
		t.Errorf("the client's text with others' edits = %q, %v; the text is %q", mine, err, got)
	}
	if doc := a.View("s"); !slices.Equal(doc.Texts, []string{"notes"}) {
		t.Errorf("texts = %v", doc.Texts)
	}
	changes, _, err := views.Changes(a.Tx, enginetest.Space, "s", base, 0)
	if err != nil || len(changes) != 3 || changes[0].Type != "text" || changes[0].Text.Name != "notes" ||
		changes[0].Text.Edits[0] != (text.Edit{Pos: 4, Ins: "two "}) {
		t.Errorf("Changes = %s, %v", enginetest.Marshal(t, changes), err)
	}
}

func Vec(tb testing.TB, r *enginetest.Replica) vclock.Vector {
	tb.Helper()
	v, err := session.Vector(r.Tx, enginetest.Space, "s")
	if err != nil {
		tb.Fatal(err)
	}
	return v
}

func TestErasedTextLeavesNothing(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", enginetest.Insert("doc", 0, "secret"))
	enginetest.SyncAll(a, b)
	edit := enginetest.Insert("doc", 0, "secret twice ")
	for _, r := range []*enginetest.Replica{a, b} {
		if _, err := r.Keyed("s", "k", edit); err != nil {
			t.Fatal(err)
		}
	}
	save(t, a, "doc")
	enginetest.SyncAll(a, b)
	a.Do("s", session.EraseSession{})
	b.Do("s", enginetest.Insert("doc", 0, "secret too late "))
	enginetest.SyncAll(a, b)
	for _, r := range []*enginetest.Replica{a, b} {
		for more := true; more; {
			var err error
			if more, err = merge.Purge(r.Tx, enginetest.Space, "s", 3); err != nil {
				t.Fatal(err)
			}
		}
		for key, value := range r.Tx.Values {
			if strings.Contains(string(value), "secret") || strings.HasPrefix(key, string(session.Prefix(enginetest.Space, "s"))) &&
				key != string(session.HeadKey(enginetest.Space, "s")) {
				t.Errorf("record %q is left at %s: %q", key, r.Origin, value)
			}
		}
		if _, err := texts.ReadText(r.Tx, r.Texts, enginetest.Space, "s", "doc"); !errors.Is(err, session.ErrSessionErased) {
			t.Errorf("text of the erased session: %v", err)
		}
	}
	if a.Digest("s") != b.Digest("s") {
		t.Error("digests of the erased session differ")
	}
}

func TestTextRefusals(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	r.Do("s", enginetest.Insert("doc", 0, "héllo"))
	r.Do("ended", session.OpenSession{})
	r.Do("ended", session.Move{To: "ended"})
	now := Vec(t, r)
	ahead := now.With(vclock.Dot{Origin: "elsewhere~aaaaaaaa", Seq: 1})
	edits := func(list ...text.Edit) session.EditText { return session.EditText{Name: "doc", Edits: list} }
	cases := []struct {
		name    string
		session string
		do      session.EditText
		want    error
	}{
		{"no edits", "s", edits(), session.ErrInvalid},
		{"name", "s", enginetest.Insert("a b", 0, "x"), session.ErrInvalid},
		{"many edits", "s", edits(slices.Repeat([]text.Edit{{Ins: "x"}}, session.MaxTextCallEdits+1)...), session.ErrTooBig},
		{"big insert", "s", edits(text.Edit{Ins: strings.Repeat("x", session.MaxTextInsert+1)}), session.ErrTooBig},
		{"big delete", "s", edits(text.Edit{Del: session.MaxTextDelete + 1}), session.ErrTooBig},
		{"not UTF-8", "s", enginetest.Insert("doc", 0, "\xff"), session.ErrInvalid},
		{"lone surrogate", "s", enginetest.Insert("doc", 0, "\xed\xa0\x80"), session.ErrInvalid},
		{"negative", "s", enginetest.Insert("doc", -1, "x"), session.ErrTextOutside},
		{"behind the end", "s", enginetest.Insert("doc", 6, "x"), session.ErrTextOutside},
		{"too much deleted", "s", edits(text.Edit{Pos: 1, Del: 5}), session.ErrTextOutside},
		{"second outside", "s", edits(text.Edit{Pos: 0, Del: 5}, text.Edit{Pos: 1, Ins: "x"}), session.ErrTextOutside},
		{"base ahead", "s", session.EditText{Name: "doc", Base: &ahead, Edits: []text.Edit{{Ins: "x"}}}, session.ErrBaseUnknown},
		{"ended", "ended", enginetest.Insert("doc", 0, "x"), session.ErrSessionEnded},
		{"no session", "none", enginetest.Insert("doc", 0, "x"), session.ErrNoSession},
	}
	for _, c := range cases {
		if _, err := r.Try(session.Command{Session: c.session, Do: c.do}); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.name, err, c.want)
		}
		if got := r.Text("s", "doc"); got != "héllo" {
			t.Fatalf("%s: text = %q after the refusal", c.name, got)
		}
	}
	if _, err := texts.ReadText(r.Tx, nil, enginetest.Space, "s", "none"); !errors.Is(err, session.ErrNoText) {
		t.Errorf("text that nobody wrote: %v", err)
	}
	for i := range session.MaxTexts - 1 {
		r.Do("s", enginetest.Insert(fmt.Sprint("n", i), 0, "x"))
	}
	if _, err := r.Try(session.Command{Session: "s", Do: enginetest.Insert("more", 0, "x")}); !errors.Is(err, session.ErrTooBig) {
		t.Errorf("one text too many: %v", err)
	}
	r.Do("s", enginetest.Insert("n0", 1, "y"))
}

// TestRetriedEditCountsOnce sends one edit to two replicas that do not know of
// each other, and a third that comes to know both.
func TestRetriedEditCountsOnce(t *testing.T) {
	t.Parallel()
	a, b, c := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "c")
	a.Do("s", session.OpenSession{})
	a.Do("s", enginetest.Insert("doc", 0, "[]"))
	enginetest.SyncAll(a, b, c)
	base := Vec(t, a)
	edit := session.EditText{Name: "doc", Base: &base, Edits: []text.Edit{{Pos: 1, Ins: "once"}}}
	b.Wall -= 1000 // b's counts
	for _, r := range []*enginetest.Replica{a, b} {
		if _, err := r.Keyed("s", "k", edit); err != nil {
			t.Fatal(err)
		}
		r.Do("s", enginetest.Insert("doc", 3, "<"+string(r.Origin[:1])+">"))
	}
	enginetest.SyncAll(a, b, c)
	got := sameText(t, "doc", a, b, c)
	if want := "[<a>on<b>ce]"; got != want {
		t.Errorf("text = %q, want %q", got, want)
	}
	c.Do("s", enginetest.Insert("doc", 0, "!"))
	c.Pull(a, a.Origin, -1)
	enginetest.SyncAll(a, b, c)
	if got := sameText(t, "doc", a, b, c); !strings.HasPrefix(got, "!") || strings.Count(got, "ce]") != 1 {
		t.Errorf("text = %q", got)
	}
	w, err := c.Keyed("s", "k", edit)
	if err != nil || !w.Replayed || len(w.Others) != 0 {
		t.Errorf("retry at the third: %+v, %v", w, err)
	}
}

// TestUndoText has an author take back his edits one by one, at two replicas, while
// others write.
func TestUndoText(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	edit := func(r *enginetest.Replica, actor string, do session.EditText) session.Written {
		t.Helper()
		r.Wall += 10
		do.Name = "doc"
		w, err := r.Try(session.Command{Session: "s", Actor: actor, Do: do})
		if err != nil {
			t.Fatalf("%s: %+v: %v", actor, do, err)
		}
		return w
	}
	edits := func(list ...text.Edit) session.EditText { return session.EditText{Edits: list} }
	edit(a, "ann", edits(text.Edit{Ins: "eggs, milk"}))
	edit(a, "bob", edits(text.Edit{Pos: 10, Ins: ", tea"}))
	edit(a, "ann", edits(text.Edit{Pos: 0, Del: 4, Ins: "ten eggs"}))
	enginetest.SyncAll(a, b)
	base := Vec(t, b)
	edit(b, "ann", edits(text.Edit{Pos: 14, Ins: " (oat)"}))
	edit(b, "bob", edits(text.Edit{Pos: 0, Ins: "- "}))
	undo := session.EditText{Undo: true}
	for _, want := range []string{"- ten eggs, milk, tea", "- eggs, milk, tea", "- , tea"} {
		enginetest.SyncAll(a, b)
		edit(a, "ann", undo)
		if got := a.Text("s", "doc"); got != want {
			t.Fatalf("text = %q, want %q", got, want)
		}
		a, b = b, a
	}
	enginetest.SyncAll(a, b)
	for _, who := range []string{"ann", "", "eve"} {
		if _, err := a.Try(session.Command{Session: "s", Actor: who, Do: session.EditText{Name: "doc", Undo: true}}); !errors.Is(err, session.ErrNoUndo) {
			t.Errorf("undo by %q: %v, want ErrNoUndo", who, err)
		}
	}
	edit(b, "ann", edits(text.Edit{Pos: 7, Ins: "!"}))
	w := edit(b, "bob", session.EditText{Undo: true, Base: &base}) // who saw none of what came since
	mine, err := text.Patch("ten eggs, milk, tea", w.Others...)
	if got := b.Text("s", "doc"); err != nil || mine != got || got != "- !" {
		t.Errorf("the client has %q, %v, the node %q, want %q", mine, err, got, "- !")
	}
	enginetest.SyncAll(a, b)
	sameText(t, "doc", a, b)
}

// A keystroke costs little beside what every op has.
func TestBytesOfAKeystroke(t *testing.T) {
	t.Parallel()
	op := session.Op{
		Dot: vclock.Dot{Origin: "edge-1~k3x9a0qz", Seq: 1 << 20}, Space: "default", Session: "s-81",
		Body: session.TextEdit{Name: "notes", Edits: []text.Edit{{Pos: 100_000, Ins: "x"}}, Basis: 100_000 << 16},
	}
	with, err := op.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	op.Body = session.Expire{}
	without, err := op.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := len(with) - len(without); got > 25 {
		t.Errorf("a keystroke adds %d bytes to an op", got)
	}
}
