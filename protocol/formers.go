package protocol

import "slices"

// What a node writes depends on what it wrote before, also under earlier origins. If an earlier feed forks, both are made
// again, which is possible only as long as neither has left the node. So a feed of our own goes up only when a core store
// has the earlier ones of its space. The earlier feeds that no store is known to have are the space's formers.

// settled reports whether a core store is known to have a feed as we have it:
// then it cannot fork below its head any more.
func (f *upFeed) settled() bool {
	return !f.halted && f.settledThrough() >= f.head.Seq
}

// watchFormer notes a feed of an earlier origin of ours that is not settled, and
// has the stores asked for it.
func (e *Edge) watchFormer(at Instant, f *upFeed) {
	if f.own && f.Origin != e.cfg.Origin && !e.cfg.UploadOnly && !f.settled() && !f.watched {
		f.watched = true
		f.space.formers = append(f.space.formers, f)
		e.nextAsk = min(e.nextAsk, at)
	}
}

// dropFormer ends that when the feed is settled.
func (e *Edge) dropFormer(f *upFeed) {
	if f.watched && (f.settled() || f.Origin == e.cfg.Origin) {
		f.watched = false
		f.space.formers = slices.DeleteFunc(f.space.formers, func(g *upFeed) bool { return g == f })
	}
}

// waitsFor returns a feed of ours that has to get further before f may go up, or nil.
func (e *Edge) waitsFor(f *upFeed) *upFeed {
	if !f.own {
		return nil
	}
	if e.isEarly(f) {
		return e.feeds[f.behind.Feed]
	}
	if g := e.formerOf(f); g != nil && !e.isAwaited(f) {
		return g
	}
	return nil
}

// formerOf returns the latest former of the space that the node wrote before f, as far as that is known; nil if there is
// none. It is the last one to be settled, so f is looked at again only once.
func (e *Edge) formerOf(f *upFeed) (latest *upFeed) {
	for _, g := range f.space.formers {
		if !g.passed && (f.Origin == e.cfg.Origin || g.earlier(f)) && (latest == nil || latest.earlier(g)) {
			latest = g
		}
	}
	return latest
}

// earlier reports whether the node wrote under the origin of f before that of g,
// both of which it has left.
func (f *upFeed) earlier(g *upFeed) bool {
	if f.former == 0 && g.former == 0 {
		return f.began != 0 && f.began < g.began
	}
	return f.former < g.former
}
