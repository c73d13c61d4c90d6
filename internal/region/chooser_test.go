package region

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestChooser(t *testing.T) {
	t.Parallel()
	m := mapOf(t, pinned("patients", "eu"), in("*", "eu", "us"), in("moved", "ap"))
	for _, c := range []struct {
		name, space string
		down        func(second int) bool // the region eu
		restored    []string
		want        string
	}{
		{"a short outage", "shop", func(s int) bool { return s < 25 }, nil, ""},
		{"failover and return", "shop", func(s int) bool { return s <= 100 }, nil, "us@30 eu@160 "},
		{"return to a restored region", "shop", func(s int) bool { return s <= 100 }, []string{"eu"}, "us@30 eu@105 "},
		{"no return to a region that flaps", "shop", func(s int) bool { return s < 40 || s%50 < 10 }, nil, "us@30 "},
		{"no other region takes the space", "patients", func(int) bool { return true }, nil, ""},
		{"an edge follows its space", "moved", func(int) bool { return false }, nil, "ap@0 "},
	} {
		chooser, got := Chooser{Issuer: "eu", At: "eu"}, ""
		for second := range 300 {
			down := func(region string) bool { return region == "eu" && c.down(second) }
			s := Situation{Map: m, Now: time.Duration(second) * time.Second, Spaces: []string{c.space}, Working: !down(chooser.At),
				Writes: func(space string) bool { return space == c.space }}
			if asked := chooser.Probes(s); len(asked) > 0 && chooser.Choose(s, slices.DeleteFunc(asked, down), c.restored) {
				got += fmt.Sprintf("%s@%d ", chooser.At, second)
			}
		}
		if got != c.want {
			t.Errorf("%s: went to %q, want %q", c.name, got, c.want)
		}
	}
}

func TestFailoverNeedsASpaceThatTheEdgeWrites(t *testing.T) {
	t.Parallel()
	m := mapOf(t, in("*", "eu"), in("fleet", "eu", "us", "ap"), in("shop", "eu", "ap"))
	for _, c := range []struct {
		name           string
		spaces, writes []string
		roams          bool
		want           string
	}{
		{"the nearest region has only what it reads", []string{"fleet", "shop"}, []string{"shop"}, false, "ap"},
		{"no region has what it writes", []string{"fleet", "kiosk"}, []string{"kiosk"}, false, "eu"},
		{"one of two written spaces", []string{"kiosk", "shop"}, []string{"kiosk", "shop"}, false, "ap"},
		{"it writes nothing", []string{"fleet", "kiosk"}, nil, false, "us"},
		{"it reads all and writes one", []string{"shop"}, []string{"shop"}, true, "ap"},
		{"it reads all and writes nothing", nil, nil, true, "us"},
		{"it writes all", nil, []string{"*"}, true, "us"},
	} {
		writes := func(space string) bool { return slices.Contains(c.writes, space) || slices.Contains(c.writes, "*") }
		chooser := Chooser{Issuer: "eu", At: "eu"}
		chooser.Choose(Situation{Map: m, Now: FailAfter, Spaces: c.spaces, Roams: c.roams, Writes: writes}, []string{"us", "ap"}, nil)
		if chooser.At != c.want {
			t.Errorf("%s: the edge uses %s, want %s", c.name, chooser.At, c.want)
		}
	}
}
