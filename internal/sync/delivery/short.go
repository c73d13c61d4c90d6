package delivery

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// expandAsked gives the checkpoint by which a core store reads what an attach shows of a space. If it lacks the one that
// is named, it takes a base of that, or none. The node then seems to hold less than it does, and gets some ops again.
func expandAsked(k *feedheads.CheckpointCache, r session.Reader, s *protocol.SpaceHeads) (c protocol.Checkpoint, damage, err error) {
	if s.Checkpoint == (session.CheckpointID{}) {
		return c, nil, nil
	}
	ids := []session.CheckpointID{s.Checkpoint}
	if at := slices.Index(s.Known, s.Checkpoint); at >= 0 {
		ids = s.Known[at:]
	}
	c, damage, err = k.First(r, s.Space, ids...)
	assumed := c
	if c.ID != s.Checkpoint && err == nil {
		assumed.Heads, err = sameChains(r, s.Space, c.Heads)
	}
	s.Feeds = assumed.Expand(s.Feeds)
	return c, damage, err
}

// sameChains leaves out the heads at which the store has another chain, or a damaged record. A node has not said that it
// holds these. Taken for its own they would look like a fork, and it would get nothing of their feeds.
func sameChains(r session.Reader, space string, heads []protocol.OriginHead) (same []protocol.OriginHead, err error) {
	for _, h := range heads {
		chain, held, err := replica.ChainAt(r, protocol.Feed{Space: space, Origin: h.Origin}, h.Seq)
		damage, err := storeread.SplitDamage(err)
		if err != nil {
			return nil, err
		}
		if damage == nil && (!held || chain == h.Chain) {
			same = append(same, h)
		}
	}
	return same, nil
}

// shortState gives what a core store answers of a space: its state, shortened by the checkpoint c. Where that has more
// than room feeds, it leaves out feeds of other nodes that have ended and of which the node has nothing. The node
// would only learn that these are to come, and they come before the checkpoint that says that they have ended.
func shortState(k *feedheads.CheckpointCache, r session.Reader, node string, state protocol.SpaceState, c protocol.Checkpoint, room int) (
	short protocol.SpaceState, partial bool, damage, err error,
) {
	short = protocol.SpaceState{Space: state.Space, Feeds: c.ShortenStates(state.Feeds), Checkpoint: c.ID}
	excess := len(short.Feeds) - room
	if excess <= 0 {
		return short, false, nil, nil
	}
	var ops uint64
	for i := range state.Feeds {
		ops += uint64(state.Feeds[i].Seq)
	}
	latest, damage, err := k.Latest(r, state.Space, ops)
	short.Feeds = slices.DeleteFunc(short.Feeds, func(f protocol.FeedState) bool {
		ended := f.Seq > 0 && f.Head == feedheads.HeadIn(latest.Heads, f.Origin)
		unknown := f.Common.Seq == 0 && !f.Folded && feedheads.HeadIn(c.Heads, f.Origin).Seq == 0
		if excess <= 0 || !ended || !unknown || f.Origin.Node() == node {
			return false
		}
		excess, partial = excess-1, true
		return true
	})
	return short, partial, damage, err
}
