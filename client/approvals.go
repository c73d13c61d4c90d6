package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/causeway-sync/causeway/session"
)

// Proposal is what a person is asked to approve. It needs Tool or Question.
type Proposal struct {
	Tool      string          `json:"tool,omitempty"`
	Arguments json.RawMessage `json:"arguments,omitempty"`
	Question  json.RawMessage `json:"question,omitempty"`
	Message   string          `json:"message,omitempty"` // the stored message that made the call; empty: the node finds it
	Within    string          `json:"within,omitempty"`  // a duration such as "30m", after which the call does not run; empty: no deadline
}

// Verdict is a person's decision of an approval.
type Verdict struct {
	Verdict   string          `json:"verdict"`             // "approve", "change" or "refuse"
	Arguments json.RawMessage `json:"arguments,omitempty"` // with "change": what is to be run
	Reason    string          `json:"reason,omitempty"`
	Message   string          `json:"message,omitempty"` // that of the approval; empty: the latest approval of the call
}

// Closing says how an approval has ended.
type Closing struct {
	State     string          `json:"state"`               // "ran", "unknown", "handed", "refused" or "dropped"
	Arguments json.RawMessage `json:"arguments,omitempty"` // what was run
	Message   string          `json:"message,omitempty"`   // that of the approval; empty: the latest approval of the call
}

// Approvals lists what was proposed in the session, who decided, and what was run, the oldest first.
func (s *Session) Approvals(ctx context.Context) ([]session.Approval, error) {
	all := []session.Approval{}
	for query := ""; ; {
		var page struct {
			Approvals []session.Approval
			Next      string
		}
		if err := s.get(ctx, "/approvals"+query, &page); err != nil {
			return nil, err
		}
		all = append(all, page.Approvals...)
		if page.Next == "" {
			return all, nil
		}
		query = "?after=" + url.QueryEscape(page.Next)
	}
}

// AskApproval asks for the approval of a tool call, and puts the session on the waiting list. A repeated request returns the
// approval. A request with another tool or other arguments gets the [Problem] approval_differs.
func (s *Session) AskApproval(ctx context.Context, call string, p Proposal) (session.Approval, error) {
	return s.recordApproval(ctx, http.MethodPut, call, "/approval", p)
}

// Decide stores a decision, also at a node that is cut off. The same decision again changes nothing. Another one gets the
// [Problem] already_decided.
func (s *Session) Decide(ctx context.Context, call string, v Verdict) (session.Approval, error) {
	return s.recordApproval(ctx, http.MethodPost, call, "/decision", v)
}

// CloseApproval stores the outcome of an approval. The session waits until each of its approvals has one.
func (s *Session) CloseApproval(ctx context.Context, call string, c Closing) (session.Approval, error) {
	return s.recordApproval(ctx, http.MethodPost, call, "/outcome", c)
}

// FailApproval says why a decision cannot be carried out. The approval stays open, and the session is listed as failed.
// message is that of the approval; with "" it is the latest approval of the call.
func (s *Session) FailApproval(ctx context.Context, call, message, reason string) (session.Approval, error) {
	return s.recordApproval(ctx, http.MethodPost, call, "/failure", map[string]string{"message": message, "reason": reason})
}

func (s *Session) recordApproval(ctx context.Context, method, call, rest string, body any) (a session.Approval, _ error) {
	write, err := s.post("/tools/"+url.PathEscape(call)+rest, body)
	if err != nil {
		return a, err
	}
	write.Method = method
	err = s.client.Do(ctx, write, &a)
	return a, err
}
