package storeread

import (
	"slices"
	"testing"
)

// TestEach: all items of a list have their turn, whether the answers come at once or later.
func TestEach(t *testing.T) {
	t.Parallel()
	for _, late := range []bool{false, true} {
		var got []int
		var answer func()
		done := false
		Each([]int{1, 2, 3}, func(item int, then func()) {
			if got = append(got, item); late {
				answer = then
			} else {
				then()
			}
		}, func() { done = true })
		for i := 0; late && i < 3; i++ {
			answer()
		}
		if !done || !slices.Equal(got, []int{1, 2, 3}) {
			t.Errorf("late %v: got %v, done %v", late, got, done)
		}
	}
}
