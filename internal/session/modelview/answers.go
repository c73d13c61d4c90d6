package modelview

import (
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// One answer of OpenAI's Responses is stored as several messages, one for each item. This file finds out which
// messages of a page make one answer, and where a piece of an answer is missing.

// joins reports whether t and the message before it are items of one answer.
func (t *readyMessage) joins(before *readyMessage) bool {
	if !t.item || !before.item || t.parent != before.id {
		return false
	}
	if before.calls == nil {
		return true
	}
	// A result in the ledger is no message, so the next answer has the call as its parent too. But ops lie between them.
	earlier, err := session.ParseVersion(before.version)
	version, bad := session.ParseVersion(t.version)
	next := vclock.Dot{Origin: before.dot.Origin, Seq: before.dot.Seq + 1}
	return err == nil && bad == nil && t.dot == next && earlier.Beyond.With(next).Includes(version.Beyond)
}

// follows reports whether t replies to the message before it or to one of its results, and no result is missing or edited.
func (t *readyMessage) follows(before *readyMessage) bool {
	if before.calls == nil {
		return t.parent == before.id
	}
	c := before.calls
	return len(c.open) == 0 && !c.edited && (t.parent == before.id || slices.Contains(c.closedBy, t.parent))
}

// wholeAnswers makes one unit of the items of each answer, so that a turn is cut between answers. The units of turn
// are nearest first. The last answer has to be shown, so its unit grows only while it fits into room, or by
// calls that are still to be run.
func wholeAnswers(turn []unit, room int) []unit {
	if begun := slices.IndexFunc(turn, func(u unit) bool { return u.speaks }); begun >= 0 {
		room -= turn[begun].tokens
	}
	var out []unit
	for _, u := range turn {
		n := len(out)
		if n == 0 || !out[n-1].list[0].joins(&u.list[len(u.list)-1]) || n == 1 && out[0].tokens+u.tokens > room && !u.hasOpenCalls() {
			out = append(out, u)
			continue
		}
		u.unitBody = u.followedBy(out[n-1].unitBody)
		out[n-1] = u
	}
	return out
}

func (u *unitBody) hasOpenCalls() bool {
	return slices.ContainsFunc(u.list, func(t readyMessage) bool { return t.calls != nil && len(t.calls.open) > 0 })
}

// followedBy returns a unit with the messages of both.
func (u *unitBody) followedBy(next *unitBody) *unitBody {
	both := *u
	both.list, both.extent = slices.Concat(u.list, next.list), u.plus(next.extent)
	both.source = make([]modelMessage, len(both.list)) // a message that has none keeps its place
	copy(both.source, u.source)
	copy(both.source[len(u.list):], next.source)
	return &both
}

// relate returns the steps of a page, each with its relation to the earlier steps.
func (v *modelView) relate(units []unit) (steps []modelapi.Placed, err error) {
	steps = make([]modelapi.Placed, 0, len(units))
	shown := shownMessages{list: make([]*readyMessage, 0, len(units))}
	for _, u := range units {
		for i := range u.list {
			t := &u.list[i]
			step := modelapi.Placed{Prepared: &t.form, Prompt: t.prompt, InPlace: v.q.SystemInPlace, Apart: t.parent != ""}
			if n := len(steps); n > 0 {
				step.Joins, step.Apart = t.joins(shown.list[n-1]), !t.follows(shown.list[n-1])
			}
			if step.Gap = t.role != modelapi.System && t.parent != "" && !shown.has(t.parent); step.Gap && t.item {
				if step.Gap, err = v.inAnswer(t.parent); v.skips(err) {
					step.Gap = true
				} else if err != nil {
					return nil, err
				}
			}
			steps, shown.list = append(steps, step), append(shown.list, t)
		}
	}
	return steps, nil
}

// shownMessages are the first messages of a page.
type shownMessages struct {
	list    []*readyMessage
	ids     map[string]bool // of those before indexed, and of their results
	indexed int
}

// has reports whether a message or one of its results has an id. Nearly always it is the last message, which needs no index.
func (s *shownMessages) has(id string) bool {
	if n := len(s.list); n > 0 && (s.list[n-1].id == id || slices.Contains(s.list[n-1].closedBy(), id)) {
		return true
	}
	for ; s.indexed < len(s.list); s.indexed++ {
		if s.ids == nil {
			s.ids = map[string]bool{}
		}
		t := s.list[s.indexed]
		s.ids[t.id] = true
		for _, result := range t.closedBy() {
			s.ids[result] = true
		}
	}
	return s.ids[id]
}

// inAnswer reports whether the model or a tool wrote the message of an id.
func (v *modelView) inAnswer(id string) (bool, error) {
	in, err := views.Piece(&v.Reading, session.MemoKey{Kind: views.PieceInAnswer, Name: id}, func() (bool, int, error) {
		at, ok, err := v.Find(id)
		if err != nil || !ok {
			return false, 0, err
		}
		role, err := v.modelRole(at.Slot)
		return role == modelapi.Assistant || role == modelapi.Tool, 0, err
	})
	return *in, err
}

// lastSaid returns the messages with which a page ends, last first: the last one that is not of the system, the other
// items of its answer, and the ends of answers to the questions right before its own. Their calls are still to be run.
func (v *modelView) lastSaid(units []unit) (list []*readyMessage) {
	var after *readyMessage
	ends := false
	repliedTo := map[string]bool{}
	for i := range slices.Backward(units) {
		slot := units[i].place.Slot
		moved := slices.ContainsFunc(v.moved, func(s conflict.Segment) bool { return s.From <= slot && slot <= s.To })
		for j := range slices.Backward(units[i].list) {
			t := &units[i].list[j]
			if t.role == modelapi.System {
				continue
			}
			if after != nil && (after.role == modelapi.User || t.role == modelapi.User) {
				return list
			}
			goesOn := repliedTo[t.id] || slices.ContainsFunc(t.closedBy(), func(id string) bool { return repliedTo[id] })
			if ends = after == nil || ends && after.joins(t) || moved && !goesOn; ends {
				list = append(list, t)
			}
			after, repliedTo[t.parent] = t, true
		}
	}
	return list
}
