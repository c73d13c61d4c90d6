package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"
)

// chain returns a fleet whose edges use the version "old", in the order of their places.
func chain(t *testing.T, edges int) *fleet {
	t.Helper()
	f := newFleet(t, edges)
	f.spread("old")
	slices.SortFunc(f.edges, func(a, b *site) int { return cmp.Compare(a.place, b.place) })
	return f
}

func setCut(edges []*site, cut bool) {
	for _, e := range edges {
		e.cut = cut
	}
}

func (f *fleet) newest() Version { return f.versions()[len(f.messages)-1] }

// hours lets time pass, in pieces that are longer than a step.
func (f *fleet) hours(count int) {
	f.t.Helper()
	for range 2 * count {
		f.pass(30 * time.Minute)
	}
}

// One shop that is awake at night tries the version, but neither widens the share nor speaks for the others.
func TestNightWithOneShopAwake(t *testing.T) {
	t.Parallel()
	f := chain(t, 20)
	setCut(f.edges, true)
	f.edges[16].cut = false
	f.start("new", plan(10, 50, 100))
	f.hours(8)
	if v := f.newest(); v.Begun != 1 || f.use()["new"] != 1 {
		t.Fatalf("at night: %+v, %v, want the first step, and one shop to try it", v, f.use())
	}
	setCut(f.edges, false)
	f.pass(time.Second)
	if got := f.use()["new"]; got != 3 {
		t.Errorf("%d shops use it in the morning, want two and the substitute", got)
	}
	f.hours(2)
	if v := f.newest(); !v.Complete() {
		t.Errorf("%+v, want it complete", v)
	}
}

// A refusal is weighed against the whole share, and too many take the version back although most shops sleep.
func TestVerdictCountsSleepingShops(t *testing.T) {
	t.Parallel()
	for refusing, back := range map[int]bool{1: false, 2: false, 3: true} {
		f := chain(t, 10)
		setCut(f.edges[refusing:], true)
		for _, e := range f.edges[:refusing] {
			e.likes = func(id string) bool { return id == "old" }
		}
		p := plan(100)
		p.Bad = 25
		f.start("new", p)
		f.hours(1)
		if v := f.newest(); (v.Back != "") != back || v.Complete() {
			t.Errorf("%d of 10 refuse: %+v, want taken back: %t", refusing, v, back)
		}
	}
}

// Shops that are away hold the last step up, until they have been away for long.
func TestLongAbsentShopsBlockNoStep(t *testing.T) {
	t.Parallel()
	f := chain(t, 20)
	setCut(f.edges[:8], true)
	f.start("new", plan(10, 50, 100))
	f.hours(4)
	if v := f.newest(); v.Begun != 3 {
		t.Fatalf("%+v, want substitutes to bring it to the last step, which waits", v)
	}
	for _, e := range f.edges[:8] {
		e.gone = true
	}
	f.hours(1)
	if v := f.newest(); !v.Complete() {
		t.Errorf("%+v, want it complete", v)
	}
}

// When most of a step's shops are retired, the next ones in order fill the share, so that the rest do not decide alone.
func TestRetiredShopsAreReplaced(t *testing.T) {
	t.Parallel()
	f := chain(t, 100)
	f.start("new", plan(10, 100))
	f.pass(time.Second)
	f.edges = f.edges[9:]
	f.pass(11 * time.Minute)
	f.pass(time.Second)
	if v := f.newest(); v.Begun != 1 || f.use()["new"] != 10 {
		t.Errorf("%+v, %v, want ten of 91 shops in the first step", v, f.use())
	}
}

// Substitutes get the whole time of the step, and there are no more of them than the step needs.
func TestSubstitutesGetTheirTime(t *testing.T) {
	t.Parallel()
	f := chain(t, 100)
	setCut(f.edges[:5], true)
	f.start("new", plan(10, 100))
	for _, d := range []time.Duration{time.Second, 11 * time.Minute, 9 * time.Minute} {
		f.pass(d)
	}
	if v := f.newest(); v.Begun != 1 || f.use()["new"] != 8 {
		t.Fatalf("%+v, %v, want five shops and three substitutes in the first step", v, f.use())
	}
	f.pass(2 * time.Minute)
	if v := f.newest(); v.Begun != 2 {
		t.Errorf("%+v, want the next step", v)
	}
}

// Whichever edges the core knows, the share of a large fleet stays near its percentage, and the list of places stays short.
func TestShareOfEdgesThatTheCoreDoesNotKnow(t *testing.T) {
	t.Parallel()
	var all []Edge
	for i := range 5000 {
		all = append(all, Edge{Node: fmt.Sprint("shop-", i), Here: true})
	}
	slices.SortFunc(all, func(a, b Edge) int { return cmp.Compare(Place(name, a.Node), Place(name, b.Node)) })
	for _, known := range [][]Edge{nil, all[4000:4001], all[4900:], all} {
		v := Version{ID: "v", Plan: plan(10, 100)}
		c := Next(name, []Version{v}, known, time.Unix(0, 0))
		v.Begun, v.Below, v.Also = c.Begun, c.Below, c.Also
		got, _ := v.Count(name, all)
		if got.Edges > 560 || got.Edges < percentOf(len(known), 10) || len(v.Also) > 60 {
			t.Errorf("with %d known edges, the share has %d of 5000, and %d are listed", len(known), got.Edges, len(v.Also))
		}
	}
}

func BenchmarkNext(b *testing.B) {
	var edges []Edge
	for i := range 5000 {
		edges = append(edges, Edge{Node: fmt.Sprint("shop-", i)})
	}
	list := []Version{{ID: "v", Plan: plan(10, 100), Begun: 1, Below: everybody / 10}}
	for b.Loop() {
		Next(name, list, edges, time.Unix(0, 0))
	}
}
