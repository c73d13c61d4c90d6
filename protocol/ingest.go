package protocol

import (
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/vclock"
)

// coreFeed is a feed of which the store lacks ops. The core half keeps nothing of other feeds: each input brings the
// heads that it needs.
type coreFeed struct {
	Feed
	held    vclock.Seq // by the store
	gap     vclock.Seq // a frame from here on was seen
	tries   int        // wants sent for this gap
	claimed bool       // the gap was told by an attached node, not seen in the stream
}

// advanced takes new heads in: it sends receipts to the authors of the feeds,
// and notes that attached nodes lack what came.
func (c *Core) advanced(in Advanced, out *CoreOutput) error {
	for _, h := range in.Feeds {
		if h.Seq > MaxSeq {
			return fmt.Errorf("advanced %s %s to %d: %w", h.Space, h.Origin, h.Seq, ErrDisorder)
		}
	}
	var receipts []Receipt
	for _, h := range in.Feeds {
		if f := c.feeds[h.Feed]; f != nil {
			f.held = max(f.held, h.Seq)
			if f.held+1 >= f.gap {
				c.closeGap(f)
			}
		}
		c.markMissing(h)
		receipts = append(receipts, c.receipt(h.Feed, h.Head))
	}
	slices.SortStableFunc(receipts, func(a, b Receipt) int {
		return strings.Compare(a.Origin.Node(), b.Origin.Node())
	})
	for len(receipts) > 0 {
		node, n := receipts[0].Origin.Node(), 1
		for n < len(receipts) && receipts[n].Origin.Node() == node && !c.cfg.Limits.Full(limits.Receipts, n, MaxReceipts) {
			n++
		}
		out.send(ToReceiving, node, Receipts{Receipts: receipts[:n:n]})
		receipts = receipts[n:]
	}
	return nil
}

// replaced takes a feed's head back. Nodes that were sent more of it than is
// held now attach anew, and say what they hold of the ops that were taken out.
func (c *Core) replaced(in Replaced, out *CoreOutput) {
	if f := c.feeds[in.Feed]; f != nil {
		f.held = min(f.held, in.Seq)
	}
	for _, a := range c.takers(in.Space) {
		if a.lines[in.Space].mayReach(in.Origin, in.Seq+1) {
			out.send(ToNode, a.node, Detach{Attachment: a.id})
			c.drop(a, "feed cut", out)
		}
	}
}

func (c *Core) receipt(f Feed, h Head) Receipt {
	return Receipt{Feed: f, Head: h, Store: c.cfg.Node, Incarnation: c.cfg.Incarnation}
}

// markMissing notes for everybody attached that the feed has grown. Who writes
// the feed at present has it.
func (c *Core) markMissing(f FeedHead) {
	for _, a := range c.spaces[f.Space] {
		a.feedGrew(f)
		c.offer(a)
	}
	for _, a := range c.everything {
		if c.withholds(a, f.Space) || !a.listed.has(f.Feed) { // a later part finds what the node lacks
			continue
		}
		if a.lines[f.Space] == nil {
			c.addLine(a, f.Space, vclock.Vector{})
		}
		a.feedGrew(f)
		c.offer(a)
	}
}

// frameSeen judges a frame off the op stream.
func (c *Core) frameSeen(at Instant, in FrameSeen, out *CoreOutput) error {
	if in.From == 0 || in.To < in.From || in.To > MaxSeq {
		return fmt.Errorf("frame seen %s %s %d to %d: %w", in.Space, in.Origin, in.From, in.To, ErrMalformed)
	}
	held := in.Held
	if in.From <= held.Seq+1 && in.Meet != min(held.Seq, in.To) {
		return fmt.Errorf("frame seen %s %s compared at %d: %w", in.Space, in.Origin, in.Meet, ErrDisorder)
	}
	switch {
	case in.From > held.Seq+1:
		out.Verdict = Gap
		c.openGap(at, in, held.Seq, out)
	case in.Ours.Differs(in.Theirs):
		out.Verdict = Fork
		c.fenced[in.Origin] = true
		out.fact(Equivocation{Feed: in.Feed, Seq: in.Meet, Ours: in.Ours, Theirs: in.Theirs})
		out.send(ToReceiving, in.Origin.Node(), Receipts{Receipts: []Receipt{c.receipt(in.Feed, held)}})
	case in.To <= held.Seq:
		out.Verdict = Duplicate
		// Whoever sent it again may have missed the receipt.
		out.send(ToReceiving, in.Origin.Node(), Receipts{Receipts: []Receipt{c.receipt(in.Feed, held)}})
	default:
		out.Verdict = Accept
	}
	return nil
}

