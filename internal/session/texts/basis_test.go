package texts_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/texts"
)

// replaceBody changes what a replica sends to others under the number of an op.
func replaceBody(r *enginetest.Replica, op session.Op, body session.Body) {
	r.TB.Helper()
	op.Body = body
	b, err := op.Append(nil)
	if err != nil {
		r.TB.Fatal(err)
	}
	r.Feeds[op.Dot.Origin][op.Dot.Seq-1] = b
}

// conflictsOf returns what the conflicts of the text insert.
func conflictsOf(r *enginetest.Replica) string {
	r.TB.Helper()
	got, err := texts.ReadText(r.Tx, r.Texts, enginetest.Space, "s", "doc")
	if err != nil {
		r.TB.Fatal(err)
	}
	var words []string
	for _, c := range got.Conflicts {
		for _, e := range c.Edits {
			words = append(words, e.Ins)
		}
	}
	return strings.Join(words, ",")
}

func expectText(r *enginetest.Replica, want, conflicts string) {
	r.TB.Helper()
	if got, listed := r.Text("s", "doc"), conflictsOf(r); got != want || listed != conflicts {
		r.TB.Errorf("%s shows %q with the conflicts %q, want %q with %q", r.Origin, got, listed, want, conflicts)
	}
}

// afterAnEdit returns a replica with the text "old one two", the op that has inserted "old ", and an empty replica.
func afterAnEdit(t *testing.T) (a *enginetest.Replica, cause session.Op, late *enginetest.Replica) {
	t.Helper()
	a = enginetest.NewReplica(t, "a")
	a.Do("s", session.OpenSession{})
	a.Do("s", enginetest.Insert("doc", 0, "one two"))
	return a, a.Do("s", enginetest.Insert("doc", 0, "old ")).Ops[0], enginetest.NewReplica(t, "late")
}

func TestEditAfterALostEditIsAConflict(t *testing.T) {
	t.Parallel()
	a, cause, late := afterAnEdit(t)
	base := Vec(t, a)
	do := session.EditText{Name: "doc", Base: &base, Edits: []text.Edit{{Pos: 4, Del: 3, Ins: "1"}}}
	if _, err := a.Keyed("s", "k", do); err != nil {
		t.Fatal(err)
	}
	a.Do("s", enginetest.Insert("doc", 0, "2"))
	replaceBody(a, cause, session.Erased{})
	late.PullAll(a)
	expectText(late, "one two", "1,2")
	if _, err := late.Keyed("s", "k", do); !errors.Is(err, session.ErrBaseUnknown) {
		t.Errorf("the retry of a conflict gives %v, want ErrBaseUnknown", err)
	}
	save(t, late, "doc")
	late.Texts = &texts.Cache{}
	expectText(late, "one two", "1,2")

	late.Do("s", enginetest.Insert("doc", 7, "!"))
	other := enginetest.NewReplica(t, "other")
	other.PullAll(late)
	expectText(other, "one two!", "1,2")
	enginetest.Expect(t, []*enginetest.Replica{late, other}, "s")

	late.Do("s", session.ClearSession{})
	late.Do("s", enginetest.Insert("doc", 0, "new"))
	expectText(late, "new", "")
}

// After a memory snapshot, one number can name two edits of the same length.
func TestEditAfterAReplacedEditIsAConflict(t *testing.T) {
	t.Parallel()
	a, cause, late := afterAnEdit(t)
	a.Wall += 1000
	a.Do("s", enginetest.Insert("doc", 4, "1"))
	cause.Stamp.Wall++
	x := cause.Body.(session.TextEdit)
	x.Edits = []text.Edit{{Pos: 7, Ins: " six"}}
	replaceBody(a, cause, x)
	late.PullAll(a)
	expectText(late, "one two six", "1")
}

func TestClearingAfterALostEditEmptiesTheText(t *testing.T) {
	t.Parallel()
	a, cause, late := afterAnEdit(t)
	a.Do("s", session.ClearSession{})
	replaceBody(a, cause, session.Erased{})
	late.PullAll(a)
	late.Do("s", enginetest.Insert("doc", 0, "new"))
	expectText(late, "new", "")
}

// The ops of release 0.7.0 state no basis.
func TestEditWithoutBasisIsApplied(t *testing.T) {
	t.Parallel()
	a, cause, late := afterAnEdit(t)
	op := a.Do("s", enginetest.Insert("doc", 4, "1")).Ops[0]
	replaceBody(a, op, session.TextEdit{Name: "doc", Edits: op.Body.(session.TextEdit).Edits})
	replaceBody(a, cause, session.Erased{})
	late.PullAll(a)
	expectText(late, "one 1two", "")
}

// A document that release 0.7.0 has saved lacks the tallies, and is not used.
func TestTextSavedWithoutTalliesIsMergedAgain(t *testing.T) {
	t.Parallel()
	a, _, late := afterAnEdit(t)
	save(t, a, "doc")
	k := texts.TextKey{enginetest.Space, "s", "doc"}
	a.Tx.Values[string(k.Head())][0], a.Tx.Values[string(k.Saved())][0] = 0, 1
	a.Texts = &texts.Cache{}
	a.Do("s", enginetest.Insert("doc", 0, "an "))
	late.PullAll(a)
	expectText(late, "an old one two", "")
}
