package uplink

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// HeldUp queues the calls of [origins.Reissue] that a damaged record or a full disk has made fail, for a retry. The zero
// value is ready.
type HeldUp struct{ list []heldUp }

type heldUp struct {
	origins.Reaction
	tried protocol.Instant
}

// Add takes a reaction whose reissue failed. Of one feed there is one.
func (h *HeldUp) Add(at protocol.Instant, what origins.Reaction) {
	i := h.find(what.Reissue.Feed)
	if i < 0 {
		h.list = append(h.list, heldUp{what, at})
		return
	}
	if h.list[i].tried = at; what.Reissue.Seq < h.list[i].Reissue.Seq {
		h.list[i].Reaction = what
	}
}

func (h *HeldUp) find(f protocol.Feed) int {
	return slices.IndexFunc(h.list, func(r heldUp) bool { return r.Reissue.Feed == f })
}

// Done forgets a feed that was dealt with: what comes to it from then on is the core's,
// and is not to be made again.
func (h *HeldUp) Done(f protocol.Feed) {
	if i := h.find(f); i >= 0 {
		h.list = slices.Delete(h.list, i, i+1)
	}
}

// Told is given every input of the machine before the machine is, and a way to read the
// store: whatever the node takes a new origin for, the machine is told NewOrigin, and
// [HeldUp.Renewed] is due.
func (h *HeldUp) Told(in protocol.EdgeInput, view func(func(session.Reader) error) error) error {
	if _, renewed := in.(protocol.NewOrigin); !renewed || len(h.list) == 0 {
		return nil
	}
	return view(h.Renewed)
}

// Renewed is told of a new origin, before the machine is: from then on the core's ops may
// come to a feed that we have left. Where nothing of ours is behind the place, there is
// nothing to make again. That holds for a feed whose head is damaged as well: it grows when the
// head is made anew.
func (h *HeldUp) Renewed(r session.Reader) error {
	var failed error
	h.list = slices.DeleteFunc(h.list, func(what heldUp) bool {
		last, err := replica.LastOf(r, what.Reissue.Feed)
		if _, err := storeread.SplitDamage(err); err != nil {
			failed = err
		}
		return err == nil && last <= what.Reissue.Seq
	})
	return failed
}

// Next takes out one that was tried last RepairEvery ago; false if there is none.
func (h *HeldUp) Next(at protocol.Instant) (origins.Reaction, bool) {
	i := slices.IndexFunc(h.list, func(r heldUp) bool { return at >= r.tried.Later(repair.RepairEvery) })
	if i < 0 {
		return origins.Reaction{}, false
	}
	next := h.list[i].Reaction
	h.list = slices.Delete(h.list, i, i+1)
	return next, true
}
