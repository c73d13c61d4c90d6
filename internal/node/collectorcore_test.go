package node

import "testing"

func TestCoreGrowth(t *testing.T) {
	t.Parallel()
	const mb = 1 << 20
	for _, c := range []struct {
		name            string
		allocated, live uint64
		want            int
	}{
		{"idle", mb, 100 * mb, 40},
		{"busy before the first collection", 50 * mb, 0, 300},
		{"busy with a small heap", 50 * mb, 60 * mb, 300},
		{"busy, bounded in bytes", 50 * mb, 128 * mb, 200},
		{"busy with a large heap", 50 * mb, 800 * mb, 90},
	} {
		if got := coreGrowth(c.allocated, c.live, 64*mb); got != c.want {
			t.Errorf("%s: got %d %%, want %d %%", c.name, got, c.want)
		}
	}
}
