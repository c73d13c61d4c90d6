package replica

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// GiveWay takes the ops behind number after out of a feed of another node, since
// the core holds other content there, and rebuilds the sessions that they
// touched. It returns where the feed ends now. Whoever wrote the ops makes them again ([Replica.Reissue]).
//
// HAZARD: what others wrote on those ops names them by numbers that get other
// content, or none.
func GiveWay(tx session.Tx, f protocol.Feed, after vclock.Seq) (protocol.FeedHead, error) {
	head, err := HeadOf(tx, f)
	if err != nil || head.Seq <= after {
		return protocol.FeedHead{Feed: f, Head: head}, err
	}
	heads, err := CutFeeds(tx, f.Space, []protocol.FeedSeq{{Feed: f, Seq: after}})
	if err != nil {
		return protocol.FeedHead{}, err
	}
	return heads[0], nil
}

// CutFeeds takes the ops behind a number out of some feeds of a space, and rebuilds the sessions that they touched. It returns
// the heads of the feeds that were cut. The hazard of [GiveWay] applies.
func CutFeeds(tx session.Tx, space string, after []protocol.FeedSeq) ([]protocol.FeedHead, error) {
	c := newCutting(tx, space)
	for _, f := range after {
		if err := c.cut(f.Origin, f.Seq); err != nil {
			return nil, err
		}
	}
	heads, err := c.takeOut()
	if err != nil {
		return nil, err
	}
	touched, err := c.touched()
	if err != nil {
		return nil, err
	}
	return heads, rebuildAll(tx, space, touched)
}
