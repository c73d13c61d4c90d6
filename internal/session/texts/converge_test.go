package texts_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

// writer is a client with a text of its own, who edits it on a version that may
// be old.
type writer struct {
	at     *enginetest.Replica
	base   vclock.Vector
	text   string
	undoes bool // now and then
}

// edit makes random edits and takes in what the answer says.
func (w *writer) edit(rng *rand.Rand, word func() string, key string) (session.Command, error) {
	before := w.text
	if w.undoes && rng.IntN(4) == 0 {
		base := w.base
		cmd := session.Command{Session: "s", Key: key, Do: session.EditText{Name: "doc", Base: &base, Undo: true}}
		if key != "" {
			cmd.Request = session.Digest{byte(len(key)), 2}
		}
		return cmd, w.send(cmd, before)
	}
	var edits []text.Edit
	for range 1 + rng.IntN(3) {
		n := utf8.RuneCountInString(w.text)
		e := text.Edit{Pos: rng.IntN(n + 1)}
		if rng.IntN(3) == 0 {
			e.Del = rng.IntN(min(4, n-e.Pos) + 1)
		}
		if e.Del == 0 || rng.IntN(2) == 0 {
			e.Ins = word()
		}
		edits = append(edits, e)
		w.text, _ = text.Patch(w.text, e)
	}
	base := w.base
	cmd := session.Command{Session: "s", Key: key, Do: session.EditText{Name: "doc", Base: &base, Edits: edits}}
	if key != "" {
		cmd.Request = session.Digest{byte(len(key)), 1}
	}
	w.at.Wall += uint64(rng.IntN(20))
	return cmd, w.send(cmd, before)
}

func (w *writer) send(cmd session.Command, before string) error {
	done, err := w.at.Try(cmd)
	if errors.Is(err, session.ErrNoUndo) {
		return nil
	}
	if err != nil {
		return err
	}
	do := cmd.Do.(session.EditText)
	mine, err := text.Patch(before, do.Edits...)
	if err != nil {
		return err
	}
	if w.text, err = text.Patch(mine, done.Others...); err != nil {
		return err
	}
	if done.Replayed {
		// The answer is of then; now may be later.
		o, err := texts.OpenTextAt(w.at.Tx, texts.TextKey{enginetest.Space, "s", do.Name}, done.Version)
		if err != nil {
			return err
		}
		if got, err := o.Shown(); got != w.text || err != nil {
			return fmt.Errorf("a retry brings the client to %q, the text was %q, %v", w.text, got, err)
		}
	} else if got := w.at.Text("s", do.Name); got != w.text {
		return fmt.Errorf("the answer brings the client to %q, the text is %q", w.text, got)
	}
	w.base = done.Version
	return nil
}

// TestTextOfLongBranches has an author come late who saw nothing of what two
// others wrote for long without each other: all of that has to be merged again.
// A call merges a part of it; the text is read and edited nevertheless.
func TestTextOfLongBranches(t *testing.T) {
	t.Parallel()
	a, b, c, d := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b"), enginetest.NewReplica(t, "c"), enginetest.NewReplica(t, "d")
	a.Do("s", session.OpenSession{})
	a.Do("s", enginetest.Insert("doc", 0, "[]"))
	enginetest.SyncAll(a, b, c, d)
	const edits = 300
	for _, r := range []*enginetest.Replica{a, b} {
		r.Do("s", enginetest.Insert("doc", 1, strings.Repeat(string(r.Origin[:1]), session.MaxTextInsert)))
		for range edits {
			r.Do("s", enginetest.Insert("doc", 1, "+"))
		}
	}
	for range edits + 1 { // as they come in from both at once
		d.Pull(a, a.Origin, 1)
		d.Pull(b, b.Origin, 1)
	}
	d.Do("s", enginetest.Insert("doc", 1, "merged"))
	c.Do("s", enginetest.Insert("doc", 1, "late"))
	d.Pull(c, c.Origin, -1)
	d.Texts = &texts.Cache{} // as after a restart
	d.Texts.LimitSteps(1000)
	calls := 0
	var got session.Text
	for err := texts.ErrTextBehind; err != nil; calls++ {
		if got, err = texts.ReadText(d.Tx, d.Texts, enginetest.Space, "s", "doc"); err != nil && !errors.Is(err, texts.ErrTextBehind) || calls > 10_000 {
			t.Fatalf("call %d: %v", calls, err)
		}
	}
	if n := len(got.Text); n != 2*(session.MaxTextInsert+edits)+len("[latemerged]") || calls < 10 {
		t.Errorf("after %d calls the text has %d bytes", calls, n)
	}
	d.Do("s", enginetest.Insert("doc", 0, "!"))
	enginetest.SyncAll(a, b, c, d)
	if got := sameText(t, "doc", a, b, c, d); !strings.HasPrefix(got, "![") || !strings.Contains(got, "late") {
		t.Errorf("the text begins with %.20q", got)
	}
}

