package store

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// Erasures go on when nothing is free, but only with a quarter of the reserve, until there has been room again.
func TestErasuresHaveAnAllowance(t *testing.T) {
	t.Parallel()
	var free atomic.Uint64
	o := DefaultOptions(t.TempDir())
	o.ReserveBytes, o.Free = 400_000, func() (uint64, error) { return free.Load(), nil }
	s, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	defer func() {
		stop()
		if err := errors.Join(<-ended, s.Close()); err != nil {
			t.Error(err)
		}
	}()
	taken := func(class Class) (count int) {
		s.Remeasure()
		for ; count < 20; count++ {
			err := s.Update(ctx, class, func(tx session.Tx) error { return tx.Put(fmt.Append(nil, count), make([]byte, 10_000)) })
			if errors.Is(err, ErrReserve) {
				break
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		return count
	}
	for _, step := range []struct {
		free  uint64
		class Class
		want  int
	}{{0, Sync, 0}, {0, Erase, 10}, {199_999, Erase, 0}, {200_000, Erase, 20}, {200_000, Intake, 0}, {0, Erase, 10}} {
		free.Store(step.free)
		if got := taken(step.class); got != step.want {
			t.Errorf("%+v: %d writes were taken", step, got)
		}
	}
}

func TestWritesStopBeforeAddressesRunOut(t *testing.T) {
	t.Parallel()
	for left, refused := range map[uint64][]bool{addressesIntake: {false, false}, addressesSync: {true, false}, 0: {true, true}} {
		g := newGauge(Options{Free: func() (uint64, error) { return 1 << 40, nil }})
		g.addresses = func() (uint64, error) { return left, nil }
		for class, want := range refused {
			if err := g.admit(Class(class)); errors.Is(err, ErrAddresses) != want || errors.Is(err, ErrReserve) != want {
				t.Errorf("%d addresses left, class %d: %v", left, class, err)
			}
		}
	}
}
