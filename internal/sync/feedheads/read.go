package feedheads

import (
	"fmt"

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

// Load is [EdgeStart]. It reads when a feed began only for the origins that own selects.
func Load(r session.Reader, own func(vclock.Origin) bool) ([]protocol.Persisted, error) {
	var ins []protocol.Persisted
	err := storeread.EachHead(r, func(h protocol.FeedHead) error {
		released, err := replica.ReleasedOf(r, h.Feed)
		if err != nil {
			return err
		}
		in := protocol.Persisted{Feed: h.Feed, Head: h.Head, Released: min(released, h.Seq)}
		if in.Released < h.Seq && own(h.Origin) {
			in.Began, err = replica.Began(r, h.Feed)
		}
		ins = append(ins, in)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read heads: %w", err)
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
