package httpapi

import (
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
)

type approvalAnswer struct {
	approvals.Approval
	Version    string             `json:"version"`
	Durability service.Durability `json:"durability"`
	Degraded   bool               `json:"degraded,omitempty" doc:"the level that was asked for was not reached in time"`
}

// The types below only describe bodies.
type (
	approvalSchema struct {
		Tool      string `json:"tool,omitempty" doc:"absent if the question belongs to no tool call"`
		Arguments any    `json:"arguments,omitempty" doc:"any JSON: what the model proposes"`
		Question  any    `json:"question,omitempty" doc:"any JSON for the person who decides"`
		Message   string `json:"message,omitempty" doc:"the stored message that made the call; absent: the one in which the call is open"`
		Within    string `json:"within,omitempty" doc:"a duration like 30m, after which the call is neither decided nor granted; absent: no deadline"`
	}
	decisionSchema struct {
		Verdict   string `json:"verdict" enum:"approve,change,refuse"`
		Arguments any    `json:"arguments,omitempty" doc:"with change: what is to be run"`
		Reason    string `json:"reason,omitempty"`
		Message   string `json:"message,omitempty" doc:"that of the approval; absent: the latest approval of the call"`
	}
	failureSchema struct {
		Reason  string `json:"reason" doc:"what has to be changed"`
		Message string `json:"message,omitempty" doc:"that of the approval; absent: the latest approval of the call"`
	}
	outcomeSchema struct {
		State     string `json:"state" enum:"ran,unknown,handed,refused,dropped"`
		Arguments any    `json:"arguments,omitempty" doc:"what was run"`
		Message   string `json:"message,omitempty" doc:"that of the approval; absent: the latest approval of the call"`
	}
)

func (a *api) approvalRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodGet, Path: route.SessionPath + "/approvals", Name: "list-approvals",
			Summary: "List what was proposed, who decided, and what was run",
			Query:   []string{"open", "limit", "after", "missing"}, Answer: approvals.Page{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listApprovals)},
		{Method: http.MethodPut, Path: route.SessionPath + "/tools/{call}/approval", Name: "ask-approval",
			Summary: "Ask for the approval of a tool call, and put the session on the waiting list",
			Body:    approvalSchema{}, Answer: approvalAnswer{}, Status: 200, Scope: access.ToWrite, Write: true,
			Serve: a.recordingApproval(parse.Approval)},
		{Method: http.MethodPost, Path: route.SessionPath + "/tools/{call}/decision", Name: "decide-approval",
			Summary: "Approve, change or refuse a tool call",
			Body:    decisionSchema{}, Answer: approvalAnswer{}, Status: 200, Scope: access.ToWrite, Write: true,
			Serve: a.recordingApproval(parse.Decision)},
		{Method: http.MethodPost, Path: route.SessionPath + "/tools/{call}/outcome", Name: "close-approval",
			Summary: "Close an approval with what was run",
			Body:    outcomeSchema{}, Answer: approvalAnswer{}, Status: 200, Scope: access.ToWrite, Write: true,
			Serve: a.recordingApproval(parse.Outcome)},
		{Method: http.MethodPost, Path: route.SessionPath + "/tools/{call}/failure", Name: "fail-approval",
			Summary: "Say why a decision cannot be carried out; the approval stays open, and the session is listed as failed",
			Body:    failureSchema{}, Answer: approvalAnswer{}, Status: 200, Scope: access.ToWrite, Write: true,
			Serve: a.recordingApproval(parse.Failure)},
	}
}

func (a *api) listApprovals(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	query := approvals.Query{Open: q.Flag("open"), After: q.String("after"), Allowance: a.allowance(w, pageCopies)}
	if q.Values.Has("limit") {
		query.Limit = q.Limit()
	}
	if q.Err != nil {
		return q.Err
	}
	page, err := a.svc.Approvals(r.Context(), space, id, query)
	if err != nil {
		return badPage(err)
	}
	return exchange.Reply(w, http.StatusOK, &page)
}

// recordingApproval serves a call that adds a step to an approval.
func (a *api) recordingApproval(read func([]byte) (session.RecordApproval, error)) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		var do session.RecordApproval
		ans, err := a.write(w, r, func(b []byte, _ *session.Command) (_ session.Action, err error) {
			if do, err = read(b); err == nil {
				do.Call, err = parse.ToolCall(r)
			}
			return do, err
		})
		if err != nil {
			return err
		}
		if do.Step.Decides() && !ans.Replayed {
			access.DetailsOf(r.Context()).Decision = &access.Decision{Verdict: string(do.Step), Message: ans.Approval.Message}
		}
		version, status := writeStatus(w, &ans, http.StatusOK)
		return exchange.Reply(w, status, &approvalAnswer{*ans.Approval, version, ans.Durability, ans.Degraded})
	}
}
