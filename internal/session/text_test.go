package session

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/vclock"
)

func (r *replica) text(session, name string) string {
	r.tb.Helper()
	got, err := ReadText(r.tx, r.texts, space, session, name)
	for errors.Is(err, ErrTextBehind) {
		got, err = ReadText(r.tx, r.texts, space, session, name)
	}
	if err != nil {
		r.tb.Fatalf("ReadText(%s, %s) at %s: %v", session, name, r.origin, err)
	}
	return got.Text
}

func insert(name string, pos int, s string) EditText {
	return EditText{Name: name, Edits: []text.Edit{{Pos: pos, Ins: s}}}
}

func sameText(tb testing.TB, name string, rs ...*replica) string {
	tb.Helper()
	want := rs[0].text("s", name)
	for _, r := range rs[1:] {
		if got := r.text("s", name); got != want {
			tb.Fatalf("text %s is %q at %s and %q at %s", name, want, rs[0].origin, got, r.origin)
		}
	}
	expect(tb, rs, "s")
	return want
}

func TestTextMergesWhatTwoWrote(t *testing.T) {
	t.Parallel()
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.do("s", OpenSession{})
	a.do("s", insert("notes", 0, "one three"))
	syncAll(a, b)
	base := Vec(t, a)
	a.do("s", insert("notes", 4, "two "))
	b.do("s", EditText{Name: "notes", Edits: []text.Edit{{Pos: 0, Del: 1, Ins: "O"}, {Pos: 9, Ins: " four"}}})
	syncAll(a, b)
	if got, want := sameText(t, "notes", a, b), "One two three four"; got != want {
		t.Errorf("text = %q, want %q", got, want)
	}
	// A client that saw the text before both hears what it missed.
	w, err := a.try(Command{Session: "s", Do: EditText{Name: "notes", Base: &base, Edits: []text.Edit{{Pos: 9, Ins: "!"}}}})
	if err != nil {
		t.Fatal(err)
	}
	mine, err := text.Patch("one three!", w.Others...)
	if got := a.text("s", "notes"); err != nil || mine != got || !strings.Contains(got, "!") {
		t.Errorf("the client's text with others' edits = %q, %v; the text is %q", mine, err, got)
	}
	if doc := a.view("s"); !slices.Equal(doc.Texts, []string{"notes"}) {
		t.Errorf("texts = %v", doc.Texts)
	}
	changes, _, err := Changes(a.tx, space, "s", base, 0)
	if err != nil || len(changes) != 3 || changes[0].Type != "text" || changes[0].Text.Name != "notes" ||
		changes[0].Text.Edits[0] != (text.Edit{Pos: 4, Ins: "two "}) {
		t.Errorf("Changes = %s, %v", marshal(t, changes), err)
	}
}

func Vec(tb testing.TB, r *replica) vclock.Vector {
	tb.Helper()
	v, err := Vector(r.tx, space, "s")
	if err != nil {
		tb.Fatal(err)
	}
	return v
}

func TestErasedTextLeavesNothing(t *testing.T) {
	t.Parallel()
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.do("s", OpenSession{})
	a.do("s", insert("doc", 0, "secret"))
	syncAll(a, b)
	edit := insert("doc", 0, "secret twice ")
	for _, r := range []*replica{a, b} {
		if _, err := r.keyed("s", "k", edit); err != nil {
			t.Fatal(err)
		}
	}
	save(t, a, "doc")
	syncAll(a, b)
	a.do("s", EraseSession{})
	b.do("s", insert("doc", 0, "secret too late "))
	syncAll(a, b)
	for _, r := range []*replica{a, b} {
		for more := true; more; {
			var err error
			if more, err = Purge(r.tx, space, "s", 3); err != nil {
				t.Fatal(err)
			}
		}
		for key, value := range r.tx.values {
			if strings.Contains(string(value), "secret") || strings.HasPrefix(key, string(Prefix(space, "s"))) && key != string(metaKey(space, "s")) {
				t.Errorf("record %q is left at %s: %q", key, r.origin, value)
			}
		}
		if _, err := ReadText(r.tx, r.texts, space, "s", "doc"); !errors.Is(err, ErrSessionErased) {
			t.Errorf("text of the erased session: %v", err)
		}
	}
	if a.digest("s") != b.digest("s") {
		t.Error("digests of the erased session differ")
	}
}

