package kv_test

import (
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// counted is a base that counts the entries that its scans give.
type counted struct {
	*kv.Batch
	steps int
}

func (c *counted) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range c.Batch.Scan(prefix, from, reverse) {
			if c.steps++; !yield(e, err) {
				return
			}
		}
	}
}

func numbered(i int) []byte { return fmt.Appendf(nil, "%05d", i) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// first returns the first entries of a scan as key=value.
func first(t *testing.T, scan iter.Seq2[session.Entry, error], most int) (list []string) {
	t.Helper()
	for e, err := range scan {
		must(t, err)
		if list = append(list, string(e.Key)+"="+string(e.Value)); len(list) == most {
			break
		}
	}
	return list
}

// Scans give what a map gives, although they skip the ranges that earlier scans found deleted or written again.
func TestScansOverLongRunsOfWrites(t *testing.T) {
	t.Parallel()
	const keys = 400
	begin := need.Seed(t)
	for seed := begin; seed < begin+40; seed++ {
		random := rand.New(rand.NewPCG(seed, 1))
		base, model := kv.NewBatch(nothing{}, 64), map[string]string{}
		for i := range keys {
			if random.IntN(4) > 0 {
				must(t, base.Put(numbered(i), []byte("base")))
				model[string(numbered(i))] = "base"
			}
		}
		b := kv.NewBatch(base, 64)
		mark, marked := b.Mark(), maps.Clone(model)
		for step := range 150 {
			switch at := random.IntN(keys); random.IntN(20) {
			case 0:
				mark, marked = b.Mark(), maps.Clone(model)
			case 1:
				b.Rollback(mark)
				model = maps.Clone(marked)
			case 2, 3, 4:
				deletes := random.IntN(11)
				for i := range random.IntN(150) {
					if key := numbered(at + i); random.IntN(10) < deletes {
						must(t, b.Delete(key))
						delete(model, string(key))
					} else {
						must(t, b.Put(key, numbered(step)))
						model[string(key)] = string(numbered(step))
					}
				}
			default:
				prefix, from := numbered(random.IntN(keys))[:random.IntN(5)], numbered(at)
				if random.IntN(2) == 0 {
					from = nil
				}
				reverse, most := random.IntN(2) == 0, 1<<random.IntN(10)
				want := scanOf(model, string(prefix), from, reverse)
				if got := first(t, b.Scan(prefix, from, reverse), most); !slices.Equal(got, want[:min(most, len(want))]) {
					t.Fatalf("seed %d: Scan(%q, %q, %v) = %q, want the first %d of %q", seed, prefix, from, reverse, got, most, want)
				}
			}
		}
	}
}

func scanOf(model map[string]string, prefix string, from []byte, reverse bool) (list []string) {
	for _, key := range slices.Sorted(maps.Keys(model)) {
		if strings.HasPrefix(key, prefix) && (from == nil || key == string(from) || key < string(from) == reverse) {
			list = append(list, key+"="+model[key])
		}
	}
	if reverse {
		slices.Reverse(list)
	}
	return list
}

// A rebuild deletes all records, and looks for the last one before it writes the next. It steps over the deleted records
// once, not for each write.
func TestARebuildIsNotQuadratic(t *testing.T) {
	t.Parallel()
	const keys = 5000
	base := &counted{Batch: kv.NewBatch(nothing{}, 64)}
	b := kv.NewBatch(base, 64)
	for i := range keys {
		must(t, base.Put(numbered(i), nil))
		must(t, b.Delete(numbered(i)))
	}
	var want []string
	for i := range keys {
		if got := first(t, b.Scan(nil, nil, true), 1); !slices.Equal(got, want) {
			t.Fatalf("the last entry is %q, want %q", got, want)
		}
		must(t, b.Put(numbered(i), nil))
		want = []string{string(numbered(i)) + "="}
	}
	if base.steps > 4*keys {
		t.Errorf("%d scans read %d entries of the base", keys, base.steps)
	}
}
