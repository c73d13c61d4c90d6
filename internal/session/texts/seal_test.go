package texts_test

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

// readSealed gives a text and the version that its reader would edit it at.
func readSealed(r *enginetest.Replica, name string) (string, vclock.Vector, session.Seal) {
	r.TB.Helper()
	got, err := texts.ReadText(r.Tx, r.Texts, enginetest.Space, "s", name)
	if err != nil {
		r.TB.Fatalf("ReadText(%s) at %s: %v", name, r.Origin, err)
	}
	at, seal, err := session.ParseSealed(got.Version)
	if err != nil || seal == "" || session.SealedVersion(at, seal) != got.Version {
		r.TB.Fatalf("ParseSealed(%q) = %v, %q, %v", got.Version, at, seal, err)
	}
	return got.Text, at, seal
}

// TestBaseOfAForkIsRefused has two machines with one origin write other ops
// under the same numbers. A client of the one is refused by the other, and by
// whoever heard of the other, instead of being led astray; a version from before
// the fork is good everywhere.
func TestBaseOfAForkIsRefused(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", enginetest.Insert("doc", 0, "hello"))
	_, common, commonSeal := readSealed(a, "doc")
	twin := enginetest.NewReplica(t, "a")
	twin.Tx.Values, twin.Feeds = maps.Clone(a.Tx.Values), maps.Clone(a.Feeds)
	a.Do("s", enginetest.Insert("doc", 0, "one "))
	twin.Do("s", enginetest.Insert("doc", 0, "two and three "))
	b.Pull(a, a.Origin, -1)
	_, ours, seal := readSealed(a, "doc")
	_, theirs, other := readSealed(twin, "doc")
	if ours.String() != theirs.String() || seal == other {
		t.Fatalf("versions %v and %v with seals %q and %q, want one version and two seals", ours, theirs, seal, other)
	}
	if _, at, same := readSealed(b, "doc"); at.String() != ours.String() || same != seal {
		t.Errorf("at another replica version %v has seal %q, want %v and %q", at, same, ours, seal)
	}
	edit := func(r *enginetest.Replica, base vclock.Vector, seal session.Seal) error {
		_, err := r.Try(session.Command{Session: "s", Do: session.EditText{Name: "doc", Base: &base, Seal: seal,
			Edits: []text.Edit{{Pos: 4, Ins: "!"}}}})
		return err
	}
	for _, r := range []*enginetest.Replica{a, b} {
		if err := edit(r, theirs, other); !errors.Is(err, session.ErrBaseUnknown) {
			t.Errorf("base of the twin at %s: %v, want ErrBaseUnknown", r.Origin, err)
		}
		if err := edit(r, ours, seal); err != nil {
			t.Errorf("base of its own at %s: %v", r.Origin, err)
		}
	}
	for _, r := range []*enginetest.Replica{a, twin, b} {
		if err := edit(r, common, commonSeal); err != nil {
			t.Errorf("base from before the fork at %s: %v", r.Origin, err)
		}
	}
	if err := edit(a, theirs, ""); err != nil {
		t.Errorf("base without a seal: %v", err)
	}
}

// TestRetryOverAForkIsRefused asks again for an edit where its base means
// something else by now.
func TestRetryOverAForkIsRefused(t *testing.T) {
	t.Parallel()
	a := enginetest.NewReplica(t, "a")
	a.Do("s", session.OpenSession{})
	a.Do("s", enginetest.Insert("doc", 0, "hello"))
	_, base, seal := readSealed(a, "doc")
	do := session.EditText{Name: "doc", Base: &base, Seal: seal, Edits: []text.Edit{{Pos: 5, Ins: "!"}}}
	first, err := a.Keyed("s", "k", do)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := a.Keyed("s", "k", do); err != nil || !again.Replayed || again.Seal != first.Seal {
		t.Errorf("asked again: %+v, %v, want %+v", again, err, first)
	}
	do.Seal = "AAAAAAAA"
	if _, err := a.Keyed("s", "k", do); !errors.Is(err, session.ErrBaseUnknown) {
		t.Errorf("asked again over a fork: %v, want ErrBaseUnknown", err)
	}
}

func TestParseSealed(t *testing.T) {
	t.Parallel()
	v := vclock.Of(vclock.Dot{Origin: "a~aaaaaaaa", Seq: 3}).String()
	for _, token := range []string{v + ".", v + ".AAAA", v + ".AAAAAAA!", v + ".AAAAAAAA.", "!.AAAAAAAA", v + "." + v} {
		if at, seal, err := session.ParseSealed(token); !errors.Is(err, vclock.ErrMalformed) {
			t.Errorf("ParseSealed(%q) = %v, %q, %v, want ErrMalformed", token, at, seal, err)
		}
	}
	for _, token := range []string{"", v, v + ".AAAAAAAA"} {
		at, seal, err := session.ParseSealed(token)
		if err != nil || token != "" && session.SealedVersion(at, seal) != token {
			t.Errorf("ParseSealed(%q) = %v, %q, %v", token, at, seal, err)
		}
	}
}

// TestRetryOfAnEditMadeAgain asks again for an edit whose op was made again under
// another origin after a fork. Ties are decided by origin, so what is computed
// from the request alone would not be what the op says.
func TestRetryOfAnEditMadeAgain(t *testing.T) {
	t.Parallel()
	z, m, r := enginetest.NewReplica(t, "z"), enginetest.NewReplica(t, "m"), enginetest.NewReplica(t, "r")
	m.Do("s", session.OpenSession{})
	m.Do("s", enginetest.Insert("doc", 0, "hello"))
	_, base, seal := readSealed(m, "doc")
	m.Do("s", enginetest.Insert("doc", 0, "M"))
	z.Pull(m, m.Origin, -1)
	do := session.EditText{Name: "doc", Base: &base, Seal: seal, Edits: []text.Edit{{Pos: 0, Ins: "Z"}}}
	if _, err := z.Keyed("s", "k", do); err != nil {
		t.Fatal(err)
	}
	op, err := session.DecodeOp(z.Feeds[z.Origin][0])
	if err != nil {
		t.Fatal(err)
	}
	op.Dot.Origin = "a~aaaaaaaa"
	b, err := op.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Pull(m, m.Origin, -1)
	r.Pull(&enginetest.Replica{Feeds: map[vclock.Origin][][]byte{op.Dot.Origin: {b}}}, op.Dot.Origin, -1)
	again, err := r.Keyed("s", "k", do)
	if err != nil || !again.Replayed {
		t.Fatalf("retry: %+v, %v", again, err)
	}
	got, err := text.Patch("hello", slices.Concat(do.Edits, again.Others)...)
	if want := r.Text("s", "doc"); err != nil || got != want || want != "MZhello" {
		t.Errorf("the answer to the retry brings its client to %q, %v, want %q", got, err, want)
	}
}
