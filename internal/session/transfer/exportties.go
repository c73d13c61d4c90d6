package transfer

import (
	"cmp"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// Replies to one message can have the same stamp. Their origins then order them in the tree. An import has one origin, and
// writes the messages as they are listed, so it orders such replies as the listing does. But the listing follows what
// each author had seen, and may differ from the tree.
//
// The copy then gives these replies consecutive counters within their millisecond. All later ops of that millisecond make
// room, so whatever was earlier than something else stays earlier.

// tie is replies to one message that have the same stamp.
type tie struct {
	stamp clocksync.Stamp
	ids   []string // in the order of the tree
}

// swappedTies returns the ties that the listing has in another order than the tree. In most sessions it reads no message.
func (c *copying) swappedTies() (ties []tie, _ error) {
	if c.Head.Order() == session.Chat || len(c.ranked) > 0 { // [copying.ranks] leaves no tie
		return nil, nil
	}
	if err := c.LoadLine(); err != nil {
		return nil, err
	}
	runs := slices.SortedFunc(slices.Values(c.Head.Line.Runs), func(a, b conflict.Run) int {
		return cmp.Or(cmp.Compare(a.Parent, b.Parent), a.Rank.Compare(b.Rank))
	})
	asListed := func(a, b conflict.Run) int { return c.listed().Compare(a.From, b.From) }
	for from, to := 0, 0; from < len(runs); from = to {
		one := tie{stamp: runs[from].Rank.Stamp}
		for to < len(runs) && runs[to].Parent == runs[from].Parent && runs[to].Rank.Stamp.Compare(one.stamp) == 0 {
			to++
		}
		if slices.IsSortedFunc(runs[from:to], asListed) {
			continue
		}
		for _, run := range runs[from:to] {
			op, _, err := session.OutlineAt(c.Reader, c.Space, run.Rank.Dot)
			if err != nil {
				return nil, err
			}
			one.ids = append(one.ids, session.MessageID(&op))
		}
		ties = append(ties, one)
	}
	return ties, nil
}

// untied returns an op with the stamp that the copy gives it.
func (c *copying) untied(op *session.Op) *session.Op {
	shift := 0
	for _, t := range c.ties {
		switch {
		case t.stamp.Wall != op.Stamp.Wall:
		case t.stamp.Logical < op.Stamp.Logical:
			shift += len(t.ids) - 1
		case t.stamp.Logical == op.Stamp.Logical:
			if _, puts := op.Body.(session.Put); puts {
				shift += max(slices.Index(t.ids, session.MessageID(op)), 0)
			}
		}
	}
	if shift == 0 {
		return op
	}
	later := *op
	later.Stamp.Logical = uint16(min(int(op.Stamp.Logical)+shift, math.MaxUint16))
	return &later
}
