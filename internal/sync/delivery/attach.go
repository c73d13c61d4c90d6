package delivery

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/limits"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// AttachAsked adds to an attach what this store holds; ready tells whether it
// may be granted. Damage is a record at which the histories cannot be compared,
// to be repaired. After an error that wraps [session.ErrCorrupt] the attach
// stays without an answer: the node asks again.
func AttachAsked(r session.Reader, ask protocol.Attach, ready bool) (in protocol.AttachAsked, damage, err error) {
	return new(Reads).AttachAsked(r, ask, ready)
}

// AttachAsked is [AttachAsked]. It reads the heads and the checkpoint of a space once for all who attach.
func (k *Reads) AttachAsked(r session.Reader, ask protocol.Attach, ready bool) (in protocol.AttachAsked, damage, err error) {
	in = protocol.AttachAsked{Attach: ask, Ready: ready}
	fenced, damage := replica.Fenced(r)
	if damage != nil && !errors.Is(damage, session.ErrCorrupt) {
		return in, nil, damage
	}
	in.Fenced = slices.Contains(fenced, ask.Origin)
	asked := make(map[string][]protocol.OriginHead, len(ask.Spaces))
	named := make(map[string]protocol.Checkpoint)
	in.Attach.Spaces = slices.Clone(ask.Spaces)
	for i := range in.Attach.Spaces {
		s := &in.Attach.Spaces[i]
		c, bad, err := expandAsked(&k.checkpoints, r, s)
		if err != nil {
			return in, nil, err
		}
		asked[s.Space], named[s.Space], damage = s.Feeds, c, cmp.Or(damage, bad)
	}
	spaces := slices.Sorted(maps.Keys(asked))
	if ask.Everything {
		held, err := replica.Spaces(r)
		if err != nil {
			return in, nil, err
		}
		spaces = append(spaces, held...)
		slices.Sort(spaces)
		spaces = slices.Compact(spaces)
	}
	for _, space := range spaces {
		state, bad, err := k.stateOf(r, space, asked[space])
		if err != nil {
			return in, nil, err
		}
		in.Held = append(in.Held, state)
		also, err := k.addShort(r, &in, state, named[space])
		if err != nil {
			return in, nil, err
		}
		damage = cmp.Or(damage, bad, also)
	}
	return in, damage, nil
}

// addShort adds the short form of a state to an attach, if it has one.
func (k *Reads) addShort(r session.Reader, in *protocol.AttachAsked, state protocol.SpaceState, c protocol.Checkpoint) (damage, err error) {
	room := k.limits.Of(limits.FeedsPerAttach, protocol.MaxFeedsPerAttach)
	if len(c.Heads) == 0 && len(state.Feeds) <= room {
		return nil, nil
	}
	if _, carried := feedheads.AsksFor(&in.Attach, state.Space); !carried { // the node has not shown what it has of others
		return nil, nil
	}
	short, partial, damage, err := shortState(&k.checkpoints, r, in.Attach.Node, state, c, room)
	if in.Short == nil {
		in.Short = make(map[string]protocol.SpaceState)
	}
	if in.Short[state.Space] = short; partial {
		in.Partial++
	}
	return damage, err
}

// stateOf tells what this store holds of a space in view of what the other
// side holds.
func (k *Reads) stateOf(r session.Reader, space string, theirs []protocol.OriginHead) (
	state protocol.SpaceState, damage, err error,
) {
	state.Space = space
	heads, remembered, err := k.arrivals.Heads(r, space)
	if err != nil {
		return state, nil, err
	}
	state.Feeds = slices.Grow(state.Feeds, len(heads))
	for _, h := range heads {
		for len(theirs) > 0 && theirs[0].Origin < h.Origin { // both ascend
			theirs = theirs[1:]
		}
		held, shown := protocol.FeedHead{Feed: protocol.Feed{Space: space, Origin: h.Origin}, Head: h.Head}, protocol.Head{}
		if len(theirs) > 0 && theirs[0].Origin == h.Origin {
			shown = theirs[0].Head
		}
		if remembered && shown.Seq > 0 && shown != h.Head { // chains are compared, and the feed may just have been cut
			if held.Head, err = replica.HeadOf(r, held.Feed); err != nil {
				return state, nil, err
			}
		}
		f := protocol.FeedState{OriginHead: protocol.OriginHead{Origin: h.Origin, Head: held.Head}}
		common, folded, err := commonOf(r, held, min(held.Seq, shown.Seq))
		bad, err := storeread.SplitDamage(err)
		if err != nil {
			return state, nil, err
		}
		if damage = cmp.Or(damage, bad); bad == nil || folded {
			f.Common, f.Folded = common, folded
		}
		state.Feeds = append(state.Feeds, f)
	}
	return state, damage, nil
}

// commonOf gives the chain at a number that is held, or, if that is within a fold, before it.
// That may also be known beside an error about damage.
func commonOf(r session.Reader, held protocol.FeedHead, seq vclock.Seq) (common protocol.Head, folded bool, err error) {
	f := held.Feed
	switch seq { // the two usual cases need no further read
	case held.Seq:
		return held.Head, false, nil
	case 0:
		return protocol.Head{}, false, nil
	}
	if fold, folded, err := replica.Around(r, f, seq); folded || err != nil {
		return fold.Before, folded, err
	}
	chain, _, err := replica.ChainAt(r, f, seq)
	return protocol.Head{Seq: seq, Chain: chain}, false, err
}
