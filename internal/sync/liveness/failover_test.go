package liveness

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

func TestMover(t *testing.T) {
	t.Parallel()
	var m Mover
	second := func(n int) protocol.Instant { return protocol.Instant(time.Duration(n) * time.Second) }
	for _, c := range []struct {
		at       protocol.Instant
		failures int
		want     bool
	}{
		{0, 2, false}, {0, 3, true}, {second(9), 4, false},
		{second(10), 2, false}, {second(10), 5, true}, {second(19), 9, false},
	} {
		if got := m.Move(c.at, protocol.AttachFailed{Failures: c.failures}); got != c.want {
			t.Errorf("Move at %v after %d failures = %v, want %v", time.Duration(c.at), c.failures, got, c.want)
		}
	}
}
