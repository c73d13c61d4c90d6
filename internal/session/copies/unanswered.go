package copies

import (
	"bytes"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// This file settles the questions that no model answered at one site, and that the client has retried at another.

// dropRetried drops each unanswered question that another site has stored too. Of two unanswered ones the later goes, so
// that two core nodes never remove each other's original. An edit or a pin of the question is carried over.
func (w *window) dropRetried() {
	for _, m := range w.messages {
		if !session.IsUnanswered(m.id) || m.role != modelapi.User || m.drop || !m.intact() {
			continue
		}
		at := slices.IndexFunc(w.messages, func(other *message) bool { return w.takesPlaceOf(other, m) })
		if at >= 0 {
			m.drop, m.survivor = true, w.messages[at].id
		}
	}
}

// takesPlaceOf reports whether a message is another attempt of an unanswered question, and is the one to stay.
func (w *window) takesPlaceOf(other, question *message) bool {
	if other == question || other.hearsay || other.drop || other.saw(question) || question.saw(other) ||
		!other.intact() || !asksSame(other, question) {
		return false
	}
	// People repeat themselves. The two are different questions if either site has stored both, or if both have an answer.
	hasBoth := slices.ContainsFunc(w.messages, func(m *message) bool {
		return m.survivor == other.id && question.saw(m) || m.survivor == question.id && other.saw(m)
	})
	if hasBoth || w.hasReply(question) && (w.hasReply(other) || !session.IsUnanswered(other.id)) {
		return false
	}
	if session.IsUnanswered(other.id) {
		return other.rank().Compare(question.rank()) < 0
	}
	mayGo := other.turn != nil && other.turn.Doubt.Left != 0 // see [window.dropStopped]
	sameKey := session.AsUnanswered(other.id) == question.id
	return !mayGo && (sameKey || other.Stamp.Wall+clockError >= question.Stamp.Wall)
}

// asksSame reports whether two messages have the same content, from the same person.
func asksSame(a, b *message) bool {
	return a.role == b.role && a.words == b.words && a.Actor == b.Actor && askerOf(a) == askerOf(b) &&
		bytes.Equal(large.Unplaced(a.put().Content), large.Unplaced(b.put().Content))
}

func askerOf(m *message) (tag string) {
	for name, value := range modelapi.Members(m.put().Metadata) {
		if name == session.AskerMember {
			tag, _ = rawjson.String(value)
		}
	}
	return tag
}

// hasReply reports whether a model or staff have replied to a question at a site that had it.
func (w *window) hasReply(question *message) bool {
	return question.turn != nil || slices.ContainsFunc(w.messages, func(m *message) bool {
		return m.role == modelapi.Assistant && !m.hearsay && m.put().Parent == question.id
	})
}

// leavesWaitingList reports whether the session is on the waiting list only for questions that have an answer. The site of
// such an answer had not seen the label, and so could not remove it.
func (w *window) leavesWaitingList() bool {
	writes := waiting.Failed.Writes(w.Head)
	for _, feed := range w.feeds {
		for i, op := range feed[1:] {
			if before := feed[i].message; before != nil && session.IsUnanswered(before.id) { // the same commit has set the label
				writes = slices.DeleteFunc(writes, func(v session.LabelValue) bool { return v.Dot == op.Dot })
			}
		}
	}
	state, _ := w.Head.Life.Shown()
	return len(writes) == 0 && len(waiting.Failed.Writes(w.Head)) > 0 && state != session.Ended &&
		!slices.ContainsFunc(w.messages, func(m *message) bool { return session.IsUnanswered(m.id) && !w.isAnswered(m) })
}

// isAnswered reports whether a response follows a question or another attempt of it, and leaves no question waiting.
func (w *window) isAnswered(question *message) bool {
	original := func(m *message) string {
		if m.survivor != "" {
			return m.survivor
		}
		return m.id
	}
	return slices.ContainsFunc(w.messages, func(m *message) bool {
		answers := m.turn != nil && len(m.turn.Output) > 0 && len(m.turn.Waiting) == 0
		return answers && (original(m) == original(question) || m.saw(question))
	})
}
