package approvals

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
)

// CheckRun returns nil if the approval lets its call run now. Otherwise it returns [session.ErrCallRefused],
// [session.ErrApprovalEnded] or [session.ErrApprovalWaits]. Every claim and every list of open calls follows this rule.
func (a *Approval) CheckRun(now time.Time) error {
	switch {
	case a.IsRefused():
		return session.ErrCallRefused
	case a.Outcome != nil || a.isPastDeadline(now):
		return session.ErrApprovalEnded
	case a.Decision == nil:
		return session.ErrApprovalWaits
	}
	return nil
}

// IsRefused reports whether a person has refused the call.
func (a *Approval) IsRefused() bool {
	return a.Decision != nil && a.Decision.Verdict == string(session.StepRefuse)
}

// DecidedArguments returns the arguments with which the call may run: those of a change, or else those that staff saw.
// It returns nil if the approval has none.
func (a *Approval) DecidedArguments() json.RawMessage {
	if a.Decision != nil && a.Decision.Arguments != nil {
		return a.Decision.Arguments
	}
	return a.Arguments
}

func (a *Approval) isPastDeadline(now time.Time) bool {
	return !a.Deadline.IsZero() && !now.Before(a.Deadline)
}

// ExpiresAt returns when the approval will close by itself, or the zero time. A granted call may be running, so its
// approval waits for the executor's outcome. A refusal stays a refusal, whenever its program learns of it.
func (a *Approval) ExpiresAt() time.Time {
	if a.Outcome != nil || a.Granted != nil || a.IsRefused() {
		return time.Time{}
	}
	return a.Deadline
}

// ExpireAt shows the approval as expired if it is so at this time. A node stores that outcome a moment later.
func (a *Approval) ExpireAt(now time.Time) {
	if !a.ExpiresAt().IsZero() && a.isPastDeadline(now) {
		a.Status, a.Outcome, a.derived = Closed, &Outcome{State: string(session.StepExpired), At: a.Deadline}, true
	}
}

// Expiry returns the action that stores the outcome of an approval whose time is over.
func (a *Approval) Expiry() session.RecordApproval {
	return session.RecordApproval{Step: session.StepExpired, Call: a.Call, Message: a.Message, Details: []byte("{}")}
}

// TakesOutcome reports whether an outcome in this state adds to the record: it is the first one that is stored, or it
// has more [session.ApprovalStep.Evidence].
func (a *Approval) TakesOutcome(state session.ApprovalStep) bool {
	return a.Outcome == nil || a.derived || state.Evidence() > a.Outcome.evidence()
}

// maxNotes bounds the notes of one approval.
const maxNotes = 256

// TakesNote reports whether a note adds to the record. It returns an error if the record has no room for the note.
func (a *Approval) TakesNote(step session.ApprovalStep, reason []byte) (bool, error) {
	if step == session.StepGrant {
		return a.Granted == nil || a.Failure != nil, nil
	}
	if a.Outcome != nil || a.Failure != nil && sameJSON(a.Failure.Reason, reason) {
		return false, nil
	}
	if a.notes >= maxNotes {
		return false, &session.LimitError{Err: session.ErrTooBig, What: "failures of an approval", Got: a.notes + 1, Max: maxNotes}
	}
	return true, nil
}

// GrantedKey returns the key of the first claim that was granted under the approval, or "".
func (a *Approval) GrantedKey() string {
	if a.Granted == nil {
		return ""
	}
	return a.Granted.key
}

// AskedAtNode returns the node that stored the request.
func (a *Approval) AskedAtNode() string { return nodeOf(a.request) }

// CheckRepeat returns [session.ErrOtherProposal] unless a request asks what the approval has asked. The question about a
// tool call may be worded anew. A redaction leaves only the tool to compare.
func (a *Approval) CheckRepeat(tool string, d *Details) error {
	sameDetails := sameJSON(a.Arguments, d.Arguments) && (tool != "" || sameJSON(a.Question, d.Question))
	if tool == a.Tool && (sameDetails || a.Redacted) {
		return nil
	}
	return fmt.Errorf("call %.140q has an approval for the tool %.80q with other arguments or another question: %w",
		a.Call, a.Tool, session.ErrOtherProposal)
}

// IsAbout reports whether a call of a tool has the proposed or the decided arguments of the approval.
//
// A large value lies in a file, and cannot be compared here. So an approval with such a value counts as about any call of its
// tool whose arguments are long enough to hold one.
func (a *Approval) IsAbout(tool string, arguments []byte) bool {
	return tool == a.Tool && (mayEqual(a.Arguments, arguments) || mayEqual(a.DecidedArguments(), arguments))
}

// CheckArguments returns [session.ErrOtherProposal] unless the approval covers a call of this tool with these arguments.
// An empty tool and nil arguments are not compared.
func (a *Approval) CheckArguments(tool string, arguments []byte) error {
	decided := a.DecidedArguments()
	covered := arguments == nil || decided == nil || sameArguments(decided, arguments) ||
		sameJSON(decided, a.Arguments) && mayEqual(decided, arguments)
	if covered && cmp.Or(tool, a.Tool) == cmp.Or(a.Tool, tool) {
		return nil
	}
	return session.ErrOtherProposal
}

// sameArguments compares stored arguments with those of a claim. Absent arguments are an empty object.
func sameArguments(stored, given []byte) bool {
	orEmpty := func(arguments []byte) []byte {
		if len(arguments) == 0 {
			return []byte("{}")
		}
		return arguments
	}
	return sameJSON(orEmpty(stored), orEmpty(large.Quote(given)))
}

func mayEqual(stored, given []byte) bool {
	return sameArguments(stored, given) || large.Size(stored) > 0 && len(given) >= large.Size(stored)/2
}
