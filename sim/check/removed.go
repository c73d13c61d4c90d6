package check

import (
	"fmt"
	"slices"
	"time"
)

// Opening an expired session again clears it in place. The writes that the opener had seen must be gone wherever the
// clearing has arrived, and all other writes are judged as usual.

// resolveRemoved finds the writes of [Seen.Removed].
func (s *session) resolveRemoved(v *view) {
	v.removed = newBitset(len(s.writes))
	for i := range v.seen.Removed {
		op := &v.seen.Removed[i]
		s.ofOp(op, v.removed.add)
		for _, r := range s.keyed[op.Key] { // ofOp leaves out a move whose key another request has too
			if r.do == Move && kindOf(op.Kind) == Move {
				v.removed.add(r.first)
			}
		}
	}
}

// judgeRemoved looks for removed writes that a view still shows.
func (s *session) judgeRemoved(j *judge, v *view) {
	for _, g := range v.sights {
		if g.write >= 0 && g.as != asRedacted && v.removed.has(g.write) {
			j.violate(fmt.Sprint("removed ", g.write, v.node, s.name), s.at(v, s.writes[g.write].req.calls...),
				"%s shows %s, which a clearing has removed", v.where(), s.describe(g.write))
		}
	}
}

// clearings returns the openings that have cleared the session.
func (s *session) clearings() []int32 {
	return slices.DeleteFunc(slices.Clone(s.opens), func(w int32) bool { return !s.writes[w].req.clears })
}

// mayBeCleared reports whether a clearing that began by a moment can have seen one of the writes.
func (s *session) mayBeCleared(writes []int32, by time.Duration) bool {
	return slices.ContainsFunc(s.clearings(), func(y int32) bool {
		r := s.writes[y].req
		return r.begin <= by && slices.ContainsFunc(writes, func(w int32) bool {
			return s.writes[w].req.begin <= r.end && (r.again > 0 || s.mayFollow(y, w))
		})
	})
}

// clearedInLaterEpoch reports whether a clearing may win against concurrent moves, because its author had seen more reopenings.
func (s *session) clearedInLaterEpoch(v *view, moves []int32) bool {
	epoch := 0
	for _, w := range s.moves {
		if v.removed.has(w) && s.writes[w].req.to == reopened {
			epoch++
		}
	}
	return !slices.ContainsFunc(moves, func(w int32) bool { return s.epochAtLeast(w) >= epoch })
}
