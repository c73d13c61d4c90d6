package migrate

import (
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// misrankedConflicts returns the conflicts of a session in which a value lost although its author had seen
// a write that outranks the winner. Only ops of an earlier release rank that low. If there is no
// such conflict, one order of the writes explains all winners.
//
// It reads all ops of the session if a value lost whose clock was not synced.
func misrankedConflicts(r session.Reader, space, sessionID string) ([]session.Conflict, error) {
	doc, err := views.View(r, space, sessionID)
	if err != nil {
		return nil, err
	}
	var found []session.Conflict
	var writes []session.Op
	for _, c := range doc.Conflicts {
		for _, lost := range c.Others {
			shownBy, lostBy := session.VariantDot(c.Shown), session.VariantDot(lost)
			if shownBy.Seq == 0 || lostBy.Seq == 0 { // not decided by rank
				continue
			}
			loser, err := session.WideAt(r, space, lostBy)
			if err != nil {
				return nil, err
			}
			if loser.Stamp.Trust == clocksync.Synced { // stamps rise along causes; only the class could fall
				continue
			}
			winner, _, err := session.OpAt(r, space, shownBy)
			if err == nil && writes == nil {
				writes, err = rankedOps(r, space, sessionID)
			}
			if err != nil {
				return nil, err
			}
			if outranks(&winner, &loser) && slices.ContainsFunc(writes, func(op session.Op) bool {
				return loser.Deps.Covers(op.Dot) && outranks(&op, &winner)
			}) {
				found = append(found, c)
				break
			}
		}
	}
	return found, nil
}

func outranks(op *session.Op, other *session.Op) bool {
	return conflict.Beats(conflict.Value{Dot: op.Dot, Stamp: op.Stamp}, conflict.Value{Dot: other.Dot, Stamp: other.Stamp})
}

// rankedOps returns dot and stamp of each op of a session that writes values which are shown by rank.
func rankedOps(r session.Reader, space, sessionID string) ([]session.Op, error) {
	var list []session.Op
	for dot, err := range views.Uncovered(r, space, sessionID, vclock.Vector{}) {
		if err != nil {
			return nil, err
		}
		op, _, err := session.OpAt(r, space, dot)
		if err != nil {
			return nil, err
		}
		if session.IsRanked(op.Body) {
			list = append(list, session.Op{Dot: dot, Stamp: op.Stamp})
		}
	}
	return list, nil
}
