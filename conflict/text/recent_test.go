package text

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/vclock"
)

func TestWithoutAgreesWithHeads(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 2))
	docs := []*Doc{New(), New(), New()}
	for range 1000 {
		i := rng.IntN(len(docs))
		d := docs[i]
		runs, err := docs[rng.IntN(len(docs))].Since(d.Vector())
		_, unapplied := d.Apply(runs)
		_, refused := d.Insert(vclock.Origin(fmt.Sprint("a", i)), 0, "abc")
		if err := errors.Join(err, unapplied, refused); err != nil {
			t.Fatal(err)
		}
		var kept, lacking []vclock.Dot
		for agent, all := range d.Vector().All() {
			n := all - min(all, vclock.Seq(rng.IntN(2)*rng.IntN(12)))
			if kept = append(kept, vclock.Dot{Origin: agent, Seq: n}); n < all {
				lacking = append(lacking, vclock.Dot{Origin: agent, Seq: n + 1})
			}
		}
		want, open := d.Heads(vclock.Of(kept...))
		if got, err := d.Without(lacking); !slices.Equal(got, want) || errors.Is(err, ErrUnknownVersion) != (open != nil) {
			t.Fatalf("Without(%v) = %v, %v, want %v, %v", lacking, got, err, want, open)
		}
	}
}

// A document with more heads than a run can have as parents is saved and read, and refuses a local edit.
func TestMoreHeadsThanParents(t *testing.T) {
	t.Parallel()
	d := New()
	if _, err := d.Insert("first", 0, "ab"); err != nil {
		t.Fatal(err)
	}
	runs := make([]Run, MaxParents+1)
	for i := range runs {
		runs[i] = Run{ID: vclock.Dot{Origin: vclock.Origin(fmt.Sprint("a", i)), Seq: 1}, Parents: d.Version(), Del: 1}
	}
	if _, err := d.Apply(runs); err != nil {
		t.Fatal(err)
	}
	opened, err := Open(d.AppendSnapshot(nil), func() ([]byte, error) { return d.AppendHistory(nil) })
	if err != nil {
		t.Fatal(err)
	}
	if _, err := opened.Insert("last", 0, "c"); !errors.Is(err, ErrTooLarge) || opened.String() != "b" {
		t.Errorf("Insert = %v, and the text is %q", err, opened)
	}
}
