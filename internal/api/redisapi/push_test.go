package redisapi

import (
	"fmt"
	"testing"
)

// BenchmarkPush is about pushes to a list that is long already.
func BenchmarkPush(b *testing.B) {
	for _, n := range []int{10, 2000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			address, stop := serve(b, newMemory(b))
			defer stop()
			c := dial(b, address)
			defer c.nc.Close()
			for i := range n {
				c.do("RPUSH", "list", fmt.Sprint(i))
			}
			for b.Loop() {
				c.do("RPUSH", "list", "x")
			}
		})
	}
}
