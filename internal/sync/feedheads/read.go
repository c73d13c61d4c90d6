package feedheads

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// EdgeStart returns the first inputs of [protocol.Edge]: the head of each stored feed, how far its outbox was released,
// and when the feed began if ops are left in the outbox. A feed that a fork has cut below its released mark counts as
// wholly released.
func EdgeStart(r session.Reader) ([]protocol.Persisted, error) {
	return Load(r, func(vclock.Origin) bool { return true })
}

// EdgeStartOf is [EdgeStart] for one node. It reads no op of other nodes: the machine does not need to know when
// their feeds began.
func EdgeStartOf(r session.Reader, node string) ([]protocol.Persisted, error) {
	return Load(r, func(o vclock.Origin) bool { return o.Node() == node })
}

// SpaceStartOf is [EdgeStartOf] for one space.
func SpaceStartOf(r session.Reader, space, node string) ([]protocol.Persisted, error) {
	return loadSpace(r, space, func(o vclock.Origin) bool { return o.Node() == node })
}

// Load is [EdgeStart]. It reads when a feed began only for the origins that own selects.
func Load(r session.Reader, own func(vclock.Origin) bool) ([]protocol.Persisted, error) {
	var spaces [][]protocol.Persisted
	if err := eachSpace(r, own, func(ins []protocol.Persisted) { spaces = append(spaces, ins) }); err != nil {
		return nil, err
	}
	return slices.Concat(spaces...), nil
}

// Check reads what [Load] reads, except for ops, and keeps nothing.
func Check(r session.Reader) error {
	return eachSpace(r, func(vclock.Origin) bool { return false }, func([]protocol.Persisted) {})
}

// eachSpace is [Load] for one space after the other.
func eachSpace(r session.Reader, own func(vclock.Origin) bool, visit func([]protocol.Persisted)) error {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return fmt.Errorf("read heads: %w", err)
	}
	for _, space := range spaces {
		ins, err := loadSpace(r, space, own)
		if err != nil {
			return fmt.Errorf("read heads: %w", err)
		}
		visit(ins)
	}
	return nil
}

func loadSpace(r session.Reader, space string, own func(vclock.Origin) bool) ([]protocol.Persisted, error) {
	heads, err := replica.Heads(r, space)
	if err != nil {
		return nil, err
	}
	// Few feeds have an outbox cursor. After damage each is looked up, so that only damage to a feed's own cursor counts.
	kept, err := replica.ReleasedOrigins(r, space)
	damage, err := storeread.SplitDamage(err)
	if err != nil {
		return nil, err
	}
	ins := make([]protocol.Persisted, len(heads))
	for i, h := range heads {
		var released vclock.Seq
		if damage != nil || kept[h.Origin] {
			if released, err = replica.ReleasedOf(r, h.Feed); err != nil {
				return nil, err
			}
		}
		ins[i] = protocol.Persisted{Feed: h.Feed, Head: h.Head, Released: min(released, h.Seq)}
		if released < h.Seq && own(h.Origin) {
			if ins[i].Began, err = replica.Began(r, h.Feed); err != nil {
				return nil, err
			}
		}
	}
	return ins, nil
}

// HeadsOf gives the heads in what [EdgeStart] gives, for [Changes.Seed].
func HeadsOf(ins []protocol.Persisted) []protocol.FeedHead {
	heads := make([]protocol.FeedHead, len(ins))
	for i, in := range ins {
		heads[i] = protocol.FeedHead{Feed: in.Feed, Head: in.Head}
	}
	return heads
}

// EdgeHeads gives what the edge half is told of feeds that moved, in the order
// given. The heads are those of the store now: what was noted at the commit may
// be older than a fork that was taken out since. Feeds of which nothing is left
// are passed over. Left are those whose heads are damaged, to be read again when
// they are repaired; damage names one of them.
func EdgeHeads(r session.Reader, feeds []protocol.Feed) (
	ins []protocol.Persisted, left []protocol.Feed, damage, err error,
) {
	for _, f := range feeds {
		head, err := replica.HeadOf(r, f)
		bad, err := storeread.SplitDamage(err)
		switch {
		case err != nil:
			return nil, nil, nil, fmt.Errorf("read heads: %w", err)
		case bad != nil:
			left, damage = append(left, f), bad
		case head.Seq > 0:
			ins = append(ins, protocol.Persisted{Feed: f, Head: head})
		}
	}
	return ins, left, damage, nil
}
