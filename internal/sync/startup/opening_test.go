package startup

import (
	"strings"
	"testing"
)

func TestDoubt(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		at         Opening
		name, says string
	}{
		{Opening{}, "", ""},
		{Opening{Lost: true, Unconfirmed: true, Moved: true}, "high_water_unusable", "not known"},
		{Opening{Lost: true, Committed: 41, Found: 40, Moved: true}, "store_lost_commits", "40 commits at start, 41 had"},
		{Opening{Moved: true}, "store_moved", "copy"},
	} {
		p, why := c.at.Doubt()
		if p.Name != c.name || !strings.Contains(p.Detail, c.says) || (why == "") != (c.name == "") {
			t.Errorf("Doubt of %+v = %+v, %q, want %s", c.at, p, why, c.name)
		}
	}
}
