package drive

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrStranger says that a question came from a node that is no neighbour.
var ErrStranger = errors.New("not from a neighbour")

// Near is what an edge asks and tells its neighbours: the edges of its site, without
// the core. A question is an Attach with what the asker holds, the answer a Deliver
// with frames that it lacks. Nothing is promised, and nothing is repaired: what
// was not taken is lacking in the next question.
//
// An edge whose ops go to neighbours starts under a new origin, see [Adopt], and goes back
// to the last one only with a [Ticket]. The core would tell an edge that was restored from an
// older copy that more of its feed exists; without the core nobody may know, and numbers that
// neighbours have already, and others have written on, would be used again.
type Near struct {
	Node, Instance, Cluster string
	Everything              bool
	Spaces                  []string // that are carried, sorted

	left map[protocol.Feed]bool
}

// MaxNearOrigins is how many origins the spaces of a store may have together for neighbours
// to be synced with: a start that cannot [Resume] takes one in each space that is written, for
// good, and the rest of what fits into an attach is for the others.
const MaxNearOrigins = protocol.MaxFeedsPerAttach * 3 / 4

// Crowded gives the degraded mode of a node whose spaces have more than most origins
// together, none if they have not. In force, the node keeps its origin and leaves its
// neighbours alone.
func Crowded(r session.Reader, most int) (Problem, error) {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return Problem{}, err
	}
	count := 0
	for _, space := range spaces {
		heads, err := replica.Heads(r, space)
		if _, bad := apart(err); bad != nil { // damage is repaired later
			return Problem{}, bad
		}
		count += len(heads)
	}
	if count <= most {
		return Problem{}, nil
	}
	return Problem{"neighbours_off", fmt.Sprintf(
		"the spaces here have %d origins together, of %d that an edge can sync; neighbours are not synced with, since that takes "+
			"one at each crash unless keep_origin is set", count, protocol.MaxFeedsPerAttach)}, nil
}

var sharesKey = []byte("n/near")

// Shares reports whether a new origin is due because of neighbours: they are synced with
// now, or were in the run before. It keeps that in mind for the next start.
func Shares(tx session.Tx, near bool) (bool, error) {
	b, err := tx.Get(sharesKey)
	damage, err := apart(err)
	before := b != nil || damage != nil
	switch {
	case err != nil:
	case near:
		err = tx.Put(sharesKey, []byte{1})
	case before:
		err = tx.Delete(sharesKey)
	}
	if err != nil {
		return false, fmt.Errorf("remember neighbours: %w", err)
	}
	return near || before, nil
}

// Leave excludes a feed from what is taken from neighbours in this run: other
// content of it was met. The core decides which content stands, and a neighbour
// that was not told yet would bring back what was taken out.
func (n *Near) Leave(f protocol.Feed) {
	if n.left == nil {
		n.left = make(map[protocol.Feed]bool)
	}
	n.left[f] = true
}

// Excludes reports whether the feed of a frame was given to [Near.Leave].
func (n *Near) Excludes(f *protocol.Frame) bool { return n.left[f.Feed] }

// Ask makes a question of what the store holds. Feeds that are not to come are shown
// as held to their ends; spaces for which there is no room, or of which a record is
// damaged, as left. Origin is that under which the node writes: nobody sends that.
func (n *Near) Ask(r session.Reader, origin vclock.Origin, request uint64) (ask protocol.Attach, damage, err error) {
	spaces := n.Spaces
	if n.Everything {
		held, err := replica.Spaces(r)
		if err != nil {
			return ask, nil, err
		}
		spaces = slices.Compact(slices.Sorted(slices.Values(slices.Concat(spaces, held))))
	}
	ask = protocol.Attach{Request: request, Node: n.Node, Instance: n.Instance, Cluster: n.Cluster, Origin: origin,
		Everything: n.Everything && len(spaces) <= protocol.MaxSpacesPerNode}
	room := protocol.MaxFeedsPerAttach
	for _, space := range spaces[:min(len(spaces), protocol.MaxSpacesPerNode)] {
		feeds, err := n.heads(r, space)
		bad, err := apart(err)
		if err != nil {
			return ask, nil, fmt.Errorf("heads of %s: %w", space, err)
		}
		damage = cmp.Or(damage, bad)
		if bad != nil || len(feeds) > room {
			ask.Spaces = append(ask.Spaces, protocol.SpaceHeads{Space: space, Left: true})
			continue
		}
		room -= len(feeds)
		ask.Spaces = append(ask.Spaces, protocol.SpaceHeads{Space: space, Feeds: feeds})
	}
	return ask, damage, nil
}