// TestTextsConverge drives three replicas through edits on old versions, partial
// exchanges, retries at other replicas, saves, rebuilds and ops that fit nowhere.
func TestTextsConverge(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(rt, "seed"), 0))
		var rs []*enginetest.Replica
		var writers []*writer
		for i := range 3 {
			r := enginetest.NewReplica(t, fmt.Sprintf("n%d", i))
			switch i {
			case 1: // each call merges little
				r.Texts.LimitSteps(1 + rng.IntN(300))
			case 2:
				r.Texts = nil
			}
			rs = append(rs, r)
		}
		rs[0].Do("s", session.OpenSession{})
		rs[0].Do("s", enginetest.Insert("doc", 0, "start"))
		enginetest.SyncAll(rs...)
		undoes := rng.IntN(3) == 0
		for i := range 5 {
			writers = append(writers, &writer{at: rs[i%3], base: Vec(t, rs[0]), text: "start", undoes: undoes})
		}
		words, deleted := 0, map[rune]bool{}
		word := func() string { words++; return string(rune(0x4e00+words)) + "é😀" + string(rune(0xac00+words)) }
		for step := range rapid.IntRange(1, 80).Draw(rt, "steps") {
			w := writers[rng.IntN(len(writers))]
			key := ""
			if rng.IntN(3) == 0 {
				key = fmt.Sprintf("key%d", step)
			}
			before := *w
			cmd, err := w.edit(rng, word, key)
			if err != nil {
				rt.Fatal(err)
			}
			typed, _ := text.Patch(before.text, cmd.Do.(session.EditText).Edits...)
			for _, c := range before.text {
				deleted[c] = deleted[c] || c > 0x4e00 && c < 0x1f000 && !strings.ContainsRune(typed, c)
			}
			if key != "" && rng.IntN(2) == 0 { // the answer was lost
				other := rs[rng.IntN(3)]
				if Vec(t, other).Includes(before.base) {
					retry := &writer{at: other, base: before.base, text: before.text}
					if err := retry.send(cmd, before.text); err != nil {
						rt.Fatal(err)
					}
					*w = writer{at: other, base: retry.base, text: retry.text, undoes: undoes} // the client stays there
				}
			}
			for _, c := range disturb(rt, rng, rs) {
				delete(deleted, c)
			}
		}
		enginetest.SyncAll(rs...)
		whole := sameText(t, "doc", rs...)
		for n := range words {
			for _, first := range []rune{0x4e01, 0xac01} {
				if c := strings.Count(whole, string(first+rune(n))); c > 1 && !undoes { // which may bring back what two deleted
					rt.Fatalf("word %d stands %d times in %q", n+1, c, whole)
				}
			}
		}
		if i := strings.IndexFunc(whole, func(c rune) bool { return deleted[c] }); i >= 0 && !undoes {
			rt.Fatalf("%q was deleted and is back in %q", whole[i:i+3], whole)
		}
		if strings.Contains(whole, "nowhere") {
			rt.Fatalf("an op that fits nowhere changed the text: %q", whole)
		}
		r := rs[rng.IntN(3)]
		had := r.Text("s", "doc")
		if err := merge.Rebuild(r.Tx, enginetest.Space, "s"); err != nil {
			rt.Fatal(err)
		}
		if got := r.Text("s", "doc"); got != had {
			rt.Fatalf("rebuilt text = %q, was %q", got, had)
		}
		enginetest.Expect(t, rs, "s")
	})
}

// disturb does something at random, and returns the deleted characters that may be back because of it.
func disturb(rt *rapid.T, rng *rand.Rand, rs []*enginetest.Replica) (kept []rune) {
	r := rs[rng.IntN(3)]
	switch rng.IntN(8) {
	case 0, 1, 2:
		r.Pull(rs[rng.IntN(3)], rs[rng.IntN(3)].Origin, 1+rng.IntN(4))
	case 3:
		save(rt, r, "doc")
	case 4:
		if err := merge.Rebuild(r.Tx, enginetest.Space, "s"); err != nil {
			rt.Fatal(err)
		}
	case 5:
		hostile(r, Vec(r.TB, r), text.Edit{Pos: 1000 + rng.IntN(9), Del: 1, Ins: "nowhere"})
	case 7: // an author that has not seen what came before what it has seen, or says so
		seen := Vec(r.TB, rs[rng.IntN(3)])
		if !Vec(r.TB, r).Includes(seen) {
			return nil
		}
		if rng.IntN(2) == 0 {
			seen = seen.Without(rs[rng.IntN(3)].Origin)
		}
		if own := Vec(r.TB, r).At(r.Origin); own > 0 {
			seen = seen.With(vclock.Dot{Origin: r.Origin, Seq: own})
		}
		return hostile(r, seen, text.Edit{Pos: rng.IntN(30), Del: rng.IntN(3), Ins: "x"}, text.Edit{Pos: rng.IntN(9), Ins: "y"})
	case 6:
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("between")}})
	}
	return nil
}

// hostile writes an op that no author of ours makes. Like an edit at a node of release 0.2.0, the op does not delete
// the hidden characters of the text that it follows. If the op fits, these characters are back, and hostile returns them.
func hostile(r *enginetest.Replica, deps vclock.Vector, edits ...text.Edit) (kept []rune) {
	r.TB.Helper()
	o, err := texts.OpenTextAt(r.Tx, texts.TextKey{enginetest.Space, "s", "doc"}, deps)
	if err != nil {
		r.TB.Fatal(err)
	}
	shown, err := o.Shown()
	if err != nil {
		r.TB.Fatal(err)
	}
	hidden := slices.DeleteFunc([]rune(o.Doc.String()), func(c rune) bool { return strings.ContainsRune(shown, c) })
	env := r.Env()
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		r.TB.Fatal(err)
	}
	stamp, err := env.Stamp(m.Latest)
	if err != nil {
		r.TB.Fatal(err)
	}
	op := session.Op{Dot: env.Next(), Space: enginetest.Space, Session: "s", Deps: deps, Stamp: stamp, Body: session.TextEdit{Name: "doc", Edits: edits}}
	if err := env.Emit(op); err != nil {
		r.TB.Fatal(err)
	}
	if err := o.Take(r.Tx, &op); err != nil {
		r.TB.Fatal(err)
	}
	if _, fits := o.Made(op.Dot); !fits {
		return nil
	}
	return hidden
}
