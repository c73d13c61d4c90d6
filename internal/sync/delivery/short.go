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
func expandAsked(k *feedheads.CheckpointCache, r session.Reader, part protocol.Part, s *protocol.SpaceHeads) (c protocol.Checkpoint, damage, err error) {
	if s.Checkpoint == (session.CheckpointID{}) {
		return c, nil, nil
	}
	ids := []session.CheckpointID{s.Checkpoint}
	if at := slices.Index(s.Known, s.Checkpoint); at >= 0 {
		ids = s.Known[at:]
	}
	c, damage, err = k.First(r, s.Space, ids...)
	c = part.Checkpoint(s.Space, c)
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
