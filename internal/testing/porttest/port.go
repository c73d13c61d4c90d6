// Package porttest reserves ports until a test ends: for servers that must know each other's address before they start
// or that restart, and for addresses where nobody answers. Tests in other processes cannot get these ports.
package porttest

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

// Set returns an empty set of reservations, which is released when the test ends.
func Set(t testing.TB) *ports.Set {
	var set ports.Set
	t.Cleanup(func() {
		if err := set.Release(); err != nil {
			t.Error(err)
		}
	})
	return &set
}

// Address reserves a loopback address.
func Address(t testing.TB) string {
	t.Helper()
	return fmt.Sprintf("%s:%d", ports.Loopback, Base(t))
}

// Base reserves a port and the ports at the given offsets from it, and returns the first.
func Base(t testing.TB, offsets ...int) int {
	t.Helper()
	base, err := Set(t).Base(ports.Loopback, offsets...)
	if err != nil {
		t.Fatal(err)
	}
	return base
}
