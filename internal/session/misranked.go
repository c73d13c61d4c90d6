package session

import (
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// Misranked returns the conflicts of a session in which a value lost although its author had seen
// a write that outranks the winner. Only ops of an earlier version rank that low. If there is no
// such conflict, one order of the writes explains all winners.
//
// It reads all ops of the session if a value lost whose clock was not synced.
func Misranked(r Reader, space, session string) ([]Conflict, error) {
	doc, err := View(r, space, session)
	if err != nil {
		return nil, err
	}
	var found []Conflict
	var writes []Op
	for _, c := range doc.Conflicts {
		for _, lost := range c.Others {
			if c.Shown.dot.Seq == 0 || lost.dot.Seq == 0 { // not decided by rank
				continue
			}
			loser, err := wideAt(r, space, lost.dot)
			if err != nil {
				return nil, err
			}
			if loser.Stamp.Trust == clocksync.Synced { // stamps rise along causes; only the class could fall
				continue
			}
			winner, _, err := opAt(r, space, c.Shown.dot)
			if err == nil && writes == nil {
				writes, err = rankedOps(r, space, session)
			}
			if err != nil {
				return nil, err
			}
			if winner.outranks(&loser) && slices.ContainsFunc(writes, func(op Op) bool {
				return loser.Deps.Covers(op.Dot) && op.outranks(&winner)
			}) {
				found = append(found, c)
				break
			}
		}
	}
	return found, nil
}

func (op *Op) outranks(other *Op) bool {
	return conflict.Beats(conflict.Value{Dot: op.Dot, Stamp: op.Stamp}, conflict.Value{Dot: other.Dot, Stamp: other.Stamp})
}

// rankedOps returns dot and stamp of each op of a session that writes values which are shown by rank.
func rankedOps(r Reader, space, session string) ([]Op, error) {
	var list []Op
	for dot, err := range Uncovered(r, space, session, vclock.Vector{}) {
		if err != nil {
			return nil, err
		}
		op, _, err := opAt(r, space, dot)
		if err != nil {
			return nil, err
		}
		if ranked(op.Body) {
			list = append(list, Op{Dot: dot, Stamp: op.Stamp})
		}
	}
	return list, nil
}
