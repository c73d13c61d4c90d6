package store

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

// A scan gives at each key what was last written up to a commit, however often it was written, and whatever is written
// while it runs.
func TestMemtableScan(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		m := newMemtable(1<<20, 0)
		now := map[string]string{}
		var after []map[string]string // each commit
		name := rapid.StringOfN(rapid.SampledFrom([]rune("\x00abc")), 1, 4, -1)
		commit := func() {
			b := kv.NewBatch(nil, 1<<20)
			for range rapid.IntRange(1, 40).Draw(rt, "writes") {
				key, value := name.Draw(rt, "key"), rapid.SampledFrom([]string{"", "x", "y", gone}).Draw(rt, "value")
				err := b.Put([]byte(key), []byte(value))
				if now[key] = value; value == gone {
					err = b.Delete([]byte(key))
				}
				if err != nil {
					rt.Fatal(err)
				}
			}
			after = append(after, maps.Clone(now))
			m.put(uint64(len(after)), b.All(), b.Size())
		}
		for range rapid.IntRange(1, 12).Draw(rt, "commits") {
			commit()
		}
		number := rapid.IntRange(1, len(after)).Draw(rt, "as of")
		prefix := rapid.SampledFrom([]string{"", "a", "b"}).Draw(rt, "prefix")
		var from []byte
		if rapid.Bool().Draw(rt, "bounded") {
			from = []byte(name.Draw(rt, "from"))
		}
		for _, reverse := range []bool{false, true} {
			var got []string
			next := m.scan([]byte(prefix), from, reverse, uint64(number))
			for w, ok := next(); ok; w, ok = next() {
				if w.Deleted {
					w.Value = []byte(gone)
				}
				if got = append(got, w.Key+"="+string(w.Value)); len(got) == 2 {
					commit()
					m.order() // as another scan would
				}
			}
			if want := scanOf(after[number-1], prefix, from, reverse); !slices.Equal(got, want) {
				rt.Fatalf("scan of %q from %q, reverse %v, gives %q, want %q", prefix, from, reverse, got, want)
			}
		}
	})
}

// gone stands for the value of a deleted key.
const gone = "gone"

func scanOf(held map[string]string, prefix string, from []byte, reverse bool) (entries []string) {
	for _, k := range slices.Sorted(maps.Keys(held)) {
		reached := from == nil || k == string(from) || k < string(from) == reverse
		if strings.HasPrefix(k, prefix) && reached {
			entries = append(entries, k+"="+held[k])
		}
	}
	if reverse {
		slices.Reverse(entries)
	}
	return entries
}
