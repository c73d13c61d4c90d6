package disk

import (
	"testing"

	"golang.org/x/sys/unix"
)

// File systems such as virtiofs have fragments that are smaller than the best size of a write.
func TestAvailableCountsFragments(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		st   unix.Statfs_t
		want uint64
	}{
		{unix.Statfs_t{Bavail: 10, Bsize: 1 << 20, Frsize: 4096}, 40960},
		{unix.Statfs_t{Bavail: 10, Bsize: 4096}, 40960},
	} {
		if got := available(&c.st); got != c.want {
			t.Errorf("%+v: %d bytes are free, want %d", c.st, got, c.want)
		}
	}
}
