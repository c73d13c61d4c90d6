package delivery

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/limits"
	"github.com/causeway-sync/causeway/protocol"
)

// trim shortens the answer for a space further, for a node of a release before 0.7.0, which takes only one message. It
// leaves out feeds of other nodes that have ended and of which the node has nothing. The node would only learn that
// these are to come, and they come before the checkpoint that says that they have ended.
func (k *Reads) trim(r session.Reader, in *protocol.AttachAsked, state protocol.SpaceState, c protocol.Checkpoint) (damage, err error) {
	short, shortened := in.Short[state.Space]
	if !shortened {
		short = protocol.SpaceState{Space: state.Space, Feeds: state.Feeds}
	}
	excess := len(short.Feeds) - k.limits.Of(limits.FeedsPerAttach, protocol.MaxFeedsPerAttach)
	if _, carried := feedheads.AsksFor(&in.Attach, state.Space); excess <= 0 || !carried {
		return nil, nil
	}
	var ops uint64
	for i := range state.Feeds {
		ops += uint64(state.Feeds[i].Seq)
	}
	latest, damage, err := k.checkpoints.Latest(r, state.Space, ops)
	before := len(short.Feeds)
	short.Feeds = slices.DeleteFunc(slices.Clone(short.Feeds), func(f protocol.FeedState) bool {
		ended := f.Seq > 0 && f.Head == feedheads.HeadIn(latest.Heads, f.Origin)
		unknown := f.Common.Seq == 0 && !f.Folded && feedheads.HeadIn(c.Heads, f.Origin).Seq == 0
		if excess <= 0 || !ended || !unknown || f.Origin.Node() == in.Attach.Node {
			return false
		}
		excess--
		return true
	})
	if len(short.Feeds) < before {
		in.Short[state.Space] = short
		in.Partial++
	}
	return damage, err
}
