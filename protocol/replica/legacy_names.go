package replica

import "github.com/causeway-sync/causeway/protocol"

// MaxReissue is the number of ops at which earlier releases refused to heal a fork.
//
// Deprecated: [Replica.Reissue] and [GiveWay] have no limit.
const MaxReissue = 2000

// FeedHead is a feed and how far it is held.
//
// Deprecated: use [protocol.FeedHead].
type FeedHead = protocol.FeedHead
