package store

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

// A scan gives at each key what was last written up to a commit, however often it was written.
func TestMemtableScan(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		m := newMemtable(1 << 20)
		now := map[string]string{}
		var after []map[string]string // each commit
		name := rapid.SampledFrom([]string{"a", "a\x00", "ab", "b", "ba", "c"})
		for range rapid.IntRange(1, 12).Draw(rt, "commits") {
			b := kv.NewBatch(nil, 1<<20)
			for range rapid.IntRange(1, 4).Draw(rt, "writes") {
				key, value := name.Draw(rt, "key"), rapid.StringN(0, 3, 3).Draw(rt, "value")
				if err := b.Put([]byte(key), []byte(value)); err != nil {
					rt.Fatal(err)
				}
				now[key] = value
			}
			after = append(after, maps.Clone(now))
			m.put(uint64(len(after)), b)
		}
		number := rapid.IntRange(1, len(after)).Draw(rt, "as of")
		prefix := rapid.SampledFrom([]string{"", "a", "b"}).Draw(rt, "prefix")
		for _, reverse := range []bool{false, true} {
			var want, got []string
			held := after[number-1]
			for _, k := range slices.Sorted(maps.Keys(held)) {
				if strings.HasPrefix(k, prefix) {
					want = append(want, k+"="+held[k])
				}
			}
			if reverse {
				slices.Reverse(want)
			}
			next := m.scan([]byte(prefix), nil, reverse, uint64(number))
			for w, ok := next(); ok; w, ok = next() {
				got = append(got, w.Key+"="+string(w.Value))
			}
			if !slices.Equal(got, want) {
				rt.Fatalf("scan of %q, reverse %v, gives %q, want %q", prefix, reverse, got, want)
			}
		}
	})
}
