package feedheads

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// EdgeStartOf returns the head of each stored feed, and how far its outbox was released. It tells when a feed of the named
// node began if ops are left in the outbox. A feed that a fork has cut below its released mark counts as wholly released.
func EdgeStartOf(r session.Reader, node string) ([]protocol.Persisted, error) {
	var all []protocol.Persisted
	for space, err := range replica.SpacesFrom(r, "") {
		if err != nil {
			return nil, fmt.Errorf("read heads: %w", err)
		}
		ins, err := SpaceStartOf(r, space, node)
		if err != nil {
			return nil, err
		}
		all = append(all, ins...)
	}
	return all, nil
}

// SpaceStartOf is [EdgeStartOf] for one space.
func SpaceStartOf(r session.Reader, space, node string) ([]protocol.Persisted, error) {
	heads, err := replica.Heads(r, space)
	if err != nil {
		return nil, fmt.Errorf("read heads: %w", err)
	}
	return withOutboxes(r, space, heads, node)
}

// Check reads what [DifferingStart] reads, except for ops, and keeps nothing.
func Check(r session.Reader) error {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return fmt.Errorf("read heads: %w", err)
	}
	for _, space := range spaces {
		if _, err := differingOf(r, space, ""); err != nil {
			return err
		}
	}
	return nil
}

// withOutboxes adds to heads of a space what [EdgeStartOf] tells of their outboxes.
func withOutboxes(r session.Reader, space string, heads []protocol.FeedHead, node string) ([]protocol.Persisted, error) {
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
		if released < h.Seq && h.Origin.Node() == node {
			if ins[i].Began, err = replica.Began(r, h.Feed); err != nil {
				return nil, err
			}
		}
	}
	return ins, nil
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
