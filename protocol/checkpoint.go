package protocol

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Checkpoint is the heads of the feeds of a space at some moment, under a name that all nodes know; see
// [session.Checkpoint]. An [Attach] and its answer name one, and list only the feeds that differ from it. So an origin
// that has ended costs nothing there. The zero value has no feeds, and shortens nothing.
//
// The name is a hash of the heads. Who has a checkpoint of that name gets back exactly the list that was shortened.
type Checkpoint struct {
	ID    session.CheckpointID
	Bases []session.CheckpointID // earlier ones, the latest first: no feed is longer in these
	Heads []OriginHead           // ascending by origin
}

// MaxKnownCheckpoints is how many checkpoints of a space an [Attach] names.
const MaxKnownCheckpoints = 16

// OpsOf counts the ops of feeds.
func OpsOf(heads []OriginHead) (ops uint64) {
	for i := range heads {
		ops += uint64(heads[i].Seq)
	}
	return ops
}

// Known names the checkpoint and its bases, as far as an [Attach] has room.
func (c Checkpoint) Known() []session.CheckpointID {
	if c.ID == (session.CheckpointID{}) {
		return nil
	}
	return append([]session.CheckpointID{c.ID}, c.Bases[:min(len(c.Bases), MaxKnownCheckpoints-1)]...)
}

// FindHead looks for an origin in a list that ascends by origin, as [slices.BinarySearch] does.
func FindHead(heads []OriginHead, o vclock.Origin) (at int, found bool) {
	return slices.BinarySearchFunc(heads, o, func(h OriginHead, o vclock.Origin) int { return cmp.Compare(h.Origin, o) })
}

// HeadOf returns the head of a feed in the checkpoint, or the zero head.
func (c Checkpoint) HeadOf(o vclock.Origin) Head {
	if at, found := FindHead(c.Heads, o); found {
		return c.Heads[at].Head
	}
	return Head{}
}

// Shorten leaves out the heads that are as in the checkpoint. It adds a zero head for each feed that only the
// checkpoint has. Both lists ascend by origin.
func (c Checkpoint) Shorten(heads []OriginHead) []OriginHead { return shorten(c, heads, sameHead) }

// Expand undoes [Checkpoint.Shorten].
func (c Checkpoint) Expand(short []OriginHead) []OriginHead { return expand(c, short, sameHead) }

// ShortenStates is [Checkpoint.Shorten] for an answer: it leaves out the feeds that both sides hold as in the checkpoint.
func (c Checkpoint) ShortenStates(states []FeedState) []FeedState { return shorten(c, states, agreed) }

// ExpandStates undoes [Checkpoint.ShortenStates].
func (c Checkpoint) ExpandStates(short []FeedState) []FeedState { return expand(c, short, agreed) }

func sameHead(h OriginHead) OriginHead { return h }

func agreed(h OriginHead) FeedState { return FeedState{OriginHead: h, Common: h.Head} }

// listed is an entry of a list of feeds.
type listed interface {
	comparable
	originHead() OriginHead
	origin() vclock.Origin
}

func (h OriginHead) originHead() OriginHead { return h }

// shorten takes out of a list each entry that entryOf gives for the checkpoint's head.
func shorten[T listed](c Checkpoint, list []T, entryOf func(OriginHead) T) (short []T) {
	rest := c.Heads
	for _, entry := range list {
		origin := entry.origin()
		for ; len(rest) > 0 && rest[0].Origin < origin; rest = rest[1:] {
			short = append(short, entryOf(OriginHead{Origin: rest[0].Origin}))
		}
		known := len(rest) > 0 && rest[0].Origin == origin
		if !known || entry != entryOf(rest[0]) {
			short = append(short, entry)
		}
		if known {
			rest = rest[1:]
		}
	}
	for _, h := range rest {
		short = append(short, entryOf(OriginHead{Origin: h.Origin}))
	}
	return short
}

func expand[T listed](c Checkpoint, short []T, entryOf func(OriginHead) T) []T {
	list, rest := make([]T, 0, len(c.Heads)+len(short)), c.Heads
	for _, entry := range short {
		h := entry.originHead()
		for ; len(rest) > 0 && rest[0].Origin < h.Origin; rest = rest[1:] {
			list = append(list, entryOf(rest[0]))
		}
		known := len(rest) > 0 && rest[0].Origin == h.Origin
		if known {
			rest = rest[1:]
		}
		if !known || h.Seq > 0 {
			list = append(list, entry)
		}
	}
	for _, h := range rest {
		list = append(list, entryOf(h))
	}
	return list
}
