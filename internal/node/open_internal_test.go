package node

import (
	"log/slog"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/store"
)

func openForIntake(t *testing.T, limits admission.LimitsConfig) *Node {
	t.Helper()
	return openOnDisk(t, limits, nil)
}

// openOnDisk is openForIntake on a disk that says itself what is free.
func openOnDisk(t *testing.T, limits admission.LimitsConfig, free func() (uint64, error)) *Node {
	t.Helper()
	o := store.DefaultOptions(t.TempDir())
	o.ReserveBytes, o.Free = 1<<20, free
	n, err := Open(Config{Name: "edge-1", Role: new(FakeLink), Store: o, CoreTimeout: time.Second, Sweep: time.Second,
		Log: slog.New(slog.DiscardHandler), Limits: limits, Clock: clock.DefaultConfig()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	return n
}
