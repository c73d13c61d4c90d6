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

// agendaOf counts a question from before oldest as overdue. unsynced is from [Session.unsyncedAtReply].
func agendaOf(d session.Document, messages []session.Message, unsynced []string, oldest time.Time) (a agenda) {
	known, window := marks(d), messages[max(len(messages)-questionWindow, 0):]
	takeover, taken := TakenOver(d)
	for _, q := range openQuestions(messages, unsynced) {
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
	a.failed = a.failed || d.Labels["waiting.failed"] == "yes" && waitsAtEndpoint(messages, missedByReply(messages, unsynced))
	a.stale = slices.Sorted(maps.Keys(known))
	if taken {
		wrote := func(m session.Message) bool { return m.Role == "user" && !m.Redacted }
		a.handoff = lastHumanReply(messages).At.Before(takeover.From) || slices.ContainsFunc(unseenByStaff(messages, unsynced), wrote)
	}
	return a
}

// waitsAtEndpoint reports whether the OpenAI endpoint has stored a question that no model answered, and no agent or person
// has replied to it. The endpoint then removes the label itself. missed is from [missedByReply].
func waitsAtEndpoint(messages []session.Message, missed map[string]bool) bool {
	replied := false
	for _, m := range slices.Backward(messages) {
		if strings.Contains(m.ID, "_cw01") && (!replied || missed[m.ID]) {
			return true
		}
		replied = replied || m.Role == "assistant" && !strings.Contains(m.ID, "_cw")
	}
	return false
}
