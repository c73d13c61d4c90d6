package client

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/session"
)

// agenda is what an agent has to do in a conversation. testdata/serving.json holds all clients to the same rules.
type agenda struct {
	answer  []session.Message // questions for the handler
	overdue []session.Message // questions to mark, unless a handler has dealt with them
	held    []session.Message // questions that wait for a hand-back, and may become overdue
	stale   []string          // marks to remove
	failed  bool              // the session is to have the label waiting.failed
	handoff bool              // and waiting.handoff
}

// agendaOf counts a question from before oldest as overdue.
func agendaOf(d session.Document, messages []session.Message, oldest time.Time) (a agenda) {
	known, window := marks(d), messages[max(len(messages)-questionWindow, 0):]
	takeover, taken := TakenOver(d)
	for _, q := range openQuestions(messages) {
		m, marked := known[q.ID]
		if !m.followed() && !among(window, q.ID) {
			continue
		}
		delete(known, q.ID)
		a.failed = a.failed || m.reason != ""
		retried, fresh := m.pendingRetry() != "", q.At.After(oldest) && m.tried == "" && m.reason != "failed"
		switch {
		case retried && m.reason == "" && d.Labels["waiting.approval"] == "yes": // postponed until the decision
		case !taken && (retried || fresh):
			a.answer = append(a.answer, q)
		case fresh && !retried:
			a.held = append(a.held, q)
		case !marked:
			a.overdue = append(a.overdue, q)
		}
	}
	a.failed = a.failed || d.Labels["waiting.failed"] == "yes" && waitsAtEndpoint(messages)
	a.stale = slices.Sorted(maps.Keys(known))
	if taken {
		replied := lastHumanReply(messages)
		wrote := func(m session.Message) bool { return m.Role == "user" && !m.Redacted && !m.At.Before(replied) }
		a.handoff = replied.Before(takeover.From) || slices.ContainsFunc(messages, wrote)
	}
	return a
}

// waitsAtEndpoint reports whether the OpenAI endpoint has stored a question that no model answered, and no agent or person
// has replied since. The endpoint then removes the label itself.
func waitsAtEndpoint(messages []session.Message) bool {
	for _, m := range slices.Backward(messages) {
		if strings.Contains(m.ID, "_cw01") {
			return true
		}
		if m.Role == "assistant" && !strings.Contains(m.ID, "_cw") {
			break
		}
	}
	return false
}
