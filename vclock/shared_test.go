package vclock

import (
	"fmt"
	"testing"
)

// The test spoils an entry of a base after the first walk, which a second walk would notice.
func TestSharedVectorsAreWalkedOnce(t *testing.T) {
	t.Parallel()
	dots := make([]Dot, 2*leastBase)
	for i := range dots {
		dots[i] = Dot{Origin: Origin(fmt.Sprintf("o%04d", i)), Seq: 1}
	}
	v, w := Of(dots...).Shared(), Of(dots[1:]...).Shared()
	for seq := Seq(1); seq <= 2; seq++ {
		own := Dot{Origin: "own", Seq: seq}
		now := v.With(own)
		w = w.Against(now)
		if got := now.Beyond(w); got.Compare(Of(dots[0], own)) != Equal || now.Sum() != uint64(len(dots))+uint64(seq) {
			t.Errorf("round %d: %d origins go beyond, and the sum is %d", seq, got.Len(), now.Sum())
		}
		v.base.entries[leastBase].Seq++
	}
}
