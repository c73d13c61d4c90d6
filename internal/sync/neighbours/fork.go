package neighbours

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Ops name their causes by numbers, and in a fork one number names two ops. An op that passes from one branch to the
// other would be applied on top of ops that its author never saw, and its author could not take it back any more. So a
// node that sees a fork in a neighbour's question gives that neighbour nothing until the core has decided. A node with
// the shorter copy of another node's feed cannot see the fork, and goes on giving.

// standing is how a neighbour's copy of a feed stands to ours.
type standing uint8

const (
	nothingLacking standing = iota
	lacksMore               // our copy continues the neighbour's
	otherBranch             // the chains differ: the neighbour gets nothing of the space
	// mayBeOtherBranch says that the neighbour has more of a feed that this node wrote, and that the core has not confirmed
	// our copy. Our copy is a prefix, which the neighbour's next answer completes, or a branch. Until then the neighbour
	// gets nothing that this node wrote in the space.
	mayBeOtherBranch
)

// standingOf compares a neighbour's head of a feed with the store, and returns our head too.
func (n *Messages) standingOf(r session.Reader, space string, theirs protocol.OriginHead) (standing, protocol.Head, error) {
	feed := protocol.Feed{Space: space, Origin: theirs.Origin}
	ours, err := replica.HeadOf(r, feed)
	if err != nil || theirs.Seq > ours.Seq && theirs.Origin.Node() != n.Node {
		return nothingLacking, ours, err
	}
	if theirs.Seq > ours.Seq {
		released, err := replica.ReleasedOf(r, feed) // as of the last commit; a lower cursor errs on the safe side
		if err != nil || released >= ours.Seq {
			return nothingLacking, ours, err
		}
		return mayBeOtherBranch, ours, nil
	}
	chain, _, err := replica.ChainAt(r, feed, theirs.Seq)
	switch {
	case err != nil:
		return nothingLacking, ours, err
	case chain.Differs(theirs.Chain):
		return otherBranch, ours, nil
	case theirs.Seq < ours.Seq:
		return lacksMore, ours, nil
	default:
		return nothingLacking, ours, nil
	}
}

// leaveIfOvertaken takes a new origin if a neighbour holds more of a feed than this node, which writes the feed. The process
// was then resumed from a snapshot. If the node has not written since, the new origin prevents the fork.
func (n *Sync) leaveIfOvertaken(ask protocol.Attach) {
	origin, why := n.node.Origin(), ""
	for _, s := range ask.Spaces {
		theirs := feedheads.HeadIn(s.Feeds, origin).Seq
		if theirs == 0 || theirs == protocol.MaxSeq || why != "" {
			continue
		}
		err := n.node.ViewAround(func(r session.Reader) (damage, err error) {
			ours, err := replica.HeadOf(r, protocol.Feed{Space: s.Space, Origin: origin})
			if err == nil && ours.Seq < theirs {
				why = fmt.Sprintf("%s holds op %d of %s, this node only %d: it was resumed from a snapshot", ask.Node, theirs, origin, ours.Seq)
			}
			return storeread.SplitDamage(err)
		})
		if err != nil {
			n.node.Fail("compare a feed with a neighbour's", err)
		}
	}
	if why != "" {
		n.loop.LeaveOrigin(origin, why)
	}
}

// yieldFor is how long an edge lets its neighbours send their branch of its feed first. They reconnect within half of it.
const yieldFor = time.Minute

// contests holds the feeds of this node of which a neighbour has, or may have, another branch. The value is the
// moment until which the feed is held back; it is zero until the feed could first have been sent.
//
// The core keeps the branch that comes first. That should be the neighbours' branch: this node can store its own ops
// again, but nobody stores again what the node has forgotten, nor what the neighbours wrote on top of that.
type contests map[protocol.Feed]protocol.Instant

// contest notes a feed of this node that stands so to a neighbour's copy.
func (n *Messages) contest(f protocol.Feed, stands standing) {
	if _, known := n.contests[f]; known || f.Origin.Node() != n.Node || stands != otherBranch && stands != mayBeOtherBranch {
		return
	}
	if n.contests == nil {
		n.contests = contests{}
	}
	n.contests[f] = 0
}

// Yields reports whether a feed that is about to be sent has to wait for the neighbours' branch.
func (n *Sync) Yields(at protocol.Instant, f protocol.Feed) bool {
	if n == nil {
		return false
	}
	until, contested := n.messages.contests[f]
	if contested && until == 0 {
		until = at.Later(yieldFor)
		n.messages.contests[f] = until
	}
	return at < until
}

// contestsKey lists the feeds that still have to wait. After a start, the core often answers before any neighbour asks.
var contestsKey = []byte("n/contests")

// keepContests stores the list if it has changed.
func (n *Sync) keepContests(at protocol.Instant) {
	var feeds []protocol.Feed
	for f, until := range n.messages.contests {
		if until == 0 || at < until {
			feeds = append(feeds, f)
		}
	}
	if slices.SortFunc(feeds, protocol.Feed.Compare); slices.Equal(feeds, n.keptContests) {
		return
	}
	n.keptContests = feeds
	n.node.Keep("the feeds that wait for a neighbour's branch", func(tx session.Tx) error {
		if len(feeds) == 0 {
			return tx.Delete(contestsKey)
		}
		b, err := json.Marshal(feeds)
		if err != nil {
			return err
		}
		return tx.Put(contestsKey, b)
	})
}

// LoadContests reads the list at a start. If the record is damaged, all feeds with an outbox wait.
func (n *Sync) LoadContests(r session.Reader, held []protocol.Persisted) error {
	if n == nil {
		return nil
	}
	b, err := r.Get(contestsKey)
	if err != nil && !errors.Is(err, session.ErrCorrupt) {
		return fmt.Errorf("read the contested feeds: %w", err)
	}
	damaged := err != nil || b != nil && json.Unmarshal(b, &n.keptContests) != nil
	for _, p := range held {
		if p.Released < p.Seq && (damaged || slices.Contains(n.keptContests, p.Feed)) {
			n.messages.contest(p.Feed, mayBeOtherBranch)
		}
	}
	return nil
}
