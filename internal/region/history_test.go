package region

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// signer is a core node with the root key.
type signer struct {
	History
	name string
	has  map[string]bool
}

func (s *signer) learn(list ...namedMap) {
	for _, m := range list {
		if !s.has[m.name] {
			s.has[m.name] = true
			s.Add(m.name, m.Map)
		}
	}
}

// sign stores a map as a node does, and so checks that its JSON says all.
func (s *signer) sign(t rapid.TB, next *Map) namedMap {
	m := namedMap{new(Map), fmt.Sprint(s.name, next.Number)}
	if err := json.Unmarshal([]byte(textOf(t, next.SignedBy(s.name))), m.Map); err != nil {
		t.Fatalf("%v", err)
	}
	s.learn(m)
	return m
}

func (s *signer) place(t rapid.TB, p Placing) namedMap {
	_, next, err := s.Map().Place(p, time.Time{})
	if err != nil {
		t.Fatalf("%v", err)
	}
	return s.sign(t, next)
}

func (s *signer) remove(t rapid.TB, region string) namedMap {
	next, err := s.Map().Remove(region, s.name, time.Time{})
	if err != nil {
		t.Fatalf("%v", err)
	}
	return s.sign(t, next)
}

func signers(from *Map) (list []*signer) {
	for _, name := range from.Regions {
		s := &signer{name: name, has: map[string]bool{}}
		s.learn(namedMap{from, "first"})
		list = append(list, s)
	}
	return list
}

func textOf(t rapid.TB, m *Map) string {
	text, err := json.Marshal(m)
	if err != nil {
		t.Fatalf("%v", err)
	}
	return string(text)
}

// act is a map that was signed, with what its signer wanted and knew.
type act struct {
	namedMap
	knew    map[string]bool
	placing Placing
	decided []string // the spaces that follow the rule of the placing
	removed string
}

var drawnSpaces = []string{"shop", "patients-1", "patients-7"}

// drawActs has three signers change the placement, and learn of some of each other's maps in between.
func drawActs(t *rapid.T, all []*signer) (acts []act) {
	for range rapid.IntRange(1, 12).Draw(t, "acts") {
		s := rapid.SampledFrom(all).Draw(t, "signer")
		a := act{knew: map[string]bool{}}
		for _, other := range acts {
			if rapid.IntRange(0, 3).Draw(t, "hears") == 0 {
				s.learn(other.namedMap)
			}
			if s.has[other.name] {
				a.knew[other.name] = true
				maps.Copy(a.knew, other.knew)
			}
		}
		now := s.Map()
		regions := rapid.SliceOfNDistinct(rapid.SampledFrom(now.Regions), 1, -1, rapid.ID).Draw(t, "regions")
		var next *Map
		var err error
		if rapid.IntRange(0, 5).Draw(t, "kind") == 0 && regions[0] != "ap" { // ap stays, so no two regions remove each other
			a.removed = regions[0]
			next, err = now.Remove(a.removed, "ap", time.Time{})
		} else {
			a.placing = Placing{Pattern: rapid.SampledFrom([]string{"*", "shop", "patients-*", "patients-7"}).Draw(t, "pattern"),
				Regions: regions, Pin: rapid.Bool().Draw(t, "pin"), Unpin: rapid.Bool().Draw(t, "unpin")}
			_, next, err = now.Place(a.placing, time.Time{})
		}
		if err != nil || next == now {
			continue
		}
		a.namedMap = s.sign(t, next)
		a.decided = slices.DeleteFunc(slices.Clone(drawnSpaces), func(space string) bool { return next.Rule(space).Pattern != a.placing.Pattern })
		acts = append(acts, a)
	}
	return acts
}

// TestConcurrentPlacements: in whatever order maps arrive, the result is the same, a removal is final, and a pin ends only by an
// unpin that knew of it.
func TestConcurrentPlacements(t *testing.T) {
	t.Parallel()
	start := mapOf(t, in("*", "eu", "us"))
	rapid.Check(t, func(t *rapid.T) {
		all := signers(start)
		acts := drawActs(t, all)
		for _, s := range all {
			for _, a := range rapid.Permutation(acts).Draw(t, "order") {
				before := s.Map()
				if s.learn(a.namedMap); s.Map() != before && s.Map().Number <= before.Number {
					t.Fatalf("the placement changed, and its number went from %d to %d", before.Number, s.Map().Number)
				}
			}
			if got, want := textOf(t, s.Map()), textOf(t, all[0].Map()); got != want {
				t.Fatalf("two nodes differ:\n%s\n%s", got, want)
			}
		}
		m := all[0].Map()
		if err := m.Check(); err != nil || (m.Conflict != "") != (len(all[0].Latest()) > 1) {
			t.Fatalf("%v, conflict %q of %v", err, m.Conflict, all[0].Latest())
		}
		for _, a := range acts {
			if a.removed != "" && (m.Has(a.removed) || !m.Has(m.Owner(a.removed))) {
				t.Fatalf("%s is back, or has no heir: %s", a.removed, textOf(t, m))
			}
			for _, space := range a.decided {
				checkPin(t, m, acts, &a, space)
			}
		}
	})
}

