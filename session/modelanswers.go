package session

import (
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/vclock"
)

// One answer of OpenAI's Responses is stored as several messages, one for each item. This file finds out which
// messages of a page make one answer, and where a piece of an answer is missing.

// joins reports whether t and the message before it are items of one answer.
func (t *modelMessage) joins(before *modelMessage) bool {
	if !t.IsItem() || !before.IsItem() || t.head.Parent != before.head.ID {
		return false
	}
	if len(before.Calls) == 0 {
		return true
	}
	// A result in the ledger is no message, so the next answer has the call as its parent too. But ops lie between them.
	earlier, err := ParseVersion(before.head.Version)
	version, bad := ParseVersion(t.head.Version)
	next := vclock.Dot{Origin: before.head.Dot.Origin, Seq: before.head.Dot.Seq + 1}
	return err == nil && bad == nil && t.head.Dot == next && earlier.Beyond.With(next).Includes(version.Beyond)
}

// wholeAnswers makes one unit of the items of each answer, so that a turn is cut between answers. The units of turn
// are nearest first. The last answer has to be shown, so its unit grows only while it fits into room.
func wholeAnswers(turn []unit, room int) []unit {
	if begun := slices.IndexFunc(turn, func(u unit) bool { return u.speaks }); begun >= 0 {
		room -= turn[begun].tokens
	}
	var out []unit
	for _, u := range turn {
		n := len(out)
		if n == 0 || !out[n-1].list[0].joins(&u.list[len(u.list)-1]) || n == 1 && out[0].tokens+u.tokens > room {
			out = append(out, u)
			continue
		}
		u.list, u.extent = slices.Concat(u.list, out[n-1].list), u.plus(out[n-1].extent)
		out[n-1] = u
	}
	return out
}

// relate sets Joins and Gap of the messages of a page.
func (v *modelView) relate(units []unit) (err error) {
	if v.q.For == "" {
		return nil
	}
	shown := map[string]bool{"": true}
	var before *modelMessage
	for i := range units {
		for j := range units[i].list {
			t := &units[i].list[j]
			t.Joins = before != nil && t.joins(before)
			if t.Gap = t.Role != modelapi.System && !shown[t.head.Parent]; t.Gap && t.IsItem() {
				if t.Gap, err = v.inAnswer(t.head.Parent); err != nil {
					return err
				}
			}
			shown[t.head.ID], before = true, t
			for k := range t.closed {
				shown[t.closed[k].ID] = true
			}
		}
	}
	return nil
}

// inAnswer reports whether the model or a tool wrote the message of an id.
func (rd *reading) inAnswer(id string) (bool, error) {
	at, ok, err := locate(rd.r, rd.space, rd.session, rd.m, id)
	if err != nil || !ok {
		return false, err
	}
	role, err := rd.modelRole(at.slot)
	return role == modelapi.Assistant || role == modelapi.Tool, err
}

// lastSaid returns the messages with which a page ends, last first: the last one that is not of the system, the other
// items of its answer, and the ends of answers to the questions right before its own. Their calls are still to be run.
func (v *modelView) lastSaid(units []unit) (list []*modelMessage) {
	var after *modelMessage
	ends := false
	repliedTo := map[string]bool{}
	for i := range slices.Backward(units) {
		slot := units[i].place.slot
		moved := slices.ContainsFunc(v.moved, func(s conflict.Segment) bool { return s.From <= slot && slot <= s.To })
		for j := range slices.Backward(units[i].list) {
			t := &units[i].list[j]
			if t.Role == modelapi.System {
				continue
			}
			if after != nil && (after.Role == modelapi.User || t.Role == modelapi.User) {
				return list
			}
			goesOn := repliedTo[t.head.ID] || slices.ContainsFunc(t.closed, func(m Message) bool { return repliedTo[m.ID] })
			if ends = after == nil || ends && after.joins(t) || moved && !goesOn; ends {
				list = append(list, t)
			}
			after, repliedTo[t.head.Parent] = t, true
		}
	}
	return list
}
