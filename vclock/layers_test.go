package vclock_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/causeway-sync/causeway/vclock"
)

// Wide vectors share memory with those that they were made from. Whatever they share, they behave like plain maps.
func TestWideVectorsAreLikeMaps(t *testing.T) {
	t.Parallel()
	type counters = map[vclock.Origin]vclock.Seq
	plain := func(m counters) vclock.Vector {
		var dots []vclock.Dot
		for o, seq := range m {
			dots = append(dots, vclock.Dot{Origin: o, Seq: seq})
		}
		return vclock.Of(dots...)
	}
	rng := rand.New(rand.NewPCG(1, 2))
	draw := func() vclock.Dot {
		return dot(vclock.Origin(fmt.Sprint("o", rng.IntN(1500))), vclock.Seq(1+rng.IntN(9)))
	}
	vectors, models := make([]vclock.Vector, 6), make([]counters, 6)
	for step := range 600 {
		i, j, k := rng.IntN(6), rng.IntN(6), rng.IntN(6)
		v, w, want, beyond, ahead := vectors[i], vectors[j], counters{}, counters{}, false
		if step%2 == 0 {
			v = v.Against(w)
		}
		maps.Copy(want, models[i])
		for o, seq := range models[i] {
			if seq > models[j][o] {
				beyond[o] = seq
			}
		}
		for o, seq := range models[j] {
			ahead = ahead || seq > models[i][o]
		}
		if v.Includes(w) == ahead || v.Compare(w) != plain(models[i]).Compare(plain(models[j])) {
			t.Fatalf("step %d: Includes = %v, Compare = %v", step, v.Includes(w), v.Compare(w))
		}
		switch rng.IntN(10) {
		case 8:
			v = v.Shared()
		case 9:
			v = v.Advanced(w.Beyond(v))
			for o, seq := range models[j] {
				want[o] = max(want[o], seq)
			}
		case 0:
			v, want = v.Beyond(w), beyond
		case 1:
			o := draw().Origin
			v = v.Without(o)
			delete(want, o)
		case 2, 3:
			v = v.Merge(w)
			for o, seq := range models[j] {
				want[o] = max(want[o], seq)
			}
		default:
			for range []int{1, 1, 10, 700}[rng.IntN(4)] {
				d := draw()
				v, want[d.Origin] = v.With(d), max(want[d.Origin], d.Seq)
			}
		}
		o := draw().Origin
		if v.String() != plain(want).String() || v.Len() != len(want) || v.At(o) != want[o] || v.IsEmpty() != (len(want) == 0) {
			t.Fatalf("step %d: the vector has %d origins and the map %d, or their counters differ", step, v.Len(), len(want))
		}
		if v.Sum() != plain(want).Sum() {
			t.Fatalf("step %d: Sum = %d, want %d", step, v.Sum(), plain(want).Sum())
		}
		vectors[k], models[k] = v, want
	}
}