// checkPin fails if a pin is neither in force, nor lifted by an unpin that knew of it.
func checkPin(t *rapid.T, m *Map, acts []act, pin *act, space string) {
	if !pin.placing.Pin || slices.ContainsFunc(acts, func(a act) bool {
		return a.placing.Unpin && a.knew[pin.name] && slices.Contains(a.decided, space)
	}) {
		return
	}
	r := m.Rule(space)
	if !r.Pinned {
		t.Fatalf("the pin %+v of %s is lost: %s", pin.placing, space, textOf(t, m))
	}
	if !slices.ContainsFunc(acts, func(a act) bool { return a.placing.Pin && a.name != pin.name && slices.Contains(a.decided, space) }) &&
		len(without(r.Holders(), pin.placing.Regions...)) > 0 {
		t.Fatalf("%s has left the regions of its only pin %+v: %s", space, pin.placing, textOf(t, m))
	}
}

func TestTwoPinsOfOneSpace(t *testing.T) {
	t.Parallel()
	all := signers(mapOf(t))
	eu, us := all[0], all[1]
	signed := []namedMap{eu.place(t, pinned("both", "eu", "ap")), eu.place(t, pinned("apart", "eu")),
		us.place(t, pinned("both", "us", "ap")), us.place(t, pinned("apart", "us"))}
	eu.learn(signed...)
	m := eu.Map()
	if got := m.Rule("both").Holders(); !slices.Equal(got, []string{"ap"}) || !strings.Contains(m.Conflict, "apart, both") {
		t.Errorf("both is in %v, and the conflict is %q", got, m.Conflict)
	}
	if !m.Serves("us", "apart") || m.Serves("eu", "apart") || m.Accepts("us", "eu", "apart") || !m.Guards("eu", "ap") {
		t.Errorf("want the copy of eu to stay where it is: %+v", m.Rule("apart"))
	}
	if m = eu.place(t, pinned("apart", "us")).Map; m.Accepts("us", "eu", "apart") || eu.Map().Conflict != "" {
		t.Errorf("after the conflict was settled without an unpin: %s", textOf(t, eu.Map()))
	}
	if m = eu.place(t, Placing{Pattern: "apart", Regions: []string{"us"}, Pin: true, Unpin: true}).Map; !m.Accepts("us", "eu", "apart") {
		t.Errorf("after the unpin eu hands nothing over: %+v", m.Rule("apart"))
	}
}

func TestRegionsRemoveEachOther(t *testing.T) {
	t.Parallel()
	all := signers(mapOf(t))
	signed := []namedMap{all[0].remove(t, "us"), all[1].remove(t, "eu")}
	all[2].learn(signed...)
	if m := all[2].Map(); !slices.Equal(m.Regions, []string{"us", "ap"}) || !m.Serves("us", "shop") || m.Conflict == "" {
		t.Errorf("got %s", textOf(t, m))
	}
	if eu, us := all[2].Removal("eu"), all[2].Removal("us"); eu != signed[1].name || us != "" {
		t.Errorf("the removal of eu is %q, and that of us %q", eu, us)
	}
}

// TestMapsOfRelease030: these do not say what they knew. An unpin by a later one holds, and so does a removal by an earlier one.
func TestMapsOfRelease030(t *testing.T) {
	t.Parallel()
	unpin := Placing{Pattern: "hr", Regions: []string{"eu"}, Unpin: true}
	pin, lifted := mapOf(t, pinned("hr", "eu")), mapOf(t, pinned("hr", "eu"), unpin, in("a", "eu"), in("b", "eu"), in("c", "eu"), in("d", "eu"))
	var h History
	h.Add("lifted", lifted)
	if h.Add("pin", pin); h.Map().Rule("hr").Pinned || h.Map().Conflict != "" || h.Map().Number != lifted.Number {
		t.Errorf("got %s", textOf(t, h.Map()))
	}
	us := signers(pin)[1]
	us.remove(t, "eu")
	us.place(t, pinned("patients", "us"))
	if us.learn(namedMap{lifted, "lifted"}); us.Map().Has("eu") || !us.Map().Rule("patients").Pinned || !us.Map().Serves("us", "a") {
		t.Errorf("got %s", textOf(t, us.Map()))
	}
}
