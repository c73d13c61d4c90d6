package node

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// storeReads reads snapshots of the store, and has the damaged records that it meets repaired. The node and its features share one.
//
// Features hold it as a pointer, not as an interface. A closure that is passed through an interface moves to the heap,
// with the variables that it sets, so each read would allocate.
type storeReads struct {
	store    *recentStore
	repairer interface {
		seen(error) error
		mend(context.Context, *session.CorruptError)
	}

	slots readSlots
	ahead atomic.Pointer[ahead.Set] // the sessions that are here ahead of their spaces
}

// View reads from a consistent snapshot.
func (sr *storeReads) View(fn func(session.Reader) error) error {
	return sr.repairer.seen(sr.store.View(fn))
}

// ViewAround is View for a read that can skip a damaged record. fn returns the damage apart from its error. The record
// is then repaired, and the read does not fail.
func (sr *storeReads) ViewAround(fn func(session.Reader) (damage, err error)) error {
	damage, err := storeread.Value(sr.View, fn)
	_ = sr.repairer.seen(damage) // it has been passed on to be repaired
	return err
}

// read is View for the requests of clients. Long reads share the slots, so the error may be the end of ctx. A damaged
// record is repaired first, so fn may run again.
func (sr *storeReads) read(ctx context.Context, fn func(session.Reader) error) error {
	return sr.withRepair(ctx, func() error {
		return sr.store.View(func(r session.Reader) error {
			s := sr.slotted(ctx, r)
			defer s.leave()
			return fn(s)
		})
	})
}

// slotted returns a reader that takes a slot if the read gets long. The caller must call its leave.
func (sr *storeReads) slotted(ctx context.Context, r session.Reader) *slotReader {
	return &slotReader{Reader: r, ctx: ctx, slots: sr.slots}
}

// show is read for what clients see: the store, and the sessions that are ahead of their spaces.
func (sr *storeReads) show(ctx context.Context, fn func(session.Reader) error) error {
	set := sr.ahead.Load() // before the snapshot, which then has each session that has left the set
	return sr.read(ctx, func(r session.Reader) error { return fn(set.Over(r)) })
}

// look is show for a read of a few records. It takes no slot, and waits for no repair.
func (sr *storeReads) look(fn func(session.Reader) error) error {
	set := sr.ahead.Load()
	return sr.View(func(r session.Reader) error { return fn(set.Over(r)) })
}

// withRepair does what a client asked for. If a damaged record is in the way, withRepair has the record repaired and
// runs do again. It passes the last error on as [Node.seen] does.
func (sr *storeReads) withRepair(ctx context.Context, do func() error) error {
	var met storeread.Damage
	for {
		err := do()
		if err == nil {
			return nil
		}
		c := met.Next(err)
		if c == nil {
			return sr.repairer.seen(err)
		}
		sr.repairer.mend(ctx, c)
	}
}

// unlessDamage has a damaged record repaired, and returns any other error.
func (sr *storeReads) unlessDamage(err error) error {
	if errors.Is(sr.repairer.seen(err), session.ErrCorrupt) {
		return nil
	}
	return err
}
