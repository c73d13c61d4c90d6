package protocol

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// upSpace is what an [Edge] knows of a space.
type upSpace struct {
	feeds   []*upFeed // ascending by origin
	formers []*upFeed // see formers.go
}

// space returns what is known of a space, which begins empty.
func (e *Edge) space(name string) *upSpace {
	s := e.spaces[name]
	if s == nil {
		s = &upSpace{}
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
	f := e.feeds[feed]
	if f == nil {
		s := e.space(feed.Space)
		f = &upFeed{Feed: feed, space: s, own: feed.Origin.Node() == e.cfg.Node, next: 1, shown: e.ahead[feed]}
		delete(e.ahead, feed)
		e.feeds[feed] = f
		i, _ := slices.BinarySearchFunc(s.feeds, feed.Origin, compareOrigin)
		s.feeds = slices.Insert(s.feeds, i, f)
		if f.own {
			e.own[feed.Origin] = append(e.own[feed.Origin], f)
		}
	}
	e.touch(f)
	return f
}

func compareOrigin(f *upFeed, o vclock.Origin) int { return cmp.Compare(f.Origin, o) }

// feedsOf returns the feeds of a space, ascending by origin.
func (e *Edge) feedsOf(space string) []*upFeed {
	if s := e.spaces[space]; s != nil {
		return s.feeds
	}
	return nil
}
