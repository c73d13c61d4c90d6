package feedheads

import (
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/protocol"
)

// Changes collects the feeds whose heads have changed since the last Take. Commits may be noted in any order: a head that
// is older than a noted one is ignored. The zero value is ready. It is not safe for concurrent use.
type Changes struct {
	heads map[protocol.Feed]protocol.Head // the furthest of each feed
	moved map[protocol.Feed]struct{}      // since the last Take
	cut   map[protocol.Feed]protocol.Head // likewise: taken back to there
}

// Note takes down that a commit moved a feed to h; false if that is no news.
func (m *Changes) Note(f protocol.Feed, h protocol.Head) bool {
	if m.heads[f].Seq >= h.Seq {
		return false
	}
	m.Touch(f, h)
	return true
}

// Head gives what was noted of a feed last, a zero one if nothing was.
func (m *Changes) Head(f protocol.Feed) protocol.Head { return m.heads[f] }

// Seed says that the machine was told these heads at its start. A commit that
// was read then and is noted later is no news, and must be none: a head never
// goes back.
func (m *Changes) Seed(heads []protocol.FeedHead) {
	m.ready()
	if len(m.heads) == 0 { // a core node has millions of feeds
		m.heads = make(map[protocol.Feed]protocol.Head, len(heads))
	}
	for _, h := range heads {
		if m.heads[h.Feed].Seq <= h.Seq {
			m.heads[h.Feed] = h.Head
			delete(m.moved, h.Feed)
		}
	}
}

// Forget drops the heads of a space that are as in a checkpoint, unless Take has yet to give them.
func (m *Changes) Forget(space string, checkpoint []protocol.OriginHead) {
	for _, h := range checkpoint {
		f := protocol.Feed{Space: space, Origin: h.Origin}
		if _, moved := m.moved[f]; !moved && m.heads[f] == h.Head {
			delete(m.heads, f)
		}
	}
}

// Touch has a feed told again although it did not move from h: an op of it that
// could not be read was repaired ([repair.RestoreOp]), and a core node whose delivery
// ended there reads on.
func (m *Changes) Touch(f protocol.Feed, h protocol.Head) {
	m.ready()
	if m.heads[f].Seq < h.Seq {
		m.heads[f] = h
	}
	m.moved[f] = struct{}{}
}

func (m *Changes) ready() {
	if m.heads == nil {
		m.heads, m.moved = make(map[protocol.Feed]protocol.Head), make(map[protocol.Feed]struct{})
		m.cut = make(map[protocol.Feed]protocol.Head)
	}
}

// Take gives the feeds that moved since the last call with their latest heads,
// by space and origin.
func (m *Changes) Take() []protocol.FeedHead {
	if len(m.moved) == 0 {
		clear(m.cut)
		return nil
	}
	heads := make([]protocol.FeedHead, 0, len(m.moved))
	for f := range m.moved {
		heads = append(heads, protocol.FeedHead{Feed: f, Head: m.heads[f]})
	}
	clear(m.moved)
	clear(m.cut)
	slices.SortFunc(heads, func(a, b protocol.FeedHead) int { return a.Feed.Compare(b.Feed) })
	return heads
}

// Reset says that a feed was cut back to h.
func (m *Changes) Reset(f protocol.Feed, h protocol.Head) {
	m.ready()
	m.heads[f], m.cut[f] = h, h
	delete(m.moved, f)
}

// TakeCore is [Changes.Take] for a core half: the inputs that tell of what moved,
// feeds that were cut back first; none if nothing did.
func (m *Changes) TakeCore() []protocol.CoreInput {
	if len(m.moved) == 0 && len(m.cut) == 0 {
		return nil
	}
	var ins []protocol.CoreInput
	for _, f := range slices.SortedFunc(maps.Keys(m.cut), protocol.Feed.Compare) {
		ins = append(ins, protocol.Replaced{Feed: f, Head: m.cut[f]})
	}
	if heads := m.Take(); len(heads) > 0 {
		ins = append(ins, protocol.Advanced{Feeds: heads})
	}
	return ins
}
