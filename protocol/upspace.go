package protocol

import (
	"cmp"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// upSpace is what an [Edge] knows of a space. A feed is loaded, as an [upFeed], only while it has work or has just had some.
//
// Invariant: the baseline, overridden by listed, has the head of each feed. A feed that is not loaded is released up to
// its head if it is ours, and else confirmed up to there.
type upSpace struct {
	name     string
	baseline session.CheckpointID   // zero: none. See baseline.go
	known    []session.CheckpointID // [Checkpoint.Known] of the baseline; nil until that is read
	useless  session.CheckpointID   // a checkpoint that did not shorten the list
	listed   []OriginHead           // ascending by origin
	feeds    []*upFeed              // the loaded ones, ascending by origin
	formers  []*upFeed              // see formers.go
}

// space returns what is known of a space, which begins empty.
func (e *Edge) space(name string) *upSpace {
	s := e.spaces[name]
	if s == nil {
		s = &upSpace{name: name}
		e.spaces[name] = s
		i, _ := slices.BinarySearch(e.names, name)
		e.names = slices.Insert(e.names, i, name)
		if d := &e.down; d.state == joining || d.list.again != 0 {
			d.list.came = append(d.list.came, name)
		}
	}
	return s
}

// feed returns a feed that is about to be changed. A new one begins empty.
func (e *Edge) feed(feed Feed) *upFeed {
	f := e.load(feed)
	if f == nil {
		f = e.addFeed(feed)
	}
	e.touch(f)
	return f
}

func (e *Edge) addFeed(feed Feed) *upFeed {
	s := e.space(feed.Space)
	f := &upFeed{Feed: feed, space: s, own: feed.Origin.Node() == e.cfg.Node, next: 1, shown: e.ahead[feed]}
	delete(e.ahead, feed)
	e.feeds[feed] = f
	i, _ := slices.BinarySearchFunc(s.feeds, feed.Origin, compareOrigin)
	s.feeds = slices.Insert(s.feeds, i, f)
	if f.own {
		e.own[feed.Origin] = append(e.own[feed.Origin], f)
	}
	return f
}

// moveHead is the only way in which the head of a loaded feed changes.
func (e *Edge) moveHead(f *upFeed, h Head) {
	f.head = h
	f.space.setHead(OriginHead{Origin: f.Origin, Head: h})
	e.moved[f.Space] = true
}

// load returns a feed, and loads it if necessary. It returns nil if nothing of the feed is held.
func (e *Edge) load(feed Feed) *upFeed {
	if f := e.feeds[feed]; f != nil {
		return f
	}
	head := e.headOf(feed)
	if head.Seq == 0 {
		return nil
	}
	f := e.addFeed(feed)
	f.head, f.next = head, head.Seq+1
	if f.own {
		f.released, f.stored = head.Seq, head.Seq
	} else if e.confirms() {
		e.confirm.through[feed] = head.Seq
	}
	e.touch(f)
	return f
}

// loadAll loads all feeds of a space.
func (e *Edge) loadAll(s *upSpace) {
	e.dropBaseline(s)
	for _, h := range s.listed {
		e.load(Feed{Space: s.name, Origin: h.Origin})
	}
}

// Unload frees the memory of feeds that have had no work for a while, and takes new checkpoints as baselines. The driver
// calls it about once a second.
func (e *Edge) Unload(at Instant) {
	shrunk, before := map[*upSpace]bool{}, len(e.feeds)
	for feed, f := range e.feeds { // in any order: each for itself
		if !e.mayUnload(at, f) {
			continue
		}
		shrunk[f.space] = true
		delete(e.feeds, feed)
		delete(e.work.used, f)
		delete(e.confirm.through, feed)
		delete(e.confirm.witnesses, feed)
	}
	unloaded := func(f *upFeed) bool { return e.feeds[f.Feed] != f }
	for s := range shrunk {
		s.feeds = slices.Clone(slices.DeleteFunc(s.feeds, unloaded))
	}
	if len(e.feeds) < before {
		for origin, feeds := range e.own {
			e.own[origin] = slices.DeleteFunc(feeds, unloaded)
		}
		maps.DeleteFunc(e.own, func(_ vclock.Origin, feeds []*upFeed) bool { return len(feeds) == 0 })
	}
	if len(e.feeds) < before/2 { // a map keeps the room of deleted entries
		e.feeds, e.confirm.through = maps.Collect(maps.All(e.feeds)), maps.Collect(maps.All(e.confirm.through))
	}
	for _, name := range slices.Sorted(maps.Keys(e.moved)) {
		if e.carries(name) {
			e.rebase(e.spaces[name])
		}
	}
	clear(e.moved)
}

// mayUnload reports whether [Edge.load] would bring back all that matters of a feed.
func (e *Edge) mayUnload(at Instant, f *upFeed) bool {
	switch {
	case f.touched || at < f.filed.Later(e.cfg.AskEvery) || f.head.Seq == 0 || !e.carries(f.Space):
		return false
	case f.Origin == e.cfg.Origin || f.former != 0:
		return false
	case f.isBusy() || f.carry != 0 || len(f.claims) > 0 || f.watched || len(f.holdsUp) > 0 || f.shown > f.head.Seq:
		return false
	case f.halted || f.search != nil || f.passed || f.upheld != 0:
		return false
	case e.confirm.open[f.Feed] != 0 || e.confirm.unheld[f.Feed]:
		return false
	case f.own:
		return f.released == f.head.Seq
	}
	return !e.unconfirmed(f)
}

// InMemory counts the feeds that are loaded, and the heads that are listed because no baseline has them.
func (e *Edge) InMemory() (loaded, listed int) {
	for _, s := range e.spaces {
		listed += len(s.listed)
	}
	return len(e.feeds), listed
}

func compareOrigin[T interface{ origin() vclock.Origin }](entry T, o vclock.Origin) int {
	return cmp.Compare(entry.origin(), o)
}

// feedsOf returns the loaded feeds of a space, ascending by origin.
func (e *Edge) feedsOf(space string) []*upFeed {
	if s := e.spaces[space]; s != nil {
		return s.feeds
	}
	return nil
}
