package backlog

import (
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Unconfirmed lists the feeds that may have ops in the backlog, so that the backlog is counted without reading all feeds.
// The zero value is empty.
//
// Invariant: a feed whose head is beyond [Acks.Stored] is listed, if its owner reports each change of either.
type Unconfirmed struct {
	spaces map[string]map[vclock.Origin]vclock.Seq // no head is beyond its number
}

// Note says that the head of a feed may be as far as head, and that its backlog begins behind stored. A listed feed
// stays until stored has reached the furthest head that was noted, so heads may be noted in any order.
func (u *Unconfirmed) Note(f protocol.Feed, head, stored vclock.Seq) {
	feeds := u.spaces[f.Space]
	head = max(head, feeds[f.Origin])
	if head <= stored {
		delete(feeds, f.Origin)
		if len(feeds) == 0 {
			delete(u.spaces, f.Space)
		}
		return
	}
	if u.spaces == nil {
		u.spaces = map[string]map[vclock.Origin]vclock.Seq{}
	}
	if feeds == nil {
		feeds = map[vclock.Origin]vclock.Seq{}
		u.spaces[f.Space] = feeds
	}
	feeds[f.Origin] = head
}

// Origins returns the listed feeds of a space, sorted.
func (u *Unconfirmed) Origins(space string) []vclock.Origin {
	return slices.Sorted(maps.Keys(u.spaces[space]))
}
