package neighbours

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrStranger says that a question came from a node that is no neighbour.
var ErrStranger = errors.New("not from a neighbour")

// Messages is what an edge asks and tells its neighbours: the edges of its site, without
// the core. A question is an Attach with what the asker holds, the answer a Deliver
// with frames that it lacks. Nothing is promised, and nothing is repaired: what
// was not taken is lacking in the next question.
type Messages struct {
	Node, Instance, Cluster string
	Everything              bool
	Spaces                  []string // that are carried, sorted

	readOnly    func(space string) bool // see [uplink.Config.ReadOnly]
	leaves      func(space string) bool // see [Config.Leaves]
	limits      *limits.Set
	leftOut     int // spaces for which the last question had no room
	left        map[protocol.Feed]bool
	contests    contests
	held        replica.HeadCache
	checkpoints feedheads.CheckpointCache
	known       map[string]map[string][]session.CheckpointID // by neighbour and space, as its last question named them
}

// knownNeighbours bounds those whose checkpoints are remembered.
const knownNeighbours = 256

// MaxNearOrigins is how many origins the spaces of a store may have together beyond their checkpoints, for
// neighbours to be synced with: each start takes one in each space that is written, and
// the rest of what fits into an attach is for the others.
const MaxNearOrigins = protocol.MaxFeedsPerAttach * 3 / 4

// Crowded gives the degraded mode of a node whose spaces have more than most origins
// beyond their checkpoints, none if they have not. In force, the node leaves its neighbours alone.
func Crowded(r session.Reader, most int) (health.Problem, error) {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return health.Problem{}, err
	}
	count := 0
	for _, space := range spaces {
		heads, _, err := new(replica.HeadCache).Heads(r, space)
		if _, bad := storeread.SplitDamage(err); bad != nil { // damage is repaired later
			return health.Problem{}, bad
		}
		latest, _, err := new(feedheads.CheckpointCache).Latest(r, space, protocol.OpsOf(heads))
		if err != nil {
			return health.Problem{}, err
		}
		count += min(len(heads), len(latest.Shorten(heads)))
	}
	if count <= most {
		return health.Problem{}, nil
	}
	return health.Problem{Name: "neighbours_off", Detail: fmt.Sprintf(
		"the spaces here have %d origins together beyond their checkpoints, of %d that an edge can sync; neighbours are not synced with",
		count, protocol.MaxFeedsPerAttach)}, nil
}

// Leave excludes a feed from what is taken from neighbours in this run: other
// content of it was met. The core decides which content stands, and a neighbour
// that was not told yet would bring back what was taken out.
func (n *Messages) Leave(f protocol.Feed) {
	if n.left == nil {
		n.left = make(map[protocol.Feed]bool)
	}
	n.left[f] = true
}

// Excludes reports whether the feed of a frame was given to [Messages.Leave], or its space was withdrawn.
func (n *Messages) Excludes(f *protocol.Frame) bool {
	return n.left[f.Feed] || n.leaves != nil && n.leaves(f.Space)
}

// Moved says that feeds have grown.
func (n *Messages) Moved(feeds []protocol.FeedHead) {
	for _, h := range feeds {
		n.held.Moved(h.Feed)
	}
}

// Cut says that ops were taken out of a feed.
func (n *Messages) Cut() { n.held.Forget() }

// Ask is [Messages.AskOf] for a neighbour of which nothing is known.
func (n *Messages) Ask(r session.Reader, origin vclock.Origin, request uint64) (ask protocol.Attach, damage, err error) {
	return n.AskOf(r, "", origin, request)
}

// AskOf makes a question to a neighbour of what the store holds. Feeds that are not to come are shown
// as held to their ends; spaces for which there is no room, or of which a record is
// damaged, as left. Origin is that under which the node writes: nobody sends that.
func (n *Messages) AskOf(r session.Reader, neighbour string, origin vclock.Origin, request uint64) (ask protocol.Attach, damage, err error) {
	spaces := n.Spaces
	if n.Everything {
		held, err := replica.Spaces(r)
		if err != nil {
			return ask, nil, err
		}
		spaces = slices.Compact(slices.Sorted(slices.Values(slices.Concat(spaces, held))))
	}
	if n.leaves != nil && !n.Everything {
		spaces = slices.DeleteFunc(slices.Clone(spaces), n.leaves)
	}
	most := n.limits.Of(limits.SpacesPerNode, protocol.MaxSpacesPerNode)
	ask = protocol.Attach{Request: request, Node: n.Node, Instance: n.Instance, Cluster: n.Cluster, Origin: origin,
		Everything: n.Everything && len(spaces) <= most}
	room := protocol.MaxFeedsPerAttach
	n.leftOut = max(len(spaces)-most, 0)
	for _, space := range spaces[:min(len(spaces), most)] {
		s, bad, err := n.shortHeads(r, space, n.known[neighbour][space], room)
		if err != nil {
			return ask, nil, fmt.Errorf("heads of %s: %w", space, err)
		}
		if s.Left && bad == nil {
			n.leftOut++
		}
		room, damage = room-len(s.Feeds), cmp.Or(damage, bad)
		ask.Spaces = append(ask.Spaces, s)
	}
	return ask, damage, nil
}

