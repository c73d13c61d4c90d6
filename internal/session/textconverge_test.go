package session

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
	"github.com/causeway-sync/causeway/vclock"
)

// writer is a client with a text of its own, who edits it on a version that may
// be old.
type writer struct {
	at     *replica
	base   vclock.Vector
	text   string
	undoes bool // now and then
}

// edit makes random edits and takes in what the answer says.
func (w *writer) edit(rng *rand.Rand, word func() string, key string) (Command, error) {
	before := w.text
	if w.undoes && rng.IntN(4) == 0 {
		base := w.base
		cmd := Command{Session: "s", Key: key, Do: EditText{Name: "doc", Base: &base, Undo: true}}
		if key != "" {
			cmd.Request = Digest{byte(len(key)), 2}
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
	cmd := Command{Session: "s", Key: key, Do: EditText{Name: "doc", Base: &base, Edits: edits}}
	if key != "" {
		cmd.Request = Digest{byte(len(key)), 1}
	}
	w.at.wall += uint64(rng.IntN(20))
	return cmd, w.send(cmd, before)
}

func (w *writer) send(cmd Command, before string) error {
	done, err := w.at.try(cmd)
	if errors.Is(err, ErrNoUndo) {
		return nil
	}
	if err != nil {
		return err
	}
	do := cmd.Do.(EditText)
	mine, err := text.Patch(before, do.Edits...)
	if err != nil {
		return err
	}
	if w.text, err = text.Patch(mine, done.Others...); err != nil {
		return err
	}
	if done.Replayed {
		// The answer is of then; now may be later.
		o, err := openTextAt(w.at.tx, textKey{space, "s", do.Name}, done.Version)
		if err != nil {
			return err
		}
		if got, err := o.shown(); got != w.text || err != nil {
			return fmt.Errorf("a retry brings the client to %q, the text was %q, %v", w.text, got, err)
		}
	} else if got := w.at.text("s", do.Name); got != w.text {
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
	a, b, c, d := newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c"), newReplica(t, "d")
	a.do("s", OpenSession{})
	a.do("s", insert("doc", 0, "[]"))
	syncAll(a, b, c, d)
	const edits = 300
	for _, r := range []*replica{a, b} {
		r.do("s", insert("doc", 1, strings.Repeat(string(r.origin[:1]), MaxTextInsert)))
		for range edits {
			r.do("s", insert("doc", 1, "+"))
		}
	}
	for range edits + 1 { // as they come in from both at once
		d.pull(a, a.origin, 1)
		d.pull(b, b.origin, 1)
	}
	d.do("s", insert("doc", 1, "merged"))
	c.do("s", insert("doc", 1, "late"))
	d.pull(c, c.origin, -1)
	d.texts = &Texts{steps: 1000} // as after a restart
	calls := 0
	var got Text
	for err := ErrTextBehind; err != nil; calls++ {
		if got, err = ReadText(d.tx, d.texts, space, "s", "doc"); err != nil && !errors.Is(err, ErrTextBehind) || calls > 10_000 {
			t.Fatalf("call %d: %v", calls, err)
		}
	}
	if n := len(got.Text); n != 2*(MaxTextInsert+edits)+len("[latemerged]") || calls < 10 {
		t.Errorf("after %d calls the text has %d bytes", calls, n)
	}
	d.do("s", insert("doc", 0, "!"))
	syncAll(a, b, c, d)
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
		var rs []*replica
		var writers []*writer
		for i := range 3 {
			r := newReplica(t, fmt.Sprintf("n%d", i))
			switch i {
			case 1: // each call merges little
				r.texts.steps = 1 + rng.IntN(300)
			case 2:
				r.texts = nil
			}
			rs = append(rs, r)
		}
		rs[0].do("s", OpenSession{})
		rs[0].do("s", insert("doc", 0, "start"))
		syncAll(rs...)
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
			typed, _ := text.Patch(before.text, cmd.Do.(EditText).Edits...)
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
		syncAll(rs...)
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
		had := r.text("s", "doc")
		if err := Rebuild(r.tx, space, "s"); err != nil {
			rt.Fatal(err)
		}
		if got := r.text("s", "doc"); got != had {
			rt.Fatalf("rebuilt text = %q, was %q", got, had)
		}
		expect(t, rs, "s")
	})
}

// disturb does something at random, and returns the deleted characters that may be back because of it.
func disturb(rt *rapid.T, rng *rand.Rand, rs []*replica) (kept []rune) {
	r := rs[rng.IntN(3)]
	switch rng.IntN(8) {
	case 0, 1, 2:
		r.pull(rs[rng.IntN(3)], rs[rng.IntN(3)].origin, 1+rng.IntN(4))
	case 3:
		save(rt, r, "doc")
	case 4:
		if err := Rebuild(r.tx, space, "s"); err != nil {
			rt.Fatal(err)
		}
	case 5:
		r.hostile(Vec(r.tb, r), text.Edit{Pos: 1000 + rng.IntN(9), Del: 1, Ins: "nowhere"})
	case 7: // an author that has not seen what came before what it has seen, or says so
		seen := Vec(r.tb, rs[rng.IntN(3)])
		if !Vec(r.tb, r).Includes(seen) {
			return nil
		}
		if rng.IntN(2) == 0 {
			seen = seen.Without(rs[rng.IntN(3)].origin)
		}
		if own := Vec(r.tb, r).At(r.origin); own > 0 {
			seen = seen.With(vclock.Dot{Origin: r.origin, Seq: own})
		}
		return r.hostile(seen, text.Edit{Pos: rng.IntN(30), Del: rng.IntN(3), Ins: "x"}, text.Edit{Pos: rng.IntN(9), Ins: "y"})
	case 6:
		r.do("s", Append{Messages: []Draft{say("between")}})
	}
	return nil
}

// hostile writes an op that no author of ours makes. Like an edit at a node of release 0.2.0, the op does not delete
// the hidden characters of the text that it follows. If the op fits, these characters are back, and hostile returns them.
func (r *replica) hostile(deps vclock.Vector, edits ...text.Edit) (kept []rune) {
	r.tb.Helper()
	o, err := openTextAt(r.tx, textKey{space, "s", "doc"}, deps)
	if err != nil {
		r.tb.Fatal(err)
	}
	shown, err := o.shown()
	if err != nil {
		r.tb.Fatal(err)
	}
	hidden := slices.DeleteFunc([]rune(o.doc.String()), func(c rune) bool { return strings.ContainsRune(shown, c) })
	env := r.env()
	m, err := metaAt(r.tx, space, "s")
	if err != nil {
		r.tb.Fatal(err)
	}
	stamp, err := env.Stamp(m.latest)
	if err != nil {
		r.tb.Fatal(err)
	}
	op := Op{Dot: env.Next(), Space: space, Session: "s", Deps: deps, Stamp: stamp, Body: TextEdit{Name: "doc", Edits: edits}}
	if err := env.Emit(op); err != nil {
		r.tb.Fatal(err)
	}
	if err := o.take(r.tx, &op); err != nil {
		r.tb.Fatal(err)
	}
	if _, fits := o.made(op.Dot); !fits {
		return nil
	}
	return hidden
}
