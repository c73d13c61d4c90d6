package sim

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/oracle"
	"github.com/causeway-sync/causeway/vclock"
)

// How far two disks hold the same ops of a feed.

// chain gives what a node's disk has as the chain of a feed at a number.
func (w *world) chain(n *node, f protocol.Feed, seq vclock.Seq) (c protocol.Chain, ok bool) {
	return oracle.ChainIn(n.disk.mem, f, seq)
}

// agreed is up to which number two disks hold the same content of a feed.
func (w *world) agreed(a, b *node, f protocol.Feed) vclock.Seq {
	same := oracle.CommonPrefix(a.disk.mem, b.disk.mem, f, min(w.headSeq(a, f), w.headSeq(b, f)))
	if w.history.Frees() {
		return oracle.TrimFolds(a.disk.mem, b.disk.mem, f, same, w.erases)
	}
	return same
}

// aheadOfCore reports whether a node holds more of one of its own feeds in a space than some core node does.
func (w *world) aheadOfCore(n *node, space string) bool {
	return slices.ContainsFunc(n.headsIn(space), func(h protocol.FeedHead) bool {
		return own(n.name, h.Origin) && slices.ContainsFunc(w.cores, func(c *node) bool {
			return c.up && !c.gone && c.serves(space) && w.headSeq(c, h.Feed) < h.Seq
		})
	})
}

// headsOf gives the feeds of a space that a node holds, with their numbers. Where
// a head is damaged, the feeds are those that anybody knows.
func (w *world) headsOf(n *node, r session.Reader, space string) []protocol.FeedHead {
	heads, err := replica.Heads(r, space)
	if err == nil {
		return heads
	}
	w.facts["excuse_unreadable"]++
	origins := []vclock.Origin{n.origin}
	for _, o := range w.nodes {
		for _, h := range o.headsIn(space) {
			origins = append(origins, h.Origin)
		}
	}
	slices.Sort(origins)
	heads = nil
	for _, o := range slices.Compact(origins) {
		f := protocol.Feed{Space: space, Origin: o}
		heads = append(heads, protocol.FeedHead{Feed: f, Seq: oracle.LengthOf(r, f)})
	}
	return heads
}
