package enginetest

import (
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
)

func User(name string) map[string]string { return map[string]string{"user": name} }

func Say(text string) session.Draft {
	return session.Draft{Role: "user", Content: []byte(`"` + text + `"`)}
}

func Patch(json string) session.Action { return session.PatchContext{Patch: []byte(json)} }

func Adjustment(kind session.ChangeKind, path, value string) session.Action {
	if kind == session.CounterAdd {
		return session.AdjustContext{Changes: []session.Adjustment{{Path: path, By: 5}}}
	}
	return session.AdjustContext{Changes: []session.Adjustment{{Kind: kind, Path: path, Value: []byte(value)}}}
}

func Insert(name string, pos int, s string) session.EditText {
	return session.EditText{Name: name, Edits: []text.Edit{{Pos: pos, Ins: s}}}
}

func Call(members string) session.Draft {
	return session.Draft{Role: session.RoleAssistant, Content: []byte(`""`), ToolCalls: []byte(members)}
}

func ResultOf(id, name, text string) session.Draft {
	return session.Draft{Role: session.RoleTool, ToolCallID: id, Name: name, Content: []byte(`"` + text + `"`)}
}

// Regenerate appends so many turns, each with a question, a first answer and a second one that replaces it.
func (r *Replica) Regenerate(sessionID string, turns int) {
	r.TB.Helper()
	for range turns {
		first := session.Draft{Role: session.RoleAssistant, Content: []byte(`"first"`)}
		asked := r.Do(sessionID, session.Append{Messages: []session.Draft{Say("question"), first}})
		second := session.Draft{Role: session.RoleAssistant, Content: []byte(`"second"`), Parent: new(session.MessageID(&asked.Ops[0]))}
		r.Do(sessionID, session.Append{Messages: []session.Draft{second}})
	}
}
