package copies

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// dropStopped drops each turn whose client had left and has asked anew at another site. One node would have discarded that turn.
func (w *window) dropStopped() {
	for _, closer := range w.messages {
		t := closer.turn
		if t == nil || t.closing != closer || t.Doubt.Left == 0 || !closer.live || w.wasResent(t) {
			continue
		}
		t.stopped = slices.ContainsFunc(w.messages, func(m *message) bool { return t.isOvertakenBy(m) && !w.wasContinued(t, m) })
	}
	for _, m := range w.messages {
		if m.turn != nil && m.turn.stopped && !m.hearsay {
			m.drop = true
		}
	}
}

// wasResent reports whether the client has got the whole answer of a turn after all, and has resent it.
func (w *window) wasResent(t *turn) bool {
	if len(t.Output) == 0 {
		return false
	}
	answer := w.byID[t.Output[len(t.Output)-1]]
	return answer == nil || slices.ContainsFunc(w.messages, func(m *message) bool {
		return m.hearsay && !m.seenBy(answer.Deps) && m.role == answer.role && (m.survivor == answer.id || m.words != "" && m.words == answer.words)
	})
}

// wasContinued reports whether a chat may have built on a turn: a later question or tool result has seen the turn, but not the
// question that overtook it.
func (w *window) wasContinued(t *turn, overtaking *message) bool {
	return slices.ContainsFunc(w.messages, func(m *message) bool {
		return (m.role == modelapi.User || m.role == modelapi.Tool) && m.saw(t.closing) && !m.saw(overtaking)
	})
}

// isOvertakenBy reports whether a message is a question that was asked elsewhere while the turn ran.
func (t *turn) isOvertakenBy(m *message) bool {
	if m.role != modelapi.User || m.hearsay || m.turn == t || m.saw(t.closing) || t.closing.saw(m) || modelapi.Aside(m.put().Metadata) {
		return false
	}
	began, asked := t.began(), m.Stamp.Wall
	if m.turn != nil {
		asked = m.turn.began()
	}
	if m.turn != nil && m.turn.Doubt.Left != 0 && asked <= began { // of two stopped turns the later one stays
		return false
	}
	return m.Stamp.Wall >= began && asked <= t.closing.Stamp.Wall
}

// began returns when a turn began, by the clock of its stamps. Unless its client has left, that is exact only to a second.
func (t *turn) began() uint64 {
	took := t.Doubt.Left
	if took == 0 && t.Response.Completed > t.Response.Created {
		took = 1000 * (t.Response.Completed - t.Response.Created)
	}
	return t.closing.Stamp.Wall - min(took, t.closing.Stamp.Wall)
}
