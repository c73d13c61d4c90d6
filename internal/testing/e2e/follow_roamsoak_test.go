//go:build soak

package e2e

import "testing"

// TestSoakRoam: 200 turns at five edges, with links flapping.
func TestSoakRoam(t *testing.T) { roam(t, 200, 7) }
