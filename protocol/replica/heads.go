package replica

import (
	"bytes"
	"errors"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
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
	movedMost   = 8192    // feeds of a space; a node that catches up gets hundreds in each delivery
	movedLately = 64      // the last of these, among which no feed is noted twice
)

// Moved says that a feed has grown.
func (k *HeadCache) Moved(f protocol.Feed) {
	if c := k.spaces[f.Space]; c != nil {
		older := max(len(c.moved)-movedLately, 0)
		lately := slices.DeleteFunc(c.moved[older:], func(o vclock.Origin) bool { return o == f.Origin })
		c.moved = c.moved[:older+len(lately)]
		most := min(max(len(c.heads)/4, movedLately), movedMost) // to read more one by one costs as much as to read all
		c.moved = append(c.moved[max(len(c.moved)+1-most, 0):], f.Origin)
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
	k.heads += len(c.heads)
	if before != nil {
		c.moved, k.heads = before.moved, k.heads-len(before.heads)
	}
	if k.spaces == nil || k.heads > cachedMost {
		k.spaces, k.heads = make(map[string]*cachedHeads), len(c.heads)
	}
	k.spaces[space] = c
}

// catchUp reads the heads of feeds that have moved lately, until they account for all arrivals; false if they do not.
func (c *cachedHeads) catchUp(r session.Reader, space string, arrivals uint64) bool {
	added := map[vclock.Origin]protocol.Head{}
	for _, origin := range slices.Backward(c.moved) {
		if c.arrivals >= arrivals {
			break
		}
		head, err := HeadOf(r, protocol.Feed{Space: space, Origin: origin})
		before := added[origin]
		at, found := protocol.FindHead(c.heads, origin)
		if found {
			before = c.heads[at].Head
		}
		switch {
		case err != nil || head.Seq == 0 || head.Seq < before.Seq: // reading all heads meets the error again
			return false
		case found:
			c.heads[at].Head = head
		default:
			added[origin] = head
		}
		c.arrivals += uint64(head.Seq - before.Seq)
	}
	c.add(added)
	return c.arrivals == arrivals
}

// add puts the heads of new feeds into their places. It moves each of the others at most once.
func (c *cachedHeads) add(heads map[vclock.Origin]protocol.Head) {
	end := len(c.heads) // of those that are not yet in their places
	c.heads = slices.Grow(c.heads, len(heads))[:end+len(heads)]
	for i, origin := range slices.Backward(slices.Sorted(maps.Keys(heads))) {
		at, _ := protocol.FindHead(c.heads[:end], origin)
		copy(c.heads[at+i+1:], c.heads[at:end])
		c.heads[at+i], end = protocol.OriginHead{Origin: origin, Head: heads[origin]}, at
	}
}

// AppliedThrough returns the number up to which the ops of a feed are held, and none of them waits for its causes.
func AppliedThrough(r session.Reader, f protocol.Feed) (vclock.Seq, error) {
	head, err := HeadOf(r, f)
	if err != nil {
		return 0, err
	}
	prefix := session.WaitsPrefix(f.Space)
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return 0, err
		}
		id, _, _ := bytes.Cut(e.Key[len(prefix):], []byte{0})
		waiting, err := session.ParseWaitKey(f.Space, string(id), e.Key)
		if err != nil {
			return 0, err
		}
		if waiting.Origin == f.Origin {
			head.Seq = min(head.Seq, waiting.Seq-1)
		}
	}
	return head.Seq, nil
}