func TestTextRefusals(t *testing.T) {
	t.Parallel()
	r := newReplica(t, "a")
	r.do("s", OpenSession{})
	r.do("s", insert("doc", 0, "héllo"))
	r.do("ended", OpenSession{})
	r.do("ended", Move{To: "ended"})
	now := Vec(t, r)
	ahead := now.With(vclock.Dot{Origin: "elsewhere~aaaaaaaa", Seq: 1})
	edits := func(list ...text.Edit) EditText { return EditText{Name: "doc", Edits: list} }
	cases := []struct {
		name    string
		session string
		do      EditText
		want    error
	}{
		{"no edits", "s", edits(), ErrInvalid},
		{"name", "s", insert("a b", 0, "x"), ErrInvalid},
		{"many edits", "s", edits(slices.Repeat([]text.Edit{{Ins: "x"}}, MaxTextCallEdits+1)...), ErrTooBig},
		{"big insert", "s", edits(text.Edit{Ins: strings.Repeat("x", MaxTextInsert+1)}), ErrTooBig},
		{"big delete", "s", edits(text.Edit{Del: MaxTextDelete + 1}), ErrTooBig},
		{"not UTF-8", "s", insert("doc", 0, "\xff"), ErrInvalid},
		{"lone surrogate", "s", insert("doc", 0, "\xed\xa0\x80"), ErrInvalid},
		{"negative", "s", insert("doc", -1, "x"), ErrTextOutside},
		{"behind the end", "s", insert("doc", 6, "x"), ErrTextOutside},
		{"too much deleted", "s", edits(text.Edit{Pos: 1, Del: 5}), ErrTextOutside},
		{"second outside", "s", edits(text.Edit{Pos: 0, Del: 5}, text.Edit{Pos: 1, Ins: "x"}), ErrTextOutside},
		{"base ahead", "s", EditText{Name: "doc", Base: &ahead, Edits: []text.Edit{{Ins: "x"}}}, ErrBaseUnknown},
		{"ended", "ended", insert("doc", 0, "x"), ErrSessionEnded},
		{"no session", "none", insert("doc", 0, "x"), ErrNoSession},
	}
	for _, c := range cases {
		if _, err := r.try(Command{Session: c.session, Do: c.do}); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.name, err, c.want)
		}
		if got := r.text("s", "doc"); got != "héllo" {
			t.Fatalf("%s: text = %q after the refusal", c.name, got)
		}
	}
	if _, err := ReadText(r.tx, nil, space, "s", "none"); !errors.Is(err, ErrNoText) {
		t.Errorf("text that nobody wrote: %v", err)
	}
	for i := range MaxTexts - 1 {
		r.do("s", insert(fmt.Sprint("n", i), 0, "x"))
	}
	if _, err := r.try(Command{Session: "s", Do: insert("more", 0, "x")}); !errors.Is(err, ErrTooBig) {
		t.Errorf("one text too many: %v", err)
	}
	r.do("s", insert("n0", 1, "y"))
}

// TestRetriedEditCountsOnce sends one edit to two replicas that do not know of
// each other, and a third that comes to know both.
func TestRetriedEditCountsOnce(t *testing.T) {
	t.Parallel()
	a, b, c := newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")
	a.do("s", OpenSession{})
	a.do("s", insert("doc", 0, "[]"))
	syncAll(a, b, c)
	base := Vec(t, a)
	edit := EditText{Name: "doc", Base: &base, Edits: []text.Edit{{Pos: 1, Ins: "once"}}}
	b.wall -= 1000 // b's counts
	for _, r := range []*replica{a, b} {
		if _, err := r.keyed("s", "k", edit); err != nil {
			t.Fatal(err)
		}
		r.do("s", insert("doc", 3, "<"+string(r.origin[:1])+">"))
	}
	syncAll(a, b, c)
	got := sameText(t, "doc", a, b, c)
	if want := "[<a>on<b>ce]"; got != want {
		t.Errorf("text = %q, want %q", got, want)
	}
	c.do("s", insert("doc", 0, "!"))
	c.pull(a, a.origin, -1)
	syncAll(a, b, c)
	if got := sameText(t, "doc", a, b, c); !strings.HasPrefix(got, "!") || strings.Count(got, "ce]") != 1 {
		t.Errorf("text = %q", got)
	}
	w, err := c.keyed("s", "k", edit)
	if err != nil || !w.Replayed || len(w.Others) != 0 {
		t.Errorf("retry at the third: %+v, %v", w, err)
	}
}

