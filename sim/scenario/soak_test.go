//go:build soak

package scenario_test

import "testing"

// TestSoakFoundPlansWithMemory runs every found plan that has an unnoticed copy with a memory snapshot in its place.
func TestSoakFoundPlansWithMemory(t *testing.T) {
	for _, found := range foundPlansWithMemory(t) {
		t.Run(found.file, found.mustHold)
	}
}