// shortHeads gives what a question shows of a space, in at most so many feeds. It is shortened by the first checkpoint that
// both have of those that the neighbour has named. If that is too long it is shortened by our latest one: a
// neighbour that lacks that one says nothing of the space. If that is too long as well, the space waits for the core.
func (n *Messages) shortHeads(r session.Reader, space string, theirs []session.CheckpointID, room int) (s protocol.SpaceHeads, damage, err error) {
	s = protocol.SpaceHeads{Space: space, Left: true}
	held, _, err := n.held.Heads(r, space)
	if damage, err = storeread.SplitDamage(err); damage != nil || err != nil {
		return s, damage, err
	}
	last, err := session.CheckpointsOf(r, space).Latest(protocol.OpsOf(held))
	if damage, err = storeread.SplitDamage(err); err != nil {
		return s, nil, err
	}
	latest, unread, err := n.checkpoints.First(r, space, last...)
	if err != nil {
		return s, nil, err
	}
	shared, bad, err := n.checkpoints.First(r, space, theirs...)
	for _, c := range []protocol.Checkpoint{shared, latest} {
		if feeds := n.withLeft(space, c.Shorten(held)); len(feeds) <= room {
			s = protocol.SpaceHeads{Space: space, Feeds: feeds, Checkpoint: c.ID}
			break
		}
	}
	s.Known = append(last, latest.Bases[:min(len(latest.Bases), protocol.MaxKnownCheckpoints-len(last))]...)
	return s, cmp.Or(damage, unread, bad), err
}

// withLeft shows the feeds that are not to come as held to their ends.
func (n *Messages) withLeft(space string, feeds []protocol.OriginHead) []protocol.OriginHead {
	for f := range n.left { // in any order: each finds its place
		if f.Space != space {
			continue
		}
		at, found := protocol.FindHead(feeds, f.Origin)
		if !found {
			feeds = slices.Insert(feeds, at, protocol.OriginHead{Origin: f.Origin})
		}
		feeds[at].Head = protocol.Head{Seq: protocol.MaxSeq}
	}
	return feeds
}

// Heard reads a question, and notes which checkpoints the neighbour has.
func (n *Messages) Heard(data []byte) (protocol.Attach, error) {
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
	if n.known == nil || len(n.known) > knownNeighbours {
		n.known = make(map[string]map[string][]session.CheckpointID)
	}
	known := make(map[string][]session.CheckpointID)
	for _, s := range ask.Spaces {
		if len(s.Known) > 0 {
			known[s.Space] = s.Known
		}
	}
	n.known[ask.Node] = known
	return ask, nil
}

// Lacks reads what the asker lacks of one space, in the order in which it came here.
// With wrote, spaces in which this node wrote since the question, only that is looked
// at. A space in which the asker holds another branch of a fork is left out. Without frames
// there is nothing.
func (n *Messages) Lacks(r session.Reader, ask protocol.Attach, wrote []string) (
	frames []*protocol.Frame, damage, err error,
) {
	spaces := wrote
	if wrote == nil {
		if spaces, err = replica.Spaces(r); err != nil {
			return nil, nil, err
		}
	}
	for i := range spaces { // each time another one first, so that none waits for a busy one
		s, ok := feedheads.AsksFor(&ask, spaces[(i+int(ask.Request%uint64(len(spaces))))%len(spaces)])
		if !ok || n.readOnly != nil && n.readOnly(s.Space) {
			continue
		}
		got, bad, err := n.lacks(r, s, ask.Origin, wrote != nil)
		if err != nil {
			return nil, nil, fmt.Errorf("read what %s lacks of %s: %w", ask.Node, s.Space, err)
		}
		damage = cmp.Or(damage, bad)
		if len(got) > 0 {
			return got, damage, nil
		}
	}
	return nil, damage, nil
}

