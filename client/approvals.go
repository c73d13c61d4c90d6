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
	State     string          `json:"state"`               // "ran", "refused" or "dropped"
	Arguments json.RawMessage `json:"arguments,omitempty"` // what was run
	Message   string          `json:"message,omitempty"`   // that of the approval; empty: the latest approval of the call
}

// Approvals lists what was proposed in the session, who decided, and what was run, the oldest first.
func (s *Session) Approvals(ctx context.Context) ([]session.Approval, error) {
	var list struct{ Approvals []session.Approval }
	err := s.get(ctx, "/approvals", &list)
	return list.Approvals, err
}

// AskApproval asks for the approval of a tool call, and puts the session on the waiting list. If the call has an approval,
// it returns that one.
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

func (s *Session) recordApproval(ctx context.Context, method, call, rest string, body any) (a session.Approval, _ error) {
	write, err := s.post("/tools/"+url.PathEscape(call)+rest, body)
	if err != nil {
		return a, err
	}
	write.Method = method
	err = s.client.Do(ctx, write, &a)
	return a, err
}