func (c *Core) openGap(at Instant, in FrameSeen, held vclock.Seq, out *CoreOutput) {
	if c.feeds[in.Feed] != nil {
		return
	}
	out.fact(GapFound{Feed: in.Feed, Held: held, From: in.From})
	if c.cfg.Limits.Full(limits.Wants, c.wants.len(), MaxWants) {
		return // a later frame of the feed shows the gap again
	}
	f := &coreFeed{Feed: in.Feed, held: held, gap: in.From}
	c.feeds[f.Feed] = f
	c.wants.set(f, at)
}

// claimed notes that an attached node holds more of a feed than this store,
// and did not write it. As a rule the rest comes up the stream in a moment. If
// it does not, because the stream hid it from us and shows it to others, the
// nodes are asked to send it again; after some tries the claim is forgotten.
func (c *Core) claimed(at Instant, feed Feed, held, through vclock.Seq) {
	if through <= held || c.feeds[feed] != nil || c.cfg.Limits.Full(limits.Wants, c.wants.len(), MaxWants) {
		return
	}
	f := &coreFeed{Feed: feed, held: held, gap: through + 1, tries: c.cfg.WantSpread, claimed: true}
	c.feeds[feed] = f
	c.wants.set(f, at.Later(2*c.cfg.WantEvery))
}

// maxClaimWants is how often what a node claims to hold is asked for.
const maxClaimWants = 8

func (c *Core) closeGap(f *coreFeed) {
	delete(c.feeds, f.Feed)
	c.wants.remove(f)
}

// AskingPeers says whether the core node is fetching from the other core nodes what it may lack. Meanwhile it asks no
// other node for ops, because the line of an edge is the dearest source.
type AskingPeers struct{ Is bool }

func (AskingPeers) isCoreInput() {}

// pumpWants asks for what is missing: first who wrote it, later everybody
// attached who takes the space, and the other core nodes.
func (c *Core) pumpWants(at Instant, out *CoreOutput) {
	for !c.askingPeers && c.wants.due(at) {
		f := c.wants.take()
		if f.claimed && f.tries >= c.cfg.WantSpread+maxClaimWants {
			c.closeGap(f)
			continue
		}
		m := Want{Feed: f.Feed, From: f.held + 1}
		author := f.Origin.Node()
		out.send(ToReceiving, author, m)
		if f.tries >= c.cfg.WantSpread {
			if c.cfg.Stores > 1 {
				out.send(ToAllCores, "", m)
			}
			for _, a := range c.takers(f.Space) {
				if a.node != author {
					out.send(ToReceiving, a.node, m)
				}
			}
		}
		pause := min(c.cfg.WantEvery<<min(f.tries, 10), c.cfg.WantMax)
		f.tries++
		c.wants.set(f, at.Later(pause))
	}
}

func (c *Core) headsAsked(m HeadsAsked, out *CoreOutput) {
	var list []Receipt
	for _, h := range m.Held {
		list = append(list, c.receipt(h.Feed, h.Head))
	}
	for part := range slices.Chunk(list, c.cfg.Limits.Of(limits.Receipts, MaxReceipts)) {
		out.send(ToReceiving, m.Node, Receipts{Receipts: part})
	}
}
