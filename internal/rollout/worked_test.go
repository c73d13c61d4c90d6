package rollout

import (
	"fmt"
	"testing"
)

func TestWhatHoldsWithoutATrial(t *testing.T) {
	t.Parallel()
	plan := Plan{Steps: []Step{{10, "1m"}, {100, "1m"}}}
	complete := func(id string) Version { return Version{ID: id, Plan: plan, Begun: 3} }
	onTrial := func(id string) Version { return Version{ID: id, Plan: plan, Begun: 1} }
	back := func(id string) Version { return Version{ID: id, Plan: plan, Begun: 3, Back: "no"} }
	worked := Worked{{ID: "a"}, {ID: "c"}} // b was refused here
	for _, c := range []struct {
		name, given string
		list        []Version
		want        string
	}{
		{"a newer one is untried", "d", []Version{complete("c"), onTrial("d")}, "c"},
		{"the list has only a refused one", "d", []Version{complete("d")}, "c"},
		{"back to one that has worked", "a", []Version{complete("a"), back("c")}, "a"},
		{"back to one that has not", "b", []Version{complete("b"), back("c")}, "a"},
		{"another came during the trial", "d", []Version{onTrial("c"), onTrial("d")}, "a"},
		{"all were taken back", "d", []Version{back("a"), back("c"), onTrial("d")}, ""},
		{"none is to be used", "", nil, ""},
	} {
		if got := worked.Toward(c.given, c.list).InForce().ID; got != c.want {
			t.Errorf("%s: %q is in force, want %q", c.name, got, c.want)
		}
	}
}

func TestWorkedIsBoundedAndNotShared(t *testing.T) {
	t.Parallel()
	var w Worked
	for i := range 20 {
		w = w.With(Tried{ID: fmt.Sprint(i)})
	}
	other := w.Toward("15", nil).With(Tried{ID: "x"})
	if len(w) != maxWorked || w[4].ID != "16" || w.InForce().ID != "19" || other.InForce().ID != "x" {
		t.Errorf("got %v and %v, want 12 to 19, and 12 to 15 with x", w, other)
	}
}
