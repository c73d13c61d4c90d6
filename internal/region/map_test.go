package region

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// mapOf returns the map of the regions eu, us and ap after some placings.
func mapOf(t *testing.T, placings ...Placing) *Map {
	t.Helper()
	m := Single("eu")
	m.Regions = []string{"eu", "us", "ap"}
	for _, p := range placings {
		var err error
		if _, m, err = m.Place(p, time.Time{}); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func in(pattern string, regions ...string) Placing {
	return Placing{Pattern: pattern, Regions: regions}
}

func pinned(pattern string, regions ...string) Placing {
	return Placing{Pattern: pattern, Regions: regions, Pin: true}
}

func TestLongestMatch(t *testing.T) {
	t.Parallel()
	m := mapOf(t, in("store-2*", "ap"), in("store-*", "us"), in("store-2", "eu"))
	for space, want := range map[string]string{"store": "*", "store-1": "store-*", "store-2": "store-2", "store-21": "store-2*"} {
		if got := m.Rule(space).Pattern; got != want {
			t.Errorf("%s follows %s, want %s", space, got, want)
		}
	}
}

func TestMove(t *testing.T) {
	t.Parallel()
	move := in("shop", "us")
	filling, final, err := mapOf(t).Place(move, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	if !filling.Serves("eu", "shop") || filling.Serves("us", "shop") || !filling.Accepts("us", "eu", "shop") {
		t.Errorf("while us is filled: %+v", filling.Rule("shop"))
	}
	if !final.IsHome("us", "shop") || !final.Accepts("us", "eu", "shop") || final.Accepts("eu", "us", "shop") || final.Accepts("us", "ap", "shop") {
		t.Errorf("after the move: %+v", final.Rule("shop"))
	}
	if again, _, err := filling.Place(move, time.Time{}); again != filling || err != nil {
		t.Errorf("an interrupted move begins again: %+v, %v", again, err)
	}
	if _, again, err := final.Place(move, time.Time{}); again != final || err != nil {
		t.Errorf("a finished move changes the map: %+v, %v", again, err)
	}
	if _, back, err := filling.Place(in("shop", "eu"), time.Time{}); err != nil || back.Holds("us", "shop") {
		t.Errorf("a move that was given up: %+v, %v", back, err)
	}
}

func TestPins(t *testing.T) {
	t.Parallel()
	m := mapOf(t, pinned("patients-*", "eu"), in("*", "eu", "us"))
	if m.Holds("us", "patients-1") || m.Admits("eu", "us", "patients-1") || !m.Admits("eu", "eu", "patients-1") || !m.Admits("eu", "us", "shop") {
		t.Errorf("wrong rights under %+v", m.Rules)
	}
	for _, p := range []Placing{in("patients-*", "eu"), pinned("patients-*", "eu", "us"), in("patients-1", "us"), pinned("patients-1*", "us")} {
		if _, _, err := m.Place(p, time.Time{}); err == nil || !strings.Contains(err.Error(), "--unpin") {
			t.Errorf("%+v: got %v, want a hint at --unpin", p, err)
		}
	}
	err := m.CheckEdge("till", "us", []string{"shop", "patients-1"})
	if err == nil || !strings.Contains(err.Error(), "till") || !strings.Contains(err.Error(), "patients-1 pinned to eu") {
		t.Errorf("got %v, want the edge and its space", err)
	}
}

func TestRemove(t *testing.T) {
	t.Parallel()
	m, err := mapOf(t, pinned("patients", "eu"), in("shop", "eu", "ap")).Remove("eu", "us", time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	for space, want := range map[string]string{"patients": "eu", "shop": "ap", "other": "us"} {
		if got := m.Rule(space).Holders(); !slices.Equal(got, []string{want}) {
			t.Errorf("%s is in %v, want %s", space, got, want)
		}
	}
	if _, err := m.Add("eu"); err == nil {
		t.Error("the name of a removed region is used again")
	}
	if m, err = m.Remove("us", "ap", time.Time{}); err != nil || m.Owner("eu") != "ap" {
		t.Errorf("after the removal of the heir: %+v, %v", m, err)
	}
}

func TestBadPlacings(t *testing.T) {
	t.Parallel()
	var many []Placing
	for i := range MaxRules - 1 {
		many = append(many, in(fmt.Sprint("s", i), "eu"))
	}
	m := mapOf(t, many...)
	for want, p := range map[string]Placing{
		"with * at the end": in("a*b", "eu"), "at least one": in("s1"), "has eu, us, ap": in("s1", "mars"),
		"named twice": in("s1", "us", "us"), "at most 256": in("more", "us"),
	} {
		if _, _, err := m.Place(p, time.Time{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", p, err, want)
		}
	}
}

func TestOnlyTheOldestRegionSigns(t *testing.T) {
	t.Parallel()
	m, placed := mapOf(t), mapOf(t, in("*", "us"))
	if m.CheckSigner("eu", placed) != nil || m.CheckSigner("us", placed) == nil {
		t.Error("want a placing signed by eu alone")
	}
	for lost, want := range map[string]bool{"eu": true, "ap": false} {
		next, err := m.Remove(lost, "us", time.Time{})
		if err != nil || (m.CheckSigner("us", next) == nil) != want {
			t.Errorf("us removes %s: %v, want allowed: %t", lost, err, want)
		}
	}
}

func TestPinOutlivesItsRegion(t *testing.T) {
	t.Parallel()
	m, err := mapOf(t, pinned("patients", "eu", "ap")).Remove("eu", "us", time.Time{})
	if err != nil || !m.Guards("eu", "us") || m.Guards("eu", "eu") || m.Guards("eu", "ap") {
		t.Errorf("want the edges of eu closed to us alone: %+v, %v", m, err)
	}
	if m.MayRenew("us", "eu", []string{"patients"}) || m.MayRenew("ap", "eu", []string{"shop"}) || !m.MayRenew("us", "eu", []string{"shop"}) {
		t.Error("want new certificates only from the heir, and not for a pinned space")
	}
}

func TestOnlyRegionHoldsSpacesWithoutAMap(t *testing.T) {
	t.Parallel()
	if !(*Map)(nil).HoldsAny("main") {
		t.Error("the only region holds no space, so a report would not wait for it")
	}
}
