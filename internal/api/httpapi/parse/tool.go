package parse

import (
	"bytes"
	"cmp"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Claim reads the claim of a tool call. actor is the executor if the body names none.
func Claim(b []byte, call, actor string) (session.ClaimTool, error) {
	do := session.ClaimTool{Call: call}
	if len(bytes.TrimSpace(b)) == 0 {
		b = []byte("{}")
	}
	err := Object(b, func(rd Reader, name string, v []byte) (err error) {
		switch name {
		case "by":
			do.By, err = rd.String(v, name)
		case "tool":
			do.Tool, err = rd.String(v, name)
		case "arguments":
			do.Arguments, err = rd.Value(v, name)
		case "over":
			do.Over, err = rd.claimID(v, name)
		case "fallback":
			do.Fallback, err = rd.Bool(v, name)
			do.CoreOnly = !do.Fallback
		case "approval":
			do.Approval, err = rd.approvalName(v, name)
		case "decides":
			do.Decides, err = rd.Bool(v, name)
		default:
			err = UnknownField(name)
		}
		return err
	})
	if err != nil {
		return do, err
	}
	// A cut-off site must go on answering, and two answers to one question merge into one.
	if do.Tool == session.AnswerTool && !do.CoreOnly {
		do.Fallback = true
	}
	do.By = cmp.Or(do.By, actor)
	switch {
	case do.By == "":
		return do, problem.New("invalid_body", "by is missing, and there is no %s", HeaderActor).At("by")
	case do.Call == "" && do.Tool == "":
		return do, problem.New("invalid_body", "tool is missing, and the path names no call").At("tool")
	case do.Arguments != nil && do.Tool == "":
		return do, problem.New("invalid_body", "arguments go with tool").At("arguments")
	}
	return do, nil
}

func (rd Reader) approvalName(v []byte, at string) (name session.ApprovalName, _ error) {
	err := rd.Members(v, at, func(member string, v []byte) (err error) {
		switch member {
		case "call":
			name.Call, err = rd.String(v, at+".call")
		case "message":
			name.Message, err = rd.String(v, at+".message")
		default:
			err = UnknownField(at + "." + member)
		}
		return err
	})
	if err == nil && name.Call == "" {
		err = problem.New("invalid_body", "%s.call is missing", at).At(at + ".call")
	}
	return name, err
}

func (rd Reader) claimID(v []byte, at string) (*vclock.Dot, error) {
	s, err := rd.String(v, at)
	if err != nil {
		return nil, err
	}
	dot, err := vclock.ParseDot(s)
	if err != nil {
		return nil, problem.New("invalid_body", "%s is %.60q, want the id of a claim", at, s).At(at)
	}
	return &dot, nil
}

// Complete reads the result of a claimed tool call.
func Complete(b []byte) (session.CompleteTool, error) {
	var do session.CompleteTool
	claimed := false
	err := Object(b, func(rd Reader, name string, v []byte) (err error) {
		switch name {
		case "claim":
			var dot *vclock.Dot
			if dot, err = rd.claimID(v, name); err == nil {
				do.Claim, claimed = *dot, true
			}
		case "result":
			do.Result, err = rd.Value(v, name)
		case "failed":
			do.Failed, err = rd.Bool(v, name)
		default:
			err = UnknownField(name)
		}
		return err
	})
	switch {
	case err != nil:
	case !claimed:
		err = problem.New("invalid_body", "claim is missing").At("claim")
	case do.Result == nil:
		err = problem.New("invalid_body", "result is missing").At("result")
	}
	return do, err
}
