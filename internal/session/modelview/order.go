package modelview

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// lateAnswer is an answer to a question that other questions followed at once.
type lateAnswer struct {
	question int                // index of the segment that ends with the question
	behind   uint64             // slot of the last question of the row
	slots    []conflict.Segment // of the answer, up to what a user said next
}

// orderAnswers puts the answers to questions that were asked in a row into the order of the questions.
//
// The second question is a reply to the first one. If it is answered first, or at the same time, the session
// lists Q1 Q2 A2 A1. A model is shown Q1 Q2 A1 A2.
func (v *modelView) orderAnswers() error {
	if v.Head.Order() == session.Chat || len(v.tree.Runs) == 0 {
		return nil
	}
	v.Segments = v.tree.Listed()
	line := slices.DeleteFunc(v.tree.Segments(), func(s conflict.Segment) bool { return !v.line.has(s.From) })
	parents := make(map[uint64]uint64, len(line)) // by the first slot of a segment
	for _, run := range v.tree.Runs {
		parents[run.From] = run.Parent
	}
	ending := make(map[uint64]int, len(line)) // index of the segment that ends at a slot
	listed := conflict.PositionsIn(v.Segments)
	var late []lateAnswer
	for i, seg := range line {
		ending[seg.To] = i
		if asked, ok := ending[parents[seg.From]]; ok && asked < i-1 {
			a, err := v.lateAnswerAt(line, parents, asked, i)
			if err != nil {
				return err
			}
			if len(a.slots) > 0 && listed.Compare(a.behind, seg.From) < 0 { // an answer never moves down
				late = append(late, a)
			}
		}
	}
	slices.SortStableFunc(late, func(a, b lateAnswer) int { return cmp.Compare(a.question, b.question) })
	for _, a := range slices.Backward(late) {
		v.Segments = movedBehind(v.Segments, a.slots, a.behind)
		v.moved = append(v.moved, a.slots...)
	}
	if v.Ending == nil {
		return nil
	}
	return v.dropLeadingAnswer(line, parents)
}

// dropLeadingAnswer takes the messages before the first question out of the segments of an ending. They may belong to an
// answer that begins before the ending, and move with that answer.
func (v *modelView) dropLeadingAnswer(line []conflict.Segment, parents map[uint64]uint64) error {
	answer, err := v.stretch(line, parents, false)
	if err != nil || len(answer) == 0 {
		return err
	}
	last := answer[len(answer)-1].To
	order := splitBehind(v.Segments, last)
	v.Segments = order[1+slices.IndexFunc(order, func(s conflict.Segment) bool { return s.To == last }):]
	return nil
}

// lateAnswerAt reads the answer that begins with segment i of the line and replies to the end of segment asked. It
// has no slots if that end is no question, or if no other question follows it.
func (v *modelView) lateAnswerAt(line []conflict.Segment, parents map[uint64]uint64, asked, i int) (lateAnswer, error) {
	a := lateAnswer{question: asked}
	if role, err := v.modelRole(line[i].From); err != nil || role != modelapi.Assistant {
		return a, err
	}
	if asks, _, err := v.asks(line[asked].To); err != nil || !asks {
		return a, err
	}
	row, err := v.stretch(line[asked+1:i], parents, true)
	if err != nil || len(row) == 0 {
		return a, err
	}
	a.behind = row[len(row)-1].To
	a.slots, err = v.stretch(line[i:], parents, false)
	return a, err
}

// stretch returns the leading slots of line whose messages descend from the first one, and are all questions or all not, as the flag says.
func (v *modelView) stretch(line []conflict.Segment, parents map[uint64]uint64, questions bool) (slots []conflict.Segment, err error) {
	for i, seg := range line {
		if i > 0 && !slices.ContainsFunc(slots, func(s conflict.Segment) bool { return s.To == parents[seg.From] }) {
			break
		}
		for slot := seg.From; slot <= seg.To; slot++ {
			asks, message, err := v.asks(slot)
			if err != nil || message && asks != questions {
				seg.To = slot - 1
				if seg.From <= seg.To {
					slots = append(slots, seg)
				}
				return slots, err
			}
		}
		slots = append(slots, seg)
	}
	return slots, nil
}

// asks reports whether a slot has a message in which a user speaks, and whether it has a message at all.
func (v *modelView) asks(slot uint64) (asks, message bool, err error) {
	role, err := v.modelRole(slot)
	if err != nil || role != modelapi.User {
		return false, role != "", err
	}
	speaks, err := views.Piece(&v.Reading, session.MemoKey{Kind: views.PieceAsks, Slot: slot}, func() (bool, int, error) {
		msg, _, err := v.PutAt(slot)
		return len(msg.Results) == 0 && !msg.IsItem(), 0, err
	})
	return *speaks, true, err
}

// modelRole returns the role that the message at a slot has for a model, or "" if the slot has no message.
func (v *modelView) modelRole(slot uint64) (string, error) {
	role, err := views.Piece(&v.Reading, session.MemoKey{Kind: views.PieceRole, Slot: slot}, func() (string, int, error) {
		e, err := session.LogEntryAt(v.Reader, v.Space, v.Session, slot)
		if err != nil || !e.Message {
			return "", 0, err
		}
		op, _, err := session.OutlineAt(v.Reader, v.Space, e.Shown)
		if put, ok := op.Body.(session.Put); ok {
			return modelapi.RoleFor(put.Role), 0, nil
		}
		return "", 0, err
	})
	return *role, err
}

// movedBehind returns the order with some of its slots right behind another slot.
func movedBehind(order, slots []conflict.Segment, behind uint64) []conflict.Segment {
	order = splitBehind(order, behind)
	for _, s := range slots {
		order = splitBehind(order, s.To)
	}
	var moved, rest []conflict.Segment
	for _, seg := range order {
		if slices.ContainsFunc(slots, func(s conflict.Segment) bool { return s.From <= seg.From && seg.To <= s.To }) {
			moved = append(moved, seg)
		} else {
			rest = append(rest, seg)
		}
	}
	at := slices.IndexFunc(rest, func(s conflict.Segment) bool { return s.To == behind })
	return slices.Insert(rest, at+1, moved...)
}

// splitBehind makes a slot the end of a segment.
func splitBehind(order []conflict.Segment, slot uint64) []conflict.Segment {
	i := slices.IndexFunc(order, func(s conflict.Segment) bool { return s.From <= slot && slot < s.To })
	if i < 0 {
		return order
	}
	rest := order[i]
	order[i].To, rest.From = slot, slot+1
	return slices.Insert(order, i+1, rest)
}
