package limits_test

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service/limits"
)

// fill takes holds of one size until the budget refuses, and returns them.
func fill(t *testing.T, b *limits.Budget, client string, each int) (holds []*limits.Hold) {
	t.Helper()
	for {
		h := b.Hold(client)
		if err := h.Grow(each); err != nil {
			if !errors.Is(err, refusal.ErrMemoryShare) {
				t.Fatalf("Grow = %v, want ErrMemoryShare", err)
			}
			return holds
		}
		holds = append(holds, h)
	}
}

func TestClientLeavesRoomForOthers(t *testing.T) {
	t.Parallel()
	b := limits.NewBudget(256 << 20)
	holds := fill(t, b, "ann", 1<<20)
	if b.Used() != 32<<20 {
		t.Errorf("large holds of one client take %d bytes, want half of 64 MiB", b.Used())
	}
	holds = append(holds, fill(t, b, "ann", limits.SmallHold)...)
	if b.Used() != 48<<20 {
		t.Errorf("with small holds one client takes %d bytes, want three quarters of 64 MiB", b.Used())
	}
	other := fill(t, b, "bob", 1<<20)
	if len(other) != 8 {
		t.Errorf("another client gets %d MiB, want half of the 16 that were free", len(other))
	}
	for _, h := range append(holds, other...) {
		h.Shrink(100)
		h.Release()
		h.Shrink(100)
	}
	if b.Used() != 0 {
		t.Errorf("%d bytes are used after all were given back", b.Used())
	}
}

func TestBudgetSizes(t *testing.T) {
	t.Parallel()
	for memory, share := range map[uint64]int{0: limits.DefaultBudget / 2, 16 << 20: limits.MinBudget / 2, 1 << 30: 128 << 20} {
		h := limits.NewBudget(memory).Hold("ann")
		if h.Grow(share+1) == nil || h.Grow(share) != nil {
			t.Errorf("with %d bytes of memory the share of one client is not %d", memory, share)
		}
	}
	var none *limits.Budget
	if err := none.Hold("ann").Grow(1 << 30); err != nil {
		t.Errorf("a nil budget refuses: %v", err)
	}
}

func TestOneLargeAnswerAtATime(t *testing.T) {
	t.Parallel()
	b := limits.NewBudget(256 << 20)
	first := b.Hold("ann")
	if err := errors.Join(first.Stretch(100<<20), first.Stretch(1<<20)); err != nil || b.Used() != 32<<20 {
		t.Errorf("an answer larger than the budget: %v; %d bytes are used, want the client's share", err, b.Used())
	}
	if err := b.Hold("ann").Stretch(1 << 20); !errors.Is(err, refusal.ErrMemoryShare) {
		t.Errorf("a second answer for the same client: %v", err)
	}
	if err := b.Hold("bob").Grow(2 << 20); err != nil {
		t.Errorf("another client: %v", err)
	}
}

func TestAdmittedWorkGoesBeforeNewRequests(t *testing.T) {
	t.Parallel()
	b := limits.NewBudget(256 << 20)
	holds := fill(t, b, "ann", 1<<20)
	for _, h := range holds {
		if err := h.Finish(3 << 20); err != nil {
			t.Fatalf("beyond the share: %v", err)
		}
	}
	if b.Hold("ann").Grow(1) == nil || b.Hold("ann").Stretch(1) == nil {
		t.Error("a new request was admitted")
	}
	if err := holds[0].Finish(1); !errors.Is(err, refusal.ErrMemoryShare) {
		t.Errorf("beyond twice the budget: %v", err)
	}
	other := b.Hold("bob")
	if err := errors.Join(other.Grow(1<<20), other.Finish(1<<20)); err != nil {
		t.Errorf("another client: %v", err)
	}
	for _, h := range append(holds, other) {
		h.Release()
	}
	if again := fill(t, b, "ann", 1<<20); len(again) != len(holds) {
		t.Errorf("afterwards the share is %d MiB, want %d", len(again), len(holds))
	}
}
