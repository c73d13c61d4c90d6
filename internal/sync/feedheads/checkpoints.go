package feedheads

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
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
	if damage, err = storeread.SplitDamage(err); damage != nil || err != nil {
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
		bad, err := storeread.SplitDamage(err)
		if err != nil {
			return c, nil, fmt.Errorf("checkpoint of %s: %w", space, err)
		}
		damage = cmp.Or(damage, bad)
		if bad == nil {
			return k.keep(space, joined(id, parts)), damage, nil
		}
	}
	return c, damage, nil
}

func (k *CheckpointCache) keep(space string, c protocol.Checkpoint) protocol.Checkpoint {
	k.heads += len(c.Heads)
	if k.read == nil || k.heads > checkpointHeadsKept {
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
			h := protocol.OriginHead{Origin: origin, Seq: seq} // without its chain it equals no head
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

// HeadIn gives the head of an origin in a list; the zero head if it is not there.
func HeadIn(heads []protocol.OriginHead, o vclock.Origin) protocol.Head {
	if at, found := protocol.FindHead(heads, o); found {
		return heads[at].Head
	}
	return protocol.Head{}
}

// AsksFor gives what a question shows of a space; false if nothing of it is wanted.
func AsksFor(ask *protocol.Attach, space string) (protocol.SpaceHeads, bool) {
	i, shown := slices.BinarySearchFunc(ask.Spaces, space, func(s protocol.SpaceHeads, name string) int {
		return strings.Compare(s.Space, name)
	})
	if !shown {
		return protocol.SpaceHeads{Space: space}, ask.Everything
	}
	return ask.Spaces[i], !ask.Spaces[i].Left
}
