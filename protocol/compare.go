package protocol

import "slices"

// compare takes what a core node says that it holds of some spaces, in the answer to a part. The states of m
// are those of [Edge.statesToCompare].
func (e *Edge) compare(at Instant, m Attached, out *EdgeOutput) {
	known := e.present(m.Store, m.Incarnation, out)
	if m.Part.N <= 1 {
		e.confirmAnew(out)
	}
	behind := e.behind(m)
	for _, s := range m.Spaces {
		e.forgotten(s, out)
		e.compareSpace(at, s, m, known, out)
	}
	for _, b := range behind { // clients may see these ops ahead of their spaces
		if b.Origin.Node() != e.cfg.Node {
			e.storeShows(m.Store, b.Feed, b.Seq, out)
		}
	}
}

// forgotten notes that a core holds a feed of the origin that we write under
// and of which we hold nothing: our storage was restored to before its first op.
// The core does not deliver it, because who writes a feed is thought to have it.
// Those of our former origins it delivers.
func (e *Edge) forgotten(s SpaceState, out *EdgeOutput) {
	for _, theirs := range s.Feeds {
		feed := Feed{Space: s.Space, Origin: theirs.Origin}
		if e.feeds[feed] != nil || theirs.Origin.Node() != e.cfg.Node {
			continue
		}
		e.ahead[feed] = max(e.ahead[feed], theirs.Seq)
		if theirs.Origin == e.cfg.Origin && theirs.Seq > 0 {
			out.fact(Regressed{Feed: feed, Theirs: theirs.Seq})
		}
	}
}

// behind lists what a core holds beyond us and sends: not what it has of spaces
// that we do not carry, nor of feeds in which it holds other content.
func (e *Edge) behind(m Attached) []FeedSeq {
	var list []FeedSeq
	for _, s := range m.Spaces {
		if !e.carries(s.Space) {
			continue
		}
		for _, theirs := range s.Feeds {
			f := e.feeds[Feed{Space: s.Space, Origin: theirs.Origin}]
			switch {
			case f == nil && theirs.Seq > 0, f != nil && theirs.Seq > f.head.Seq &&
				(theirs.Common.Seq != f.head.Seq || theirs.Common.Chain == f.head.Chain):
				list = append(list, FeedSeq{Feed{s.Space, theirs.Origin}, theirs.Seq})
			}
		}
	}
	return list
}

// compareSpace takes a core's heads of a space: as receipts for our feeds, as a
// test for forks, and as a list of what the core lacks.
func (e *Edge) compareSpace(at Instant, s SpaceState, m Attached, known bool, out *EdgeOutput) {
	for _, f := range inPart(m.Part, s.Space, e.feedsOf(s.Space)) {
		e.touch(f)
		var theirs FeedState
		if j, ok := slices.BinarySearchFunc(s.Feeds, f.Origin, compareOrigin); ok {
			theirs = s.Feeds[j]
		}
		f.shown = max(f.shown, theirs.Seq)
		e.storeLacks(at, f, theirs.Seq, out)
		if !e.carries(s.Space) && !f.own { // the attach did not show the feeds of others, so there is no chain to compare
			e.storeShows(m.Store, f.Feed, min(theirs.Seq, f.head.Seq), out)
		}
		if theirs.Common.Seq <= f.head.Seq && known {
			e.claim(at, f, claim{Head: theirs.Common, kind: held, store: m.Store, incarnation: m.Incarnation,
				hidden: f.own && theirs.Folded}, out)
		}
		switch {
		case theirs.Seq > f.head.Seq:
			e.regressed(f, theirs.Seq, out)
		case f.own && known && theirs.Seq > theirs.Common.Seq: // we wrote since we asked, and the core had ops there
			e.claim(at, f, claim{Head: theirs.Head, kind: held, store: m.Store, incarnation: m.Incarnation}, out)
		}
		if !e.cfg.Peer || !m.AskingPeers { // else it fetches the ops itself, and the streams need not take them again
			e.lacking(at, f, theirs.Seq, out)
		}
	}
}