// heads gives what a question shows of a space.
func (n *Near) heads(r session.Reader, space string) ([]protocol.OriginHead, error) {
	held, err := replica.Heads(r, space)
	if err != nil {
		return nil, err
	}
	var feeds []protocol.OriginHead
	for _, h := range held {
		if h.Seq > 0 && !n.left[h.Feed] {
			feeds = append(feeds, protocol.OriginHead{Origin: h.Origin, Head: h.Head})
		}
	}
	for f := range n.left {
		if f.Space == space {
			feeds = append(feeds, protocol.OriginHead{Origin: f.Origin, Head: protocol.Head{Seq: protocol.MaxSeq}})
		}
	}
	slices.SortStableFunc(feeds, func(a, b protocol.OriginHead) int { return cmp.Compare(a.Origin, b.Origin) })
	return feeds, nil
}

// Heard reads a question.
func (n *Near) Heard(data []byte) (protocol.Attach, error) {
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		return protocol.Attach{}, err
	}
	ask, ok := m.(protocol.Attach)
	switch {
	case !ok:
		return ask, fmt.Errorf("%T where a question belongs: %w", m, protocol.ErrUnexpected)
	case ask.Cluster != n.Cluster || ask.Node == n.Node:
		return ask, fmt.Errorf("%w: %.40q of %.40q", ErrStranger, ask.Node, ask.Cluster)
	}
	return ask, nil
}

// Lacks reads what the asker lacks of one space, in the order in which it came here.
// With wrote, spaces in which this node wrote since the question, only that is looked
// at. A feed in which the asker holds other content is left out. Without frames there
// is nothing.
func (n *Near) Lacks(r session.Reader, ask protocol.Attach, wrote []string) (
	frames []*protocol.Frame, damage, err error,
) {
	spaces := wrote
	if wrote == nil {
		if spaces, err = replica.Spaces(r); err != nil {
			return nil, nil, err
		}
	}
	for i := range spaces { // each time another one first, so that none waits for a busy one
		s, ok := asksFor(&ask, spaces[(i+int(ask.Request%uint64(len(spaces))))%len(spaces)])
		if !ok {
			continue
		}
		got, bad, err := n.lacks(r, s, ask.Origin, wrote != nil)
		if err != nil {
			return nil, nil, fmt.Errorf("read what %s lacks of %s: %w", ask.Node, s.Space, err)
		}
		if damage = cmp.Or(damage, bad); len(got) > 0 {
			return got, damage, nil
		}
	}
	return nil, damage, nil
}

// asksFor gives what a question shows of a space; false if nothing of it is wanted.
func asksFor(ask *protocol.Attach, space string) (protocol.SpaceHeads, bool) {
	i, shown := slices.BinarySearchFunc(ask.Spaces, space, func(s protocol.SpaceHeads, name string) int {
		return strings.Compare(s.Space, name)
	})
	if !shown {
		return protocol.SpaceHeads{Space: space}, ask.Everything
	}
	return ask.Spaces[i], !ask.Spaces[i].Left
}

