package httpapi

import (
	"fmt"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// toolAnswer answers about a tool call.
type toolAnswer struct {
	views.Tool
	Version    string             `json:"version,omitempty"`
	Durability service.Durability `json:"durability,omitempty" doc:"on answers to writes"`
	Degraded   bool               `json:"degraded,omitempty" doc:"the core did not decide, or does not hold it"`
	Fallback   string             `json:"fallback,omitempty" doc:"why: core_timeout, core_unreachable, no_core, remote_timeout, region_away or one_region"`
}

// The types below only describe bodies.
type (
	claimSchema struct {
		By        string                `json:"by,omitempty" doc:"the executor, by its own name; absent: Causeway-Actor"`
		Tool      string                `json:"tool,omitempty" doc:"claim this tool with these arguments, whatever the call"`
		Arguments any                   `json:"arguments,omitempty" doc:"any JSON; absent: {}"`
		Over      string                `json:"over,omitempty" doc:"id of the claim to be taken over"`
		Fallback  *bool                 `json:"fallback,omitempty" doc:"who decides without the core. Absent: this node, if no other node can; true: this node; false: nobody. A refusal is 503 no_arbiter"`
		Approval  *session.ApprovalName `json:"approval,omitempty" doc:"the approval under which the call runs, if that has another name than the call"`
		Decides   bool                  `json:"decides,omitempty" doc:"your program decides the call by itself, so an approval that waits does not hold it up; needs the role assistant"`
	}
	completeSchema struct {
		Claim  string `json:"claim" doc:"id of the claim"`
		Result any    `json:"result" doc:"any JSON"`
		Failed bool   `json:"failed,omitempty" doc:"the result is an error"`
	}
)

func (a *api) getTool(w http.ResponseWriter, r *http.Request, space, id string) error {
	call, err := parse.ToolCall(r)
	if err != nil {
		return err
	}
	t, err := a.svc.Tool(r.Context(), space, id, session.ClaimTool{Call: call})
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &t)
}

func (a *api) claimTool(w http.ResponseWriter, r *http.Request) error {
	ans, err := a.write(w, r, func(b []byte, cmd *session.Command) (session.Action, error) {
		call, err := parse.ToolCall(r)
		if err != nil {
			return nil, err
		}
		return parse.Claim(b, call, cmd.Actor)
	})
	if err != nil {
		return err
	}
	status := http.StatusCreated
	if ans.Replayed {
		status = http.StatusOK
	}
	return replyTool(w, &ans, status)
}

func (a *api) completeTool(w http.ResponseWriter, r *http.Request) error {
	ans, err := a.write(w, r, func(b []byte, _ *session.Command) (session.Action, error) {
		if _, err := parse.ToolCall(r); err != nil {
			return nil, err
		}
		return parse.Complete(b)
	})
	if err != nil {
		return err
	}
	return replyTool(w, &ans, http.StatusOK)
}

func replyTool(w http.ResponseWriter, ans *service.Answer, status int) error {
	if ans.Tool == nil {
		return fmt.Errorf("want a tool call in the answer, have none")
	}
	out := toolAnswer{Tool: *ans.Tool, Durability: ans.Durability, Degraded: ans.Degraded, Fallback: ans.Fallback}
	if !ans.Version.IsEmpty() {
		out.Version, status = writeStatus(w, ans, status)
	}
	return exchange.Reply(w, status, &out)
}
