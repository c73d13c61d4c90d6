package replica

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// HeadCache remembers the heads of spaces, so that a read after a write looks up the feeds that have moved, and not all.
// The count of arrivals in the space tells whether those were all that grew. The zero value is ready.
//
// HAZARD: cutting a feed adds no arrival. Until [HeadCache.Forget] its head may be given as it was.
type HeadCache struct {
	spaces map[string]*cachedHeads
	heads  int // in all spaces, at most
}

type cachedHeads struct {
	arrivals uint64
	heads    []protocol.OriginHead // ascending by origin
	moved    []vclock.Origin       // lately, the last one at the end
}

// Bounds of a [HeadCache].
const (
	cachedLeast = 4       // heads of a space; fewer are read each time
	cachedMost  = 1 << 18 // heads of all spaces
	movedMost   = 64      // feeds of a space
)

// Moved says that a feed has grown.
func (k *HeadCache) Moved(f protocol.Feed) {
	if c := k.spaces[f.Space]; c != nil {
		c.moved = slices.DeleteFunc(c.moved, func(o vclock.Origin) bool { return o == f.Origin })
		c.moved = append(c.moved[max(len(c.moved)+1-movedMost, 0):], f.Origin)
	}
}

// Forget has all heads be read anew.
func (k *HeadCache) Forget() { *k = HeadCache{} }

// Heads gives the heads of the feeds of a space that have ops, by origin. They are valid until the next call.
// remembered says that not all were read.
func (k *HeadCache) Heads(r session.Reader, space string) (heads []protocol.OriginHead, remembered bool, err error) {
	state, unsure := loadSpace(r, space)
	if unsure != nil && !errors.Is(unsure, session.ErrCorrupt) {
		return nil, false, unsure
	}
	c := k.spaces[space]
	if c != nil && unsure == nil && c.catchUp(r, space, state.arrivals) {
		return c.heads, true, nil
	}
	delete(k.spaces, space)
	err = eachHead(r, space, func(origin []byte, h protocol.Head) {
		if h.Seq > 0 {
			heads = append(heads, protocol.OriginHead{Origin: vclock.Origin(origin), Head: h})
		}
	})
	if err != nil {
		return nil, false, err
	}
	if unsure == nil && len(heads) >= cachedLeast {
		k.keep(space, &cachedHeads{arrivals: state.arrivals, heads: heads}, c)
	}
	return heads, false, nil
}

// keep remembers the heads of a space in place of those before, which may be nil.
func (k *HeadCache) keep(space string, c, before *cachedHeads) {
	if k.heads += len(c.heads); before != nil {
		c.moved, k.heads = before.moved, k.heads-len(before.heads)
	}
	if k.spaces == nil || k.heads > cachedMost {
		k.spaces, k.heads = make(map[string]*cachedHeads), len(c.heads)
	}
	k.spaces[space] = c
}

// catchUp reads the heads of feeds that have moved lately, until they account for all arrivals; false if they do not.
func (c *cachedHeads) catchUp(r session.Reader, space string, arrivals uint64) bool {
	for _, origin := range slices.Backward(c.moved) {
		if c.arrivals >= arrivals {
			break
		}
		head, err := HeadOf(r, protocol.Feed{Space: space, Origin: origin})
		at, found := protocol.FindHead(c.heads, origin)
		switch {
		case err != nil || head.Seq == 0: // reading all heads meets the error again
			return false
		case !found:
			c.heads = slices.Insert(c.heads, at, protocol.OriginHead{Origin: origin})
		case head.Seq < c.heads[at].Seq:
			return false
		}
		c.arrivals += uint64(head.Seq - c.heads[at].Seq)
		c.heads[at].Head = head
	}
	return c.arrivals == arrivals
}
