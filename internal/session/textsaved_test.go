package session

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/conflict/text"
)

func save(tb rapid.TB, r *replica, name string) {
	k := textKey{space, "s", name}
	o, err := openText(r.tx, nil, k)
	if err != nil {
		tb.Fatal(err)
	}
	h, err := textHeadAt(r.tx, k)
	if err != nil {
		tb.Fatal(err)
	}
	if h, err = o.store(r.tx, h); err == nil {
		err = putTextHead(r.tx, k, h)
	}
	if err != nil {
		tb.Fatal(err)
	}
}

// TestTextIsSavedAsItGrows edits by one replica and takes in by another, long
// enough for both to save, and counts what is written.
func TestTextIsSavedAsItGrows(t *testing.T) {
	t.Parallel()
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.do("s", OpenSession{})
	const edits = 1500
	for i := range edits {
		a.do("s", insert("doc", i, "x"))
	}
	b.pull(a, a.origin, -1)
	for _, r := range []*replica{a, b} {
		h, err := textHeadAt(r.tx, textKey{space, "s", "doc"})
		if err != nil || h.ops != edits || h.saved < edits-2*textSaveOps-1 || h.saved == 0 {
			t.Errorf("head at %s = %+v, %v", r.origin, h, err)
		}
		fresh, err := ReadText(r.tx, nil, space, "s", "doc")
		if err != nil || fresh.Text != strings.Repeat("x", edits) {
			t.Errorf("text at %s has %d bytes, %v", r.origin, len(fresh.Text), err)
		}
	}
	expect(t, []*replica{a, b}, "s")
	gets := a.tx.gets
	a.do("s", insert("doc", 0, "y"))
	if got := a.tx.gets - gets; got > 8 {
		t.Errorf("an edit of a text that is open took %d gets", got)
	}
	save(t, a, "doc")
	gets = a.tx.gets
	if _, err := ReadText(a.tx, nil, space, "s", "doc"); err != nil {
		t.Fatal(err)
	}
	if got := a.tx.gets - gets; got != 4 {
		t.Errorf("reading a saved text took %d gets, want 4: session, head, text, and for the seal the last op of an origin", got)
	}
}

// TestTextCacheOutlivesNothing rolls back an edit, as a store does whose
// transaction does not fit, and goes on with another one under the same dot.
func TestTextCacheOutlivesNothing(t *testing.T) {
	t.Parallel()
	a := newReplica(t, "a")
	a.do("s", OpenSession{})
	a.do("s", insert("doc", 0, "kept "))
	values, feed := maps.Clone(a.tx.values), slices.Clone(a.feeds[a.origin])
	a.do("s", insert("doc", 5, "lost"))
	a.tx.values, a.tx.keys, a.feeds[a.origin] = values, nil, feed
	if got := a.text("s", "doc"); got != "kept " {
		t.Errorf("text = %q after the edit was rolled back", got)
	}
	a.do("s", insert("doc", 5, "found"))
	if got := a.text("s", "doc"); got != "kept found" {
		t.Errorf("text = %q", got)
	}
}

func TestDamagedTextIsToldAndRebuilt(t *testing.T) {
	t.Parallel()
	a := newReplica(t, "a")
	a.do("s", OpenSession{})
	a.do("s", insert("other", 0, "begins"))
	for i := range 40 {
		a.do("s", insert("doc", 0, fmt.Sprint(i, " ")))
		if i == 20 {
			save(t, a, "doc")
		}
	}
	k := textKey{space, "s", "doc"}
	for _, key := range [][]byte{k.saved(), k.head(), k.entry(30)} {
		want := a.text("s", "doc")
		a.texts = &Texts{}
		a.tx.broken[string(key)] = true
		_, err := ReadText(a.tx, nil, space, "s", "doc")
		bad, ok := errors.AsType[*CorruptError](err)
		if !ok || string(bad.Key) != string(key) {
			t.Errorf("with %q damaged: %v", key, err)
		}
		if _, err := a.try(Command{Session: "s", Do: insert("doc", 0, "!")}); !errors.Is(err, ErrCorrupt) {
			t.Errorf("edit with %q damaged: %v", key, err)
		}
		a.do("s", insert("other", 0, "goes on"))
		if err := Rebuild(a.tx, space, "s"); err != nil {
			t.Fatalf("rebuild with %q damaged: %v", key, err)
		}
		if got := a.text("s", "doc"); got != want {
			t.Errorf("text after the rebuild = %q, want %q", got, want)
		}
	}
	save(t, a, "doc")
	a.tx.broken[string(k.shown())] = true
	if _, err := ReadText(a.tx, nil, space, "s", "doc"); !errors.Is(err, ErrCorrupt) {
		t.Errorf("with the saved text damaged: %v", err)
	}
	for _, bytes := range [][]byte{nil, {1}, {9, 1}, []byte("nonsense")} {
		a.tx.values[string(k.saved())], a.tx.values[string(k.shown())] = bytes, bytes
		if _, err := ReadText(a.tx, nil, space, "s", "doc"); !errors.Is(err, ErrCorrupt) {
			t.Errorf("with %q for the saved text: %v", bytes, err)
		}
	}
}

// FuzzSavedText reads saved texts that may be damaged: an error or a text, and
// what can be read can be edited.
func FuzzSavedText(f *testing.F) {
	r := newReplica(f, "a")
	r.do("s", OpenSession{})
	for i := range 20 {
		r.do("s", EditText{Name: "doc", Edits: []text.Edit{{Pos: i, Ins: "é😀"}, {Pos: i, Del: 1}}})
	}
	save(f, r, "doc")
	k := textKey{space, "s", "doc"}
	for _, key := range [][]byte{k.saved(), k.shown(), k.head(), k.entry(3), k.repeats()} {
		f.Add(r.tx.values[string(key)])
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r := newReplica(t, "a")
		r.do("s", OpenSession{})
		r.do("s", insert("doc", 0, "x"))
		save(t, r, "doc")
		for _, key := range [][]byte{k.saved(), k.shown(), k.head(), k.entry(1), k.repeats()} {
			was, there := r.tx.values[string(key)]
			r.tx.values[string(key)], r.tx.keys = b, nil
			r.texts = nil
			_, err := ReadText(r.tx, nil, space, "s", "doc")
			if err != nil && !errors.Is(err, ErrCorrupt) && !errors.Is(err, ErrTextFull) {
				t.Fatalf("ReadText with %q at %q: %v", b, key, err)
			}
			if o, err := loadText(r.tx, k, textHead{ops: 1, saved: 1}); err == nil {
				_, _ = o.doc.Insert("b", 0, "y")
			}
			delete(r.tx.values, string(key))
			if there {
				r.tx.values[string(key)] = was
			}
			r.tx.keys = nil
		}
	})
}
