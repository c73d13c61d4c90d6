package service

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
)

// The LangGraph adapters keep a thread's checkpoints in one member of the context. A checkpoint decides what a model is
// told, so a token with say needs a role to write there.
const (
	graphMember = session.GraphMember
	graphRole   = "checkpoint"
)

func mayWriteGraphState(who *token.Claims, do session.Action) error {
	if who.MaySay(graphRole) || !writesGraphState(do) {
		return nil
	}
	return maySay(who, graphRole, "context member "+graphMember)
}

func writesGraphState(do session.Action) bool {
	hasMember := func(object []byte) bool {
		var top map[string]json.RawMessage
		return json.Unmarshal(object, &top) == nil && top[graphMember] != nil
	}
	if open, ok := do.(session.OpenSession); ok {
		return hasMember(open.Context)
	}
	if patch, ok := do.(session.PatchContext); ok {
		return hasMember(patch.Patch)
	}
	adjust, _ := do.(session.AdjustContext)
	return slices.ContainsFunc(adjust.Changes, func(c session.Adjustment) bool { return strings.HasPrefix(c.Path+"/", "/"+graphMember+"/") })
}
