package texts_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/texts"
)

func save(tb rapid.TB, r *enginetest.Replica, name string) {
	k := texts.TextKey{enginetest.Space, "s", name}
	o, err := texts.OpenText(r.Tx, nil, k)
	if err != nil {
		tb.Fatal(err)
	}
	h, err := texts.TextHeadAt(r.Tx, k)
	if err != nil {
		tb.Fatal(err)
	}
	if h, err = o.Store(r.Tx, h); err == nil {
		err = texts.PutTextHead(r.Tx, k, h)
	}
	if err != nil {
		tb.Fatal(err)
	}
}

// TestTextIsSavedAsItGrows edits by one replica and takes in by another, long
// enough for both to save, and counts what is written.
func TestTextIsSavedAsItGrows(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	const edits = 1500
	for i := range edits {
		a.Do("s", enginetest.Insert("doc", i, "x"))
	}
	b.Pull(a, a.Origin, -1)
	for _, r := range []*enginetest.Replica{a, b} {
		h, err := texts.TextHeadAt(r.Tx, texts.TextKey{enginetest.Space, "s", "doc"})
		if err != nil || h.Ops != edits || h.Saved < edits-2*texts.TextSaveOps-1 || h.Saved == 0 {
			t.Errorf("head at %s = %+v, %v", r.Origin, h, err)
		}
		fresh, err := texts.ReadText(r.Tx, nil, enginetest.Space, "s", "doc")
		if err != nil || fresh.Text != strings.Repeat("x", edits) {
			t.Errorf("text at %s has %d bytes, %v", r.Origin, len(fresh.Text), err)
		}
	}
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	gets := a.Tx.Gets
	a.Do("s", enginetest.Insert("doc", 0, "y"))
	if got := a.Tx.Gets - gets; got > 8 {
		t.Errorf("an edit of a text that is open took %d gets", got)
	}
	save(t, a, "doc")
	gets = a.Tx.Gets
	if _, err := texts.ReadText(a.Tx, nil, enginetest.Space, "s", "doc"); err != nil {
		t.Fatal(err)
	}
	if got := a.Tx.Gets - gets; got != 4 {
		t.Errorf("reading a saved text took %d gets, want 4: session, head, text, and for the seal the last op of an origin", got)
	}
}

// TestTextCacheOutlivesNothing rolls back an edit, as a store does whose
// transaction does not fit, and goes on with another one under the same dot.
func TestTextCacheOutlivesNothing(t *testing.T) {
	t.Parallel()
	a := enginetest.NewReplica(t, "a")
	a.Do("s", session.OpenSession{})
	a.Do("s", enginetest.Insert("doc", 0, "kept "))
	values, feed := maps.Clone(a.Tx.Values), slices.Clone(a.Feeds[a.Origin])
	a.Do("s", enginetest.Insert("doc", 5, "lost"))
	a.Tx.Values, a.Tx.Keys, a.Feeds[a.Origin] = values, nil, feed
	if got := a.Text("s", "doc"); got != "kept " {
		t.Errorf("text = %q after the edit was rolled back", got)
	}
	a.Do("s", enginetest.Insert("doc", 5, "found"))
	if got := a.Text("s", "doc"); got != "kept found" {
		t.Errorf("text = %q", got)
	}
}

func TestDamagedTextIsToldAndRebuilt(t *testing.T) {
	t.Parallel()
	a := enginetest.NewReplica(t, "a")
	a.Do("s", session.OpenSession{})
	a.Do("s", enginetest.Insert("other", 0, "begins"))
	for i := range 40 {
		a.Do("s", enginetest.Insert("doc", 0, fmt.Sprint(i, " ")))
		if i == 20 {
			save(t, a, "doc")
		}
	}
	k := texts.TextKey{enginetest.Space, "s", "doc"}
	for _, key := range [][]byte{k.Saved(), k.Head(), k.Entry(30)} {
		want := a.Text("s", "doc")
		a.Texts = &texts.Cache{}
		a.Tx.Broken[string(key)] = true
		_, err := texts.ReadText(a.Tx, nil, enginetest.Space, "s", "doc")
		bad, ok := errors.AsType[*session.CorruptError](err)
		if !ok || string(bad.Key) != string(key) {
			t.Errorf("with %q damaged: %v", key, err)
		}
		if _, err := a.Try(session.Command{Session: "s", Do: enginetest.Insert("doc", 0, "!")}); !errors.Is(err, session.ErrCorrupt) {
			t.Errorf("edit with %q damaged: %v", key, err)
		}
		a.Do("s", enginetest.Insert("other", 0, "goes on"))
		if err := merge.Rebuild(a.Tx, enginetest.Space, "s"); err != nil {
			t.Fatalf("rebuild with %q damaged: %v", key, err)
		}
		if got := a.Text("s", "doc"); got != want {
			t.Errorf("text after the rebuild = %q, want %q", got, want)
		}
	}
	save(t, a, "doc")
	a.Tx.Broken[string(k.Shown())] = true
	if _, err := texts.ReadText(a.Tx, nil, enginetest.Space, "s", "doc"); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("with the saved text damaged: %v", err)
	}
	for _, bytes := range [][]byte{nil, {1}, {9, 1}, []byte("nonsense")} {
		a.Tx.Values[string(k.Saved())], a.Tx.Values[string(k.Shown())] = bytes, bytes
		if _, err := texts.ReadText(a.Tx, nil, enginetest.Space, "s", "doc"); !errors.Is(err, session.ErrCorrupt) {
			t.Errorf("with %q for the saved text: %v", bytes, err)
		}
	}
}

// FuzzSavedText reads saved texts that may be damaged: an error or a text, and
// what can be read can be edited.
func FuzzSavedText(f *testing.F) {
	r := enginetest.NewReplica(f, "a")
	r.Do("s", session.OpenSession{})
	for i := range 20 {
		r.Do("s", session.EditText{Name: "doc", Edits: []text.Edit{{Pos: i, Ins: "é😀"}, {Pos: i, Del: 1}}})
	}
	save(f, r, "doc")
	k := texts.TextKey{enginetest.Space, "s", "doc"}
	for _, key := range [][]byte{k.Saved(), k.Shown(), k.Head(), k.Entry(3), k.Repeats()} {
		f.Add(r.Tx.Values[string(key)])
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		r.Do("s", enginetest.Insert("doc", 0, "x"))
		save(t, r, "doc")
		for _, key := range [][]byte{k.Saved(), k.Shown(), k.Head(), k.Entry(1), k.Repeats()} {
			was, there := r.Tx.Values[string(key)]
			r.Tx.Values[string(key)], r.Tx.Keys = b, nil
			r.Texts = nil
			_, err := texts.ReadText(r.Tx, nil, enginetest.Space, "s", "doc")
			cleared := errors.Is(err, session.ErrNoText) && string(key) == string(k.Head()) // a head may say so
			if err != nil && !cleared && !errors.Is(err, session.ErrCorrupt) && !errors.Is(err, session.ErrTextFull) {
				t.Fatalf("ReadText with %q at %q: %v", b, key, err)
			}
			if o, err := texts.LoadText(r.Tx, k, texts.TextHead{Ops: 1, Saved: 1}); err == nil {
				_, _ = o.Doc.Insert("b", 0, "y")
			}
			delete(r.Tx.Values, string(key))
			if there {
				r.Tx.Values[string(key)] = was
			}
			r.Tx.Keys = nil
		}
	})
}
