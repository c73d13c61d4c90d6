package loop

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// CheckpointCache reads the checkpoints by which lists of feeds are shortened; see [protocol.Checkpoint]. It remembers
// the last ones: a name always means the same. The zero value is ready.
type CheckpointCache struct {
	read  map[checkpointName]protocol.Checkpoint
	heads int // in all that were read
}

type checkpointName struct {
	space string
	id    session.CheckpointID
}

// checkpointHeadsKept bounds a [CheckpointCache].
const checkpointHeadsKept = 1 << 17

// Latest gives the latest checkpoint of a space with at most so many ops; see [CheckpointCache.First].
func (k *CheckpointCache) Latest(r session.Reader, space string, ops uint64) (c protocol.Checkpoint, damage, err error) {
	ids, err := session.CheckpointsOf(r, space).Latest(ops)
	if damage, err = apart(err); damage != nil || err != nil {
		return c, damage, err
	}
	return k.First(r, space, ids...)
}

// First gives the first of some checkpoints that can be read; the zero value if none can. damage names a record to be
// repaired.
func (k *CheckpointCache) First(r session.Reader, space string, ids ...session.CheckpointID) (c protocol.Checkpoint, damage, err error) {
	for _, id := range ids {
		if c, ok := k.read[checkpointName{space, id}]; ok {
			return c, damage, nil
		}
		parts, err := session.CheckpointsOf(r, space).Parts(id)
		if errors.Is(err, session.ErrNoCheckpoint) {
			continue
		}
		bad, err := apart(err)
		if err != nil {
			return c, nil, fmt.Errorf("checkpoint of %s: %w", space, err)
		}
		if damage = cmp.Or(damage, bad); bad == nil {
			return k.keep(space, joined(id, parts)), damage, nil
		}
	}
	return c, damage, nil
}

func (k *CheckpointCache) keep(space string, c protocol.Checkpoint) protocol.Checkpoint {
	if k.heads += len(c.Heads); k.read == nil || k.heads > checkpointHeadsKept {
		k.read, k.heads = make(map[checkpointName]protocol.Checkpoint), len(c.Heads)
	}
	k.read[checkpointName{space, c.ID}] = c
	return c
}

// joined makes a checkpoint of its parts. It has each feed as far as any part does.
func joined(id session.CheckpointID, parts []session.Checkpoint) protocol.Checkpoint {
	c := protocol.Checkpoint{ID: id}
	for _, part := range parts {
		if part.Base != (session.CheckpointID{}) {
			c.Bases = append(c.Bases, part.Base)
		}
		chains := part.Chains
		for origin, seq := range part.Held.All() {
			h := protocol.OriginHead{Origin: origin, Head: protocol.Head{Seq: seq}} // without its chain it equals no head
			if len(chains) > 0 {
				h.Chain, chains = chains[0], chains[1:]
			}
			if session.ValidName(string(origin)) && seq <= protocol.MaxSeq { // else no message could have it
				c.Heads = append(c.Heads, h)
			}
		}
	}
	slices.SortFunc(c.Heads, func(a, b protocol.OriginHead) int {
		return cmp.Or(cmp.Compare(a.Origin, b.Origin), cmp.Compare(b.Seq, a.Seq), slices.Compare(a.Chain[:], b.Chain[:]))
	})
	c.Heads = slices.CompactFunc(c.Heads, func(a, b protocol.OriginHead) bool { return a.Origin == b.Origin })
	return c
}

// ExpandAttached gives the answer to an attach as the edge half takes it. If a checkpoint that it names cannot be read,
// ok is false: the answer is dropped, and the next attach names another one.
func ExpandAttached(r session.Reader, m protocol.Attached) (_ protocol.Attached, ok bool, damage, err error) {
	m.Spaces = slices.Clone(m.Spaces)
	for i, s := range m.Spaces {
		if s.Checkpoint == (session.CheckpointID{}) {
			continue
		}
		c, damage, err := new(CheckpointCache).First(r, s.Space, s.Checkpoint)
		if c.ID != s.Checkpoint {
			return m, false, damage, err
		}
		m.Spaces[i].Feeds = c.ExpandStates(s.Feeds)
	}
	return m, true, nil, nil
}

// expandAsked gives the checkpoint by which a core store reads what an attach shows of a space. If it lacks the one that
// is named, it takes a base of that, or none. The node then seems to hold less than it does, and gets some ops again.
func (k *CheckpointCache) expandAsked(r session.Reader, s *protocol.SpaceHeads) (c protocol.Checkpoint, damage, err error) {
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
		damage, err := apart(err)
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
func (k *CheckpointCache) shortState(r session.Reader, node string, state protocol.SpaceState, c protocol.Checkpoint, room int) (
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
		ended := f.Seq > 0 && f.Head == headIn(latest.Heads, f.Origin)
		unknown := f.Common.Seq == 0 && !f.Folded && headIn(c.Heads, f.Origin).Seq == 0
		if excess <= 0 || !ended || !unknown || f.Origin.Node() == node {
			return false
		}
		excess, partial = excess-1, true
		return true
	})
	return short, partial, damage, err
}

// headIn gives the head of an origin in a list; the zero head if it is not there.
func headIn(heads []protocol.OriginHead, o vclock.Origin) protocol.Head {
	if at, found := protocol.FindHead(heads, o); found {
		return heads[at].Head
	}
	return protocol.Head{}
}
