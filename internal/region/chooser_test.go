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
			s := Situation{Map: m, Now: time.Duration(second) * time.Second, Spaces: []string{c.space}, Working: !down(chooser.At)}
			if asked := chooser.Probes(s); len(asked) > 0 && chooser.Choose(s, slices.DeleteFunc(asked, down), c.restored) {
				got += fmt.Sprintf("%s@%d ", chooser.At, second)
			}
		}
		if got != c.want {
			t.Errorf("%s: went to %q, want %q", c.name, got, c.want)
		}
	}
}
