package session

import (
	"math/bits"

	"github.com/cespare/xxhash/v2"
)

// step drops up to [Query].Step tokens from the beginning of a page that lacks earlier turns.
//
// Of the turns within that range, the page begins with the one before which the clock passed the roundest time, in
// binary. That turn stays the best one until it leaves the range, or a rounder time enters it. The choice needs no state
// and no earlier message, and all nodes make the same one.
func (v *modelView) step() {
	if v.q.Step == 0 || v.next == "" || v.gap != "" {
		return
	}
	var best uint64
	keep, dropped, began := len(v.kept), 0, v.kept[len(v.kept)-1].at
	for i := len(v.kept) - 2; i >= 0; i-- {
		u, before := v.kept[i], v.kept[i+1]
		if dropped += before.tokens; dropped > v.q.Step {
			break
		}
		if !u.speaks || before.speaks || u.id == "" {
			continue
		}
		// The hash decides among imported messages that have one time.
		if rank := uint64(bits.Len64(uint64(u.at^began)))<<56 | xxhash.Sum64String(u.id)>>8; rank > best {
			best, keep = rank, i+1
		}
		began = u.at
	}
	if keep < len(v.kept) {
		v.kept = v.kept[:keep]
		v.next = v.oldest()
	}
}
