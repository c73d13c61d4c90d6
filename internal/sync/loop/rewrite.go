package loop

import (
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

// Rewrite changes under which origin the node writes, or what feeds hold, in one commit.
type Rewrite struct {
	Kind RewriteKind
	At   protocol.FeedSeq // what is behind it changes; empty: no feed does
	Why  string           // there is a new origin, for the operator
	// Do makes the change. It gives the feeds that end earlier, one that has grown, and a new
	// origin, if any.
	Do func(tx session.Tx, rep *replica.Replica, now replica.Now, id drive.Identity) (drive.Reissued, error)
}

// RewriteKind is what a [Rewrite] is for.
type RewriteKind uint8

// The kinds; see the functions of these names in package drive.
const (
	Renew RewriteKind = iota
	Reissue
	GiveWay
	GiveUp
)

// Rewriter is the store of a node that changes feeds.
type Rewriter interface {
	// Rewrite commits r. The host writes under the new origin from then on, and whoever
	// watches feeds goes on from where they end.
	Rewrite(r Rewrite, then func(drive.Reissued, error))
	// Lost is called when an op has been given up. Its record is sound again.
	Lost(g drive.GivingUp)
}

// Abandon replaces an op of our own that nobody has any more; see [drive.GiveUp]. It calls
// then with what was done, also if not all steps were.
func Abandon(host Rewriter, ask protocol.OpAsk, then func(drive.GivingUp)) {
	var g, next drive.GivingUp
	r := Rewrite{Kind: GiveUp, At: protocol.FeedSeq{Feed: ask.Feed, Seq: ask.Seq}, Why: "an op is damaged that no core node had"}
	r.Do = func(tx session.Tx, rep *replica.Replica, _ replica.Now, id drive.Identity) (drive.Reissued, error) {
		var err error
		if g.Origin == "" {
			if err := rep.Settle(tx); err != nil {
				return drive.Reissued{}, err
			}
			before := rep.Origin()
			if next, err = drive.GiveUp(tx, rep, id, ask); err != nil || next.Origin == before {
				return drive.Reissued{}, err
			}
			return drive.Reissued{Origin: next.Origin}, nil
		}
		if next, err = g.Go(tx); err != nil || !next.Done || next.Head.Seq == 0 {
			return drive.Reissued{}, err
		}
		return drive.Reissued{
			Cut:   []protocol.FeedHead{{Feed: next.Feed, Head: next.Cut}},
			Grown: protocol.FeedHead{Feed: next.Feed, Head: next.Head},
		}, nil
	}
	repeat(func(more func(bool)) {
		host.Rewrite(r, func(_ drive.Reissued, err error) {
			if err == nil {
				g = next
			}
			more(err == nil && !g.Done)
		})
	}, func() {
		if g.Done && g.Head.Seq > 0 { // else it came back meanwhile
			host.Lost(g)
		}
		then(g)
	})
}
