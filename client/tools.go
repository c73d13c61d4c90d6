package client

import (
	"cmp"
	"context"
	"encoding/json"
	"net/url"

	"github.com/causeway-sync/causeway/session"
)

// Tool is a tool call as the ledger has it after a claim of yours.
type Tool struct {
	session.Tool
	// Again says that you had claimed it before and not completed it: look whether
	// the side effect took place. It may also only be that an answer was lost.
	Again bool
}

// Claim claims a tool call, by its id or MESSAGE:N, before its side effect. If
// another executor has it, the error is a [Problem] tool_claimed. If its Status is
// [session.ToolDone], there is nothing to do: Result has what came of it.
// Otherwise it is yours: carry it out, and [Session.Complete] it.
//
// A node that cannot rule out a second executor refuses with no_arbiter, unless
// [Session.ClaimFallback] is set. Claim then tries again, as [Client.Tries] and ctx allow.
func (s *Session) Claim(ctx context.Context, call string) (Tool, error) {
	var t Tool
	body := struct {
		Fallback bool `json:"fallback,omitempty"` // false would leave the claim to the core alone
	}{s.ClaimFallback}
	do, err := s.post("/tools/"+url.PathEscape(call)+"/claim", body)
	if err != nil {
		return t, err
	}
	got, err := s.client.do(ctx, do, s.client.Tries)
	if !isStored(err) {
		return t, err
	}
	err = cmp.Or(got.decode(&t.Tool), err)
	t.Again = got.replayed && t.Status == session.ToolClaimed
	return t, err
}

// Complete stores what came of a claimed call; failed says that it is an error.
func (s *Session) Complete(ctx context.Context, t Tool, result json.RawMessage, failed bool) (Tool, error) {
	body := struct {
		Claim  string          `json:"claim"`
		Result json.RawMessage `json:"result"`
		Failed bool            `json:"failed,omitempty"`
	}{Result: result, Failed: failed}
	if t.Claim != nil {
		body.Claim = t.Claim.ID
	}
	return t, s.write(ctx, "/tools/"+url.PathEscape(t.Key)+"/complete", body, &t.Tool)
}