func (n *Near) lacks(r session.Reader, s protocol.SpaceHeads, writes vclock.Origin, own bool) (
	frames []*protocol.Frame, damage, err error,
) {
	held, err := replica.Heads(r, s.Space)
	if damage, err = apart(err); damage != nil || err != nil {
		return nil, damage, err
	}
	behind := false
	after := make([]vclock.Dot, len(held))
	for i, h := range held {
		after[i] = vclock.Dot{Origin: h.Origin, Seq: h.Seq}
		if h.Origin == writes || own && h.Origin.Node() != n.Node {
			continue
		}
		theirs, ok, err := common(r, h, s.Feeds)
		bad, err := apart(err)
		if err != nil {
			return nil, nil, err
		}
		if damage = cmp.Or(damage, bad); ok && bad == nil && theirs < h.Seq {
			after[i].Seq, behind = theirs, true
		}
	}
	if !behind {
		return nil, damage, nil
	}
	frames, _, _, err = replica.Missing(r, s.Space, vclock.Of(after...),
		replica.Budget{Ops: protocol.MaxDeliverOps, Bytes: protocol.FrameBytesBudget})
	bad, err := apart(err)
	return frames[:min(len(frames), protocol.MaxDeliverFrames)], cmp.Or(damage, bad), err
}

// common is how far the asker holds a feed; false if what it holds is something else.
func common(r session.Reader, ours protocol.FeedHead, theirs []protocol.OriginHead) (vclock.Seq, bool, error) {
	i, shown := slices.BinarySearchFunc(theirs, ours.Origin, func(t protocol.OriginHead, o vclock.Origin) int {
		return cmp.Compare(t.Origin, o)
	})
	if !shown || theirs[i].Seq == 0 {
		return 0, true, nil
	}
	if theirs[i].Seq >= ours.Seq {
		return ours.Seq, true, nil
	}
	chain, ok, err := replica.ChainAt(r, ours.Feed, theirs[i].Seq)
	return theirs[i].Seq, ok && !chain.Differs(theirs[i].Chain), err
}

// WroteIn gives the spaces among those of feeds that moved in which this node wrote.
func (n *Near) WroteIn(moved []protocol.FeedHead) (spaces []string) {
	for _, h := range moved {
		if h.Origin.Node() == n.Node && !slices.Contains(spaces, h.Space) {
			spaces = append(spaces, h.Space)
		}
	}
	return spaces
}

// AnswerNear encodes frames as the answer to a question.
func AnswerNear(ask protocol.Attach, frames []*protocol.Frame) ([]byte, error) {
	return protocol.AppendMessage(nil, DeliverOf(protocol.Delivery{Attachment: ask.Request, N: 1}, frames))
}

// Told reads the answer to a question, and gives what of it may be taken, for [Ingest].
func (n *Near) Told(ask protocol.Attach, data []byte) ([]protocol.Frame, error) {
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		return nil, err
	}
	d, ok := m.(protocol.Deliver)
	if !ok || d.Attachment != ask.Request {
		return nil, fmt.Errorf("%T where an answer belongs: %w", m, protocol.ErrUnexpected)
	}
	return slices.DeleteFunc(d.Frames, func(f protocol.Frame) bool {
		return f.Origin == ask.Origin || n.left[f.Feed] || !n.carries(f.Space) || f.HasOutlines()
	}), nil
}

func (n *Near) carries(space string) bool {
	_, ok := slices.BinarySearch(n.Spaces, space)
	return ok || n.Everything
}

// Took says what became of frames that a neighbour gave, see [Ingest]. It returns what the
// edge half is told after the commit, how many ops were new, and what was wrong with
// frames that were refused: a neighbour may be mistaken, or lie.
func (n *Near) Took(frames []*protocol.Frame, done []replica.Ingested, refused []error) (
	ins []protocol.EdgeInput, ops int, wrong error,
) {
	for i, f := range frames {
		switch why := refused[i]; {
		case why == nil && done[i].Added > 0:
			ops += done[i].Added
			ins = append(ins, protocol.Brought{Feed: f.Feed, From: done[i].Head.Seq + 1 - vclock.Seq(done[i].Added)})
		case why == nil: // it came on another way
		case errors.Is(why, replica.ErrFork):
			n.Leave(f.Feed)
			wrong = errors.Join(wrong, why)
		case !errors.Is(why, replica.ErrGap): // a gap: the feed was cut back since the question
			wrong = errors.Join(wrong, why)
		}
	}
	return ins, ops, wrong
}
