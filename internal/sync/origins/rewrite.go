package origins

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Rewrite changes under which origin the node writes, or what feeds hold, in one commit.
type Rewrite struct {
	Kind RewriteKind
	At   protocol.FeedSeq // what is behind it changes; empty: no feed does
	Why  string           // there is a new origin, for the operator; empty: that is no news
	// Do makes the change. It gives the feeds that end earlier, one that has grown, and a new
	// origin, if any.
	Do func(tx session.Tx, rep *replica.Replica, now replica.Now, id Identity) (Reissued, error)
}

// RewriteKind is what a [Rewrite] is for.
type RewriteKind uint8

// The kinds; see [Renew], [Reissue], [GiveWay], [uplink.Abandon], [uplink.Uplink.DeleteSpace] and [DropExpiries].
const (
	KindRenew RewriteKind = iota
	KindReissue
	KindGiveWay
	KindGiveUp
	KindDelete
	KindDropExpiries
)

// Rewriter is the store of a node that changes feeds.
type Rewriter interface {
	// Rewrite commits r. The host writes under the new origin from then on, and whoever
	// watches feeds goes on from where they end.
	Rewrite(r Rewrite, then func(Reissued, error))
	// Lost is called when ops have been given up. Their records are sound again. The host has the feeds and
	// the sessions of the space read again.
	Lost(l Loss)
}
