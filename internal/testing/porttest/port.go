// Package porttest finds ports for test servers that must know each other's before they start, or that start again,
// and addresses where nobody answers. A port that ":0" gave is anybody's once it is closed.
package porttest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"testing"
)

// The ports lie below those that outgoing connections get. Each has a guard, so many above it. Package sim/live keeps the same guards.
const (
	first     = 10000
	guardStep = 10000
)

// Address gives a loopback address that nobody uses, and keeps it for this test until it ends,
// though nobody may listen there for a while: tests of other processes find the guard.
func Address(t testing.TB) string {
	t.Helper()
	return address(Base(t))
}

// Base is Address for a program that counts its ports from one: it keeps that port and those at the offsets from it.
func Base(t testing.TB, offsets ...int) int {
	t.Helper()
	offsets = slices.Compact(slices.Sorted(slices.Values(append([]int{0}, offsets...))))
	for {
		base := first + rand.N(guardStep-slices.Max(offsets))
		var guards []net.Listener
		for _, n := range offsets {
			if guard := reserve(base + n); guard != nil {
				guards = append(guards, guard)
			}
		}
		release := func() {
			for _, guard := range guards {
				_ = guard.Close() // nobody has used it
			}
		}
		if len(guards) == len(offsets) {
			t.Cleanup(release)
			return base
		}
		release()
	}
}

// reserve gives the guard of a port, or nil if the port is reserved or in use.
func reserve(port int) net.Listener {
	guard, err := net.Listen("tcp", address(port+guardStep))
	if err != nil {
		return nil
	}
	l, err := net.Listen("tcp", address(port))
	if err != nil {
		_ = guard.Close() // nobody has used it
		return nil
	}
	_ = l.Close() // the same
	return guard
}

func address(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