func (n *Messages) lacks(r session.Reader, s protocol.SpaceHeads, writes vclock.Origin, own bool) (
	frames []*protocol.Frame, damage, err error,
) {
	differing, damage, err := n.differing(r, s)
	if err != nil {
		return nil, nil, err
	}
	var heads []protocol.OriginHead
	var after []vclock.Dot
	unsure := false
	for _, theirs := range differing {
		stands, ours, err := n.standingOf(r, s.Space, theirs)
		n.contest(protocol.Feed{Space: s.Space, Origin: theirs.Origin}, stands)
		bad, err := storeread.SplitDamage(err)
		damage = cmp.Or(damage, bad)
		if err != nil || stands == otherBranch {
			return nil, damage, err
		}
		unsure = unsure || stands == mayBeOtherBranch
		if stands == lacksMore && theirs.Origin != writes && (!own || theirs.Origin.Node() == n.Node) {
			heads = append(heads, protocol.OriginHead{Origin: theirs.Origin, Head: ours})
			after = append(after, vclock.Dot{Origin: theirs.Origin, Seq: theirs.Seq})
		}
	}
	heads = slices.DeleteFunc(heads, func(h protocol.OriginHead) bool { return unsure && h.Origin.Node() == n.Node })
	frames, err = replica.MissingOf(r, s.Space, heads, vclock.Of(after...),
		replica.Budget{Ops: protocol.MaxDeliverOps, Bytes: protocol.FrameBytesBudget, Frames: protocol.MaxDeliverFrames})
	bad, err := storeread.SplitDamage(err)
	return frames, cmp.Or(damage, bad), err
}

// differing gives the asker's heads of the feeds that the asker wants and that end elsewhere in the store, by origin. There
// are none if the question names a checkpoint that is not here.
func (n *Messages) differing(r session.Reader, s protocol.SpaceHeads) (theirs []protocol.OriginHead, damage, err error) {
	held, _, err := n.held.Heads(r, s.Space)
	if damage, err = storeread.SplitDamage(err); damage != nil || err != nil {
		return nil, damage, err
	}
	var c protocol.Checkpoint
	if s.Checkpoint != c.ID {
		if c, damage, err = n.checkpoints.First(r, s.Space, s.Checkpoint); c.ID != s.Checkpoint {
			return nil, damage, err
		}
	}
	theirs = slices.Clone(s.Feeds) // and those that it holds as in the checkpoint, but the store does not
	for _, h := range c.Shorten(held) {
		if _, listed := protocol.FindHead(s.Feeds, h.Origin); !listed {
			theirs = append(theirs, protocol.OriginHead{Origin: h.Origin, Head: feedheads.HeadIn(c.Heads, h.Origin)})
		}
	}
	theirs = slices.DeleteFunc(theirs, func(t protocol.OriginHead) bool {
		ours := feedheads.HeadIn(held, t.Origin)
		return ours.Seq == 0 || t.Head == ours || t.Seq == protocol.MaxSeq
	})
	slices.SortFunc(theirs, func(a, b protocol.OriginHead) int { return cmp.Compare(a.Origin, b.Origin) })
	return theirs, nil, nil
}

// WroteIn gives the spaces among those of feeds that moved in which this node wrote.
func (n *Messages) WroteIn(moved []protocol.FeedHead) (spaces []string) {
	for _, h := range moved {
		if h.Origin.Node() == n.Node && !slices.Contains(spaces, h.Space) {
			spaces = append(spaces, h.Space)
		}
	}
	return spaces
}

// AnswerNear encodes frames as the answer to a question.
func AnswerNear(ask protocol.Attach, frames []*protocol.Frame) ([]byte, error) {
	return protocol.AppendMessage(nil, protocol.DeliverOf(protocol.Delivery{Attachment: ask.Request, N: 1}, frames))
}

// Told reads the answer to a question, and gives what of it may be taken, for [ingest.InTx].
func (n *Messages) Told(ask protocol.Attach, data []byte) ([]protocol.Frame, error) {
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		return nil, err
	}
	d, ok := m.(protocol.Deliver)
	if !ok || d.Attachment != ask.Request {
		return nil, fmt.Errorf("%T where an answer belongs: %w", m, protocol.ErrUnexpected)
	}
	for i := range d.Frames {
		d.Frames[i].Voucher = nil // an edge stores vouchers unchecked, so it takes them only from the core
	}
	return slices.DeleteFunc(d.Frames, func(f protocol.Frame) bool {
		return f.Origin == ask.Origin || n.left[f.Feed] || !n.carries(f.Space) || f.HasOutlines()
	}), nil
}

func (n *Messages) carries(space string) bool {
	_, ok := slices.BinarySearch(n.Spaces, space)
	return ok || n.Everything
}

// Took says what became of frames that a neighbour gave, see [ingest.InTx]. It returns what the
// edge half is told after the commit, how many ops were new, and what was wrong with
// frames that were refused: a neighbour may be mistaken, or lie.
func (n *Messages) Took(frames []*protocol.Frame, done []replica.Ingested, refused []error) (
	ins []protocol.EdgeInput, ops int, wrong error,
) {
	for i, f := range frames {
		switch why := refused[i]; {
		case why == nil && done[i].Added > 0:
			ops += done[i].Added
			delete(n.contests, f.Feed) // our copy was a prefix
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
