package node

import "testing"

func TestFillingIsTold(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		feeds int
		more  bool
		want  string
	}{
		{7, false, "7 feeds are still to come from core-1"},
		{7, true, "7 feeds are still to come from core-1, which has yet to say what it holds of further spaces"},
		{0, true, "core-1 has yet to say what it holds of some spaces"},
	} {
		if got := filling("core-1", c.feeds, c.more); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
