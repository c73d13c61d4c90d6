package views

import (
	"cmp"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// The line is the session's order, except that tool results directly follow the message with their calls, whatever their branch or
// stamp. Each message appears exactly once.

// Group is a message and the results of its calls, in the order of the calls,
// several of one call by rank.
type Group struct {
	Head    Stop
	results []Stop
}

// Groups yields the groups of the line behind the message at slot, or before
// it, nearest first, when back is set. Slot 0 is the beginning, or with back the
// end. A result counts as the message whose call it closes.
func (rd *Reading) Groups(slot uint64, back bool) iter.Seq2[Group, error] {
	return func(yield func(Group, error) bool) {
		for at, err := range rd.From(slot, back) {
			if err != nil {
				yield(Group{}, err)
				return
			}
			g, ok, err := rd.GroupOf(at)
			if err != nil || ok && !yield(g, nil) {
				if err != nil {
					yield(Group{}, err)
				}
				return
			}
		}
	}
}

// GroupOf returns the group that a message heads. ok is false if the slot has no message, or one that belongs to another group.
func (rd *Reading) GroupOf(at Stop) (g Group, ok bool, err error) {
	kept, err := Piece(rd, session.MemoKey{Kind: pieceGroup, Slot: at.Slot}, func() (Group, int, error) {
		g, _, err := rd.ReadGroupAt(at.Slot)
		return g, BytesOf[Stop](len(g.results)) + (1+len(g.results))*(BytesOf[session.LogEntry](1)+OriginBytes), err
	})
	g = *kept
	g.Head.depth = at.depth
	return g, err == nil && g.Head.Entry != nil, err
}

// ReadGroupAt is [Reading.GroupOf] without the read cache.
func (rd *Reading) ReadGroupAt(slot uint64) (g Group, ok bool, err error) {
	at := Stop{Slot: slot}
	e, err := rd.entry(at.Slot)
	if err != nil || !e.Message {
		return Group{}, false, err
	}
	at.Entry = &e
	if caller, err := rd.StandsWith(&e); caller != 0 || err != nil {
		return Group{}, false, err
	}
	g.Head = at
	if e.Called && e.Caller == 0 {
		g.results, err = rd.Results(at.Slot)
	}
	return g, err == nil, err
}

// StandsWith returns the slot of the message that heads a result's group, or 0 for other messages. Groups do not nest: a result of a
// result keeps its own place.
func (rd *Reading) StandsWith(e *session.LogEntry) (uint64, error) {
	if e.Caller == 0 {
		return 0, nil
	}
	c, err := rd.entry(e.Caller)
	if err != nil || c.Caller != 0 {
		return 0, err
	}
	return e.Caller, nil
}

// Results returns the results that stand with the message at a slot.
func (rd *Reading) Results(slot uint64) ([]Stop, error) {
	list, err := session.ResultsAt(rd.Reader, rd.Space, rd.Session, slot)
	if err != nil {
		return nil, err
	}
	type ranked struct {
		session.CallResult
		Stop
		rank conflict.Rank
	}
	all := make([]ranked, len(list))
	for i, one := range list {
		e, err := rd.entry(one.Slot)
		if err != nil {
			return nil, err
		}
		if all[i].CallResult, all[i].Stop = one, (Stop{Slot: one.Slot, Entry: &e, Call: one.Index}); len(list) > 1 {
			if all[i].rank, err = session.RankAt(rd.Reader, rd.Space, e.Shown, nil); err != nil {
				return nil, err
			}
		}
	}
	slices.SortFunc(all, func(a, b ranked) int { return cmp.Or(cmp.Compare(a.Index, b.Index), a.rank.Compare(b.rank)) })
	stops := make([]Stop, len(all))
	for i := range all {
		stops[i] = all[i].Stop
	}
	return stops, nil
}

// line yields the messages of the line, as [Reading.Groups] does.
func (rd *Reading) line(slot uint64, back bool) iter.Seq2[Stop, error] {
	return func(yield func(Stop, error) bool) {
		slot, begun, err := rd.within(slot, back)
		if err != nil {
			yield(Stop{}, err)
			return
		}
		for _, at := range begun {
			if !yield(at, nil) {
				return
			}
		}
		for g, err := range rd.Groups(slot, back) {
			if err != nil {
				yield(Stop{}, err)
				return
			}
			if len(g.results) == 0 { // most groups, for which no list is made
				if !yield(g.Head, nil) {
					return
				}
				continue
			}
			for _, at := range g.stops(back) {
				if !yield(at, nil) {
					return
				}
			}
		}
	}
}

// stops lists the messages of a group.
func (g *Group) stops(back bool) []Stop {
	list := append([]Stop{g.Head}, g.results...)
	if back {
		slices.Reverse(list)
	}
	return list
}

// within returns the head of the group at slot, and the group's messages after slot, or with back before it.
func (rd *Reading) within(slot uint64, back bool) (head uint64, rest []Stop, err error) {
	if slot == 0 {
		return 0, nil, nil
	}
	head, err = rd.HeadOf(slot)
	if err != nil {
		return 0, nil, err
	}
	g, _, err := rd.GroupOf(Stop{Slot: head})
	if err != nil {
		return 0, nil, err
	}
	list := g.stops(back)
	at := slices.IndexFunc(list, func(s Stop) bool { return s.Slot == slot })
	return head, list[at+1:], nil
}

// HeadOf returns the slot of the message that heads the group of the one at slot.
func (rd *Reading) HeadOf(slot uint64) (uint64, error) {
	e, err := rd.entry(slot)
	if err != nil {
		return 0, err
	}
	caller, err := rd.StandsWith(&e)
	return cmp.Or(caller, slot), err
}
