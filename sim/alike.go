package sim

import (
	"slices"
	"sort"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// How far two disks hold the same ops of a feed.

// chain gives what a node's disk has as the chain of a feed at a number.
func (w *world) chain(n *node, f protocol.Feed, seq vclock.Seq) (c protocol.Chain, ok bool) {
	return chainIn(n.disk.mem, f, seq)
}

func chainIn(m *memstore.Mem, f protocol.Feed, seq vclock.Seq) (c protocol.Chain, ok bool) {
	err := m.View(func(r session.Reader) (err error) {
		if c, ok, err = replica.ChainAt(r, f, seq); err != nil { // if only the head is damaged, the op's record tells
			var rec session.Record
			rec, ok, err = session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq})
			c = rec.Chain
		}
		return err
	})
	return c, ok && err == nil
}

// agreed is up to which number two disks hold the same content of a feed.
func (w *world) agreed(a, b *node, f protocol.Feed) vclock.Seq {
	return w.alike(a.disk.mem, b.disk.mem, f, min(w.headSeq(a, f), w.headSeq(b, f)))
}

// aheadOfCore reports whether a node holds more of one of its own feeds in a space than some core node does.
func (w *world) aheadOfCore(n *node, space string) bool {
	var heads []protocol.FeedHead
	n.look(func(r session.Reader) (err error) {
		heads, err = replica.Heads(r, space)
		return err
	})
	return slices.ContainsFunc(heads, func(h protocol.FeedHead) bool {
		return own(n.name, h.Origin) && slices.ContainsFunc(w.cores, func(c *node) bool {
			return c.up && !c.gone && c.serves(space) && w.headSeq(c, h.Feed) < h.Seq
		})
	})
}

// alike is up to which number, most at the utmost, two storages hold the same
// content of a feed.
func (w *world) alike(a, b *memstore.Mem, f protocol.Feed, most vclock.Seq) vclock.Seq {
	compare := func(at vclock.Seq) (equal, known bool) {
		ours, ok := chainIn(a, f, at)
		theirs, also := chainIn(b, f, at)
		known = ok && also && ours != (protocol.Chain{}) && theirs != (protocol.Chain{})
		return known && ours == theirs, known
	}
	same := most
	for last := most; last > 0; last-- { // the last chain that both know stands for all before it
		equal, known := compare(last)
		if !known {
			continue
		}
		if !equal {
			same = vclock.Seq(sort.Search(int(last), func(i int) bool { // equal up to a number, and never again
				for at := vclock.Seq(i + 1); ; at++ { // behind a damaged record and within a fold, a later chain tells
					if equal, known := compare(at); known {
						return !equal
					}
				}
			}))
		}
		break
	}
	for at := same; at > 0 && w.plan.Retention > 0; at-- { // a fold at the end has no later chain
		if equal, _ := compare(at); equal {
			break
		}
		if w.foldedOther(a, b, f, at) || w.foldedOther(b, a, f, at) {
			same = at - 1
		}
	}
	return same
}

// foldedOther reports whether one storage has a fold where the other has an op of a session that nobody erased.
// A fold stands for ops of erased sessions only, so the two had other ops there.
func (w *world) foldedOther(folded, whole *memstore.Mem, f protocol.Feed, seq vclock.Seq) bool {
	if rec, ok := recordIn(folded, f, seq); !ok || rec.Fold == nil {
		return false
	}
	rec, ok := recordIn(whole, f, seq)
	if !ok || rec.Fold != nil {
		return false
	}
	op, err := session.DecodeOp(rec.Bytes)
	return err == nil && !w.erases[f.Space+"/"+op.Session]
}

// recordIn gives the record of an op, if a storage has it and can read it.
func recordIn(m *memstore.Mem, f protocol.Feed, seq vclock.Seq) (rec session.Record, ok bool) {
	err := m.View(func(r session.Reader) (err error) {
		rec, ok, err = session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq})
		return err
	})
	return rec, ok && err == nil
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
		list, err := w.headsAt(o, space)
		if err != nil {
			w.facts["excuse_unreadable"]++
		}
		for _, h := range list {
			origins = append(origins, h.Origin)
		}
	}
	slices.Sort(origins)
	heads = nil
	for _, o := range slices.Compact(origins) {
		f := protocol.Feed{Space: space, Origin: o}
		heads = append(heads, protocol.FeedHead{Feed: f, Head: protocol.Head{Seq: lengthOf(r, f)}})
	}
	return heads
}

// lengthOf is how many ops of a feed a storage holds. If the feed's head is damaged, they are counted.
func lengthOf(r session.Reader, f protocol.Feed) (seq vclock.Seq) {
	if h, err := replica.HeadOf(r, f); err == nil {
		return h.Seq
	}
	for {
		if _, ok, err := session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq + 1}); err == nil && !ok {
			return seq
		}
		seq++
	}
}

func (w *world) headsAt(n *node, space string) (heads []protocol.FeedHead, err error) {
	err = n.inspect(func(r session.Reader) error {
		heads, err = replica.Heads(r, space)
		return err
	})
	return heads, err
}
