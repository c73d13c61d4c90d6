package copies

import (
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// A result is tied to the message of its call. If a chat has moved between a call and its result, that message is a copy, and
// the original has no result. A core node then stores the result again, for the original. After that, the first result and the
// copy of the call go. The original must not go in their place: its own result may be on its way, and another core node may have
// removed the copies for that reason.

// moveResults returns the commands that store results again, for the originals of their calls.
func (w *window) moveResults() (cmds []session.Command, _ error) {
	taken := map[*message]bool{}
	for _, result := range w.messages {
		if result.role != modelapi.Tool || !result.live || result.drop {
			continue
		}
		call := w.byID[result.put().CallOf]
		if call == nil || !call.hearsay || session.IsMoved(result.id) {
			continue
		}
		original := w.byID[call.survivor]
		if original == nil || !original.live || original.drop || taken[original] {
			continue
		}
		cmd, err := w.commandToMove(result, original)
		if err != nil {
			return nil, err
		}
		if cmd != nil {
			cmds, taken[original] = append(cmds, *cmd), true
		}
	}
	return cmds, nil
}

// commandToMove returns the command that stores a result again for a call, or nil if the call has a result, or its
// message has further calls. The edits and the redaction of the result are carried over afterwards.
func (w *window) commandToMove(result, call *message) (*session.Command, error) {
	calls := session.CallsOf(new(call.put()))
	results, err := session.ResultsAt(w.Reader, w.Space, w.Session, call.loggedPut().slot)
	if len(calls) != 1 || len(results) > 0 || err != nil {
		return nil, err
	}
	put := result.put()
	d := session.Draft{ID: session.AsMoved(result.id), Parent: &call.id, Role: put.Role, Name: put.Name,
		ToolCallID: put.ToolCallID, Content: put.Content, Metadata: put.Metadata, More: put.More}
	if !result.intact() {
		d.ToolCallID, d.Content, d.Metadata, d.More = calls[0].ID, []byte(`""`), nil, nil
	}
	callers, err := session.CallersOf(w.Reader, w.Space, w.Session, calls[0].ID)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(callers, func(id string) bool { return id != call.id && id != put.CallOf }) { // some models use one id in every turn
		d.ToolCallID = session.CallName(call.id, 0)
	}
	cmd := w.commandFor(result.write, session.Append{Messages: []session.Draft{d}})
	cmd.Said, cmd.Retold = saidAgain(result.write), true
	return &cmd, nil
}

// dropMoved drops each result that has been stored again, and the copy of its call.
func (w *window) dropMoved() {
	for _, m := range w.messages {
		if m.role != modelapi.Tool {
			continue
		}
		m.movedTo = w.byID[session.AsMoved(m.id)]
		if m.movedTo == nil {
			continue
		}
		m.drop, m.survivor = true, m.movedTo.id
		if call, original := w.byID[m.put().CallOf], m.movedTo.put().CallOf; call != nil && original != "" {
			call.drop, call.survivor = true, original
		}
	}
}

// lacksArguments reports whether a call has none. A node stores a copy so if a removal may have taken the original.
func (m *message) lacksArguments() bool {
	calls := session.CallsOf(new(m.put()))
	return len(calls) == 1 && strings.Trim(string(calls[0].Arguments), `"`) == "{}"
}
