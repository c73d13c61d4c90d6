package chatfile

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
)

// ShowCallsAsRun gives the calls of a model view the arguments with which they ran, so that each result fits its call.
func ShowCallsAsRun(told []session.Message, record []approvals.Approval) error {
	for _, a := range record {
		at := slices.IndexFunc(told, func(m session.Message) bool { return m.ID == a.Message && m.ToolCalls != nil })
		if at < 0 || a.Outcome == nil || a.Outcome.Arguments == nil {
			continue
		}
		var calls []map[string]any
		err := json.Unmarshal(told[at].ToolCalls, &calls)
		if err != nil {
			return fmt.Errorf("calls of message %q: %w", a.Message, err)
		}
		for _, call := range calls {
			function, ok := call["function"].(map[string]any)
			if ok && call["id"] == a.Call {
				function["arguments"] = string(a.Outcome.Arguments)
			}
		}
		if told[at].ToolCalls, err = json.Marshal(calls); err != nil {
			return err
		}
	}
	return nil
}
