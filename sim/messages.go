package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Oracles over the messages of nodes: what these say must agree with what the stores have.

// checkReceipts is an oracle: a receipt tells what its store holds (I16).
func (c *coreHalf) checkReceipts(m protocol.Message) {
	list, ok := m.(protocol.Receipts)
	if !ok {
		return
	}
	n := c.n
	for _, r := range list.Receipts {
		n.w.judged["receipts tell what is held (I16)"]++
		held, ok := n.w.chain(n, r.Feed, r.Seq)
		if ok && held == r.Chain || r.Seq == 0 || !ok && n.w.damaged(n, r.Feed, r.Seq) {
			continue
		}
		n.w.problem("receipts tell what is held (I16)", n.lane, "%s of %s is receipted up to %d, which is not held like that",
			r.Origin, r.Space, r.Seq)
	}
}

// lineOf is a space of an attachment.
type lineOf struct {
	attachment uint64
	space      string
}

// checkRead is an oracle: a node is sent no op twice over one attachment. Read is
// where the machine reads on, reached where it will have come then.
func (c *coreHalf) checkRead(m protocol.ReadMissing, reached vclock.Vector) {
	c.n.w.judged["nothing is delivered twice"]++
	line := lineOf{m.Attachment, m.Space}
	for o, seq := range c.reached[line].All() {
		if m.After.At(o) < seq {
			c.n.w.problem("nothing is delivered twice", c.n.lane, "%s of %s is read behind op %d, and was sent up to %d",
				o, m.Space, m.After.At(o), seq)
		}
	}
	c.reached[line] = reached
}

// resent is from where on a feed goes up again, and since when.
type resent struct {
	from vclock.Seq
	at   time.Duration
}

// noteResent notes what the edge half sends up again.
func (h *uplinkHost) noteResent(now time.Duration, facts []protocol.Fact) {
	for _, f := range facts {
		if r, ok := f.(protocol.Resending); ok {
			h.again[r.Feed] = resent{r.From, now}
		}
	}
}

// checkNew is an oracle: the stream does not take for a duplicate what goes up
// again because somebody lacks it.
func (n *node) checkNew(p protocol.Publish, id string) {
	n.w.judged["what is sent again is no duplicate"]++
	again := n.half.again[p.Feed]
	held, ok := n.area.streams[protocol.Partition(p.Space, partitions)].ids[id]
	if ok && again.from == p.From && held.at < again.at {
		n.w.problem("what is sent again is no duplicate", n.lane, "%s of %s from %d on goes up again as the message of %v",
			p.Origin, p.Space, p.From, held.at)
	}
}

// checkFormer is an oracle: what goes up follows nothing that its node wrote under
// an earlier origin and that no core store has. If that forks, both are made again.
// Ops of a later version are the world's own. What neighbours wrote after an op of ours
// may go up before it: their node, or any other, carries it when it can.
func (n *node) checkFormer(f *protocol.Frame) {
	n.w.judged["what a node wrote goes up in order"]++
	if n.hasSite() && !own(n.name, f.Origin) {
		return
	}
	for _, e := range f.Entries {
		l, err := n.w.listed(e.Bytes)
		if err != nil {
			continue
		}
		op := l.op
		for o, seq := range op.Deps.All() {
			former := protocol.Feed{Space: f.Space, Origin: o}
			if o == f.Origin || !own(n.name, o) || n.half.kept[former] || strings.Contains(string(o), laterOrigin) ||
				slices.ContainsFunc(n.w.cores, func(c *node) bool { return n.w.headSeq(c, former) >= seq }) {
				continue
			}
			if slices.ContainsFunc(n.w.cores, func(c *node) bool { return c.lostFeed(former) }) && n.w.except(coreLostFeed, former, seq) {
				continue // it had told what it held
			}
			if n.hasSite() && f.Origin != n.origin && n.w.headSeq(n, former) < seq {
				continue // a neighbour gave the op back without the one that it follows, which may be gone for good
			}
			n.w.problem("what a node wrote goes up in order", n.lane, "%v of %s goes up, and follows op %d of %s, which no core node has",
				op.Dot, f.Space, seq, o)
		}
	}
}