// TestUndoText has an author take back his edits one by one, at two replicas, while
// others write.
func TestUndoText(t *testing.T) {
	t.Parallel()
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.do("s", OpenSession{})
	edit := func(r *replica, actor string, do EditText) Written {
		t.Helper()
		r.wall += 10
		do.Name = "doc"
		w, err := r.try(Command{Session: "s", Actor: actor, Do: do})
		if err != nil {
			t.Fatalf("%s: %+v: %v", actor, do, err)
		}
		return w
	}
	edits := func(list ...text.Edit) EditText { return EditText{Edits: list} }
	edit(a, "ann", edits(text.Edit{Ins: "eggs, milk"}))
	edit(a, "bob", edits(text.Edit{Pos: 10, Ins: ", tea"}))
	edit(a, "ann", edits(text.Edit{Pos: 0, Del: 4, Ins: "ten eggs"}))
	syncAll(a, b)
	base := Vec(t, b)
	edit(b, "ann", edits(text.Edit{Pos: 14, Ins: " (oat)"}))
	edit(b, "bob", edits(text.Edit{Pos: 0, Ins: "- "}))
	undo := EditText{Undo: true}
	for _, want := range []string{"- ten eggs, milk, tea", "- eggs, milk, tea", "- , tea"} {
		syncAll(a, b)
		edit(a, "ann", undo)
		if got := a.text("s", "doc"); got != want {
			t.Fatalf("text = %q, want %q", got, want)
		}
		a, b = b, a
	}
	syncAll(a, b)
	for _, who := range []string{"ann", "", "eve"} {
		if _, err := a.try(Command{Session: "s", Actor: who, Do: EditText{Name: "doc", Undo: true}}); !errors.Is(err, ErrNoUndo) {
			t.Errorf("undo by %q: %v, want ErrNoUndo", who, err)
		}
	}
	edit(b, "ann", edits(text.Edit{Pos: 7, Ins: "!"}))
	w := edit(b, "bob", EditText{Undo: true, Base: &base}) // who saw none of what came since
	mine, err := text.Patch("ten eggs, milk, tea", w.Others...)
	if got := b.text("s", "doc"); err != nil || mine != got || got != "- !" {
		t.Errorf("the client has %q, %v, the node %q, want %q", mine, err, got, "- !")
	}
	syncAll(a, b)
	sameText(t, "doc", a, b)
}

func TestDecodeRefusesEdits(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]TextEdit{
		"no name":       {},
		"empty edit":    {Name: "n", Edits: []text.Edit{{Pos: 1}}},
		"far off":       {Name: "n", Edits: []text.Edit{{Pos: text.MaxPos + 1, Del: 1}}},
		"long delete":   {Name: "n", Edits: []text.Edit{{Del: MaxTextDelete + 1}}},
		"ins not UTF-8": {Name: "n", Edits: []text.Edit{{Ins: "\xed\xa0\x80"}}},
		"long insert":   {Name: "n", Edits: []text.Edit{{Ins: strings.Repeat("x", MaxTextInsert)}, {Ins: "y"}}},
		"many edits":    {Name: "n", Edits: slices.Repeat([]text.Edit{{Ins: "x"}}, MaxTextEdits+1)},
	} {
		op := Op{Dot: vclock.Dot{Origin: "a~b", Seq: 1}, Space: space, Session: "s", Body: TextEdit{Name: "n"}}
		head, err := op.Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		body := TextEdit{Name: "n"}.append(nil)
		b := x.append(head[:len(head)-len(body)]) // without looking
		if got, err := DecodeOp(b); !errors.Is(err, ErrMalformed) || got.Body != nil {
			t.Errorf("%s: DecodeOp = %+v, %v, want ErrMalformed", name, got.Body, err)
		}
		op.Body = x
		if _, err := op.Append(nil); !errors.Is(err, ErrInvalid) {
			t.Errorf("%s: Append = %v, want ErrInvalid", name, err)
		}
	}
}

// A keystroke costs little beside what every op has.
func TestBytesOfAKeystroke(t *testing.T) {
	t.Parallel()
	op := Op{
		Dot: vclock.Dot{Origin: "edge-1~k3x9a0qz", Seq: 1 << 20}, Space: "default", Session: "s-81",
		Body: TextEdit{Name: "notes", Edits: []text.Edit{{Pos: 100_000, Ins: "x"}}},
	}
	with, err := op.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	op.Body = Expire{}
	without, err := op.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := len(with) - len(without); got > 25 {
		t.Errorf("a keystroke adds %d bytes to an op", got)
	}
}
