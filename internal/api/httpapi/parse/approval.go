package parse

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
)

// Approval reads the request for an approval.
func Approval(b []byte) (session.RecordApproval, error) {
	do, details, err := approvalStep(b, "arguments", "tool", "question", "within")
	if err == nil && do.Tool == "" && details.Question == nil {
		err = problem.New("invalid_body", "tool and question are missing; want one of them").At("tool")
	}
	do.Step = session.StepAsk
	return do, err
}

// Decision reads the decision of an approval.
func Decision(b []byte) (session.RecordApproval, error) {
	do, details, err := approvalStep(b, "arguments", "verdict", "reason")
	switch {
	case err != nil:
	case !do.Step.Decides():
		err = problem.New("invalid_body", "verdict is %.40q, want approve, change or refuse", do.Step).At("verdict")
	case do.Step == session.StepChange && details.Arguments == nil:
		err = problem.New("invalid_body", "the verdict change needs arguments").At("arguments")
	case do.Step != session.StepChange && details.Arguments != nil:
		err = problem.New("invalid_body", "arguments go with the verdict change").At("arguments")
	}
	return do, err
}

// Outcome reads the outcome of an approval.
func Outcome(b []byte) (session.RecordApproval, error) {
	do, _, err := approvalStep(b, "arguments", "state")
	if err == nil && (!do.Step.Closes() || do.Step == session.StepExpired) {
		err = problem.New("invalid_body", "state is %.40q, want ran, unknown, handed, refused or dropped", do.Step).At("state")
	}
	return do, err
}

// maxFailureBytes bounds the reason of a failure, as JSON. Staff read that reason in a list.
const maxFailureBytes = 4096

// Failure reads why the decision of an approval cannot be carried out.
func Failure(b []byte) (session.RecordApproval, error) {
	do, details, err := approvalStep(b, "reason")
	if err == nil && len(details.Reason) <= len(`""`) {
		err = problem.New("invalid_body", "reason is missing; say what has to be changed").At("reason")
	}
	if n := len(details.Reason); n > maxFailureBytes {
		err = &session.LimitError{Err: session.ErrTooBig, What: "reason", Got: n, Max: maxFailureBytes}
	}
	do.Step = session.StepFailure
	return do, err
}

// approvalStep reads the member message, and those of a step. A member that is null counts as absent.
func approvalStep(b []byte, members ...string) (do session.RecordApproval, details approvals.Details, err error) {
	err = Object(b, func(rd Reader, name string, v []byte) (err error) {
		if name != "message" && !slices.Contains(members, name) {
			return UnknownField(name)
		}
		if string(v) == "null" {
			return nil
		}
		switch name {
		case "message":
			do.Message, err = rd.String(v, name)
		case "tool":
			do.Tool, err = rd.String(v, name)
		case "arguments":
			details.Arguments, err = rd.Value(v, name)
		case "question":
			details.Question, err = rd.Value(v, name)
		case "within":
			do.Within, err = rd.ttl(v, name)
			if err == nil && do.Within == 0 {
				err = problem.New("invalid_body", "within is 0; leave it out for an approval without a deadline").At(name)
			}
		case "reason":
			_, err = rd.String(v, name)
			details.Reason = v
		case "verdict", "state":
			var step string
			step, err = rd.String(v, name)
			do.Step = session.ApprovalStep(step)
		}
		return err
	})
	if err == nil {
		do.Details = session.MustEncode(details)
	}
	return do, details, err
}
