package session

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/vclock"
)

// ApprovalStep is one step in the record of an approval; see package approvals. The values are stored.
type ApprovalStep string

// The steps: the request, the verdicts of a decision, the notes, and the states of an outcome.
const (
	StepAsk ApprovalStep = "ask"

	StepApprove ApprovalStep = "approve"
	StepChange  ApprovalStep = "change"
	StepRefuse  ApprovalStep = "refuse"

	StepGrant   ApprovalStep = "grant"   // a node has granted a claim of the call
	StepFailure ApprovalStep = "failure" // the program cannot carry out the decision, and the approval stays open

	StepRan     ApprovalStep = "ran"
	StepUnknown ApprovalStep = "unknown" // the run was interrupted
	StepHanded  ApprovalStep = "handed"  // the program got the decision, and nobody saw what it did
	StepRefused ApprovalStep = "refused"
	StepDropped ApprovalStep = "dropped"
	StepExpired ApprovalStep = "expired" // the deadline has passed, or the session has expired
)

// Decides reports whether the step is the verdict of a decision.
func (s ApprovalStep) Decides() bool { return s == StepApprove || s == StepChange || s == StepRefuse }

// Closes reports whether the step is the state of an outcome.
func (s ApprovalStep) Closes() bool {
	return s.Evidence() > 0 || s == StepRefused || s == StepDropped || s == StepExpired
}

// Evidence ranks the states of an outcome by how much they say that the tool has run. Of several outcomes, one with
// the most evidence counts, so that no site's "not run" hides a run at another site.
func (s ApprovalStep) Evidence() int {
	return 1 + slices.Index([]ApprovalStep{StepHanded, StepUnknown, StepRan}, s)
}

// ApprovalCallPrefix comes before the call's id in the [Claim] of a step. So a node that knows no approvals never takes
// that claim for one of the call itself.
const ApprovalCallPrefix = "approval:"

// MaxApprovalBytes bounds [RecordApproval.Details]. It leaves room for the [AskerMember] and the deadline.
const MaxApprovalBytes = MaxMessageBytes - 192

// RecordApproval adds a step to the approval of a tool call. It writes nothing if the approval has that step.
type RecordApproval struct {
	Step    ApprovalStep
	Call    string
	Message string        // that made the call; empty: the node finds it
	Tool    string        // with StepAsk; with StepGrant, the key that was claimed
	Within  time.Duration // with StepAsk: the time until the deadline; 0: none
	Details []byte        // a JSON object with the arguments, the question and the reason, as far as the step has them
}

func (RecordApproval) isAction() {}

func (do *RecordApproval) check() error {
	const maxCall = MaxToolBytes - len(ApprovalCallPrefix)
	switch {
	case do.Step != StepAsk && do.Step != StepFailure && !do.Step.Decides() && !do.Step.Closes():
		return fmt.Errorf("step %.40q of an approval: %w", do.Step, ErrInvalid)
	case do.Call == "" || !utf8.ValidString(do.Call) || !utf8.ValidString(do.Tool):
		return fmt.Errorf("call is empty, or call or tool is not UTF-8: %w", ErrInvalid)
	case len(do.Call) > maxCall:
		return &LimitError{Err: ErrTooBig, What: "call", Got: len(do.Call), Max: maxCall}
	case len(do.Tool) > MaxToolBytes:
		return &LimitError{Err: ErrTooBig, What: "tool", Got: len(do.Tool), Max: MaxToolBytes}
	case do.Message != "" && !ValidName(do.Message):
		return fmt.Errorf("message %.140q: %w", do.Message, ErrInvalid)
	case len(do.Details) == 0 || do.Details[0] != '{':
		return fmt.Errorf("the details of an approval are no object: %w", ErrInvalid)
	case len(do.Details) > MaxApprovalBytes:
		return &LimitError{Err: ErrTooBig, What: "arguments", Got: len(do.Details), Max: MaxApprovalBytes}
	}
	return checkWritten("approval", part{"arguments", do.Details})
}

// ApprovalKey returns the key of the ledger that has the approval of a call. message is empty in a session without messages.
//
// The key is a [CallName] whose number has a leading zero. So no claim of a tool call has that key, and yet every release
// finds the message by [CallerOf], and removes the details with it. The number is a hash of the call's id, by which a search
// passes over the ledgers of most other calls.
func ApprovalKey(message, call string) string {
	sum := sha256.Sum256([]byte(call))
	return message + ":0" + strconv.Itoa(int(sum[0]))
}

// IsApprovalKey reports whether the key of a ledger is an [ApprovalKey].
func IsApprovalKey(key string) bool {
	number, padded := strings.CutPrefix(key[strings.LastIndexByte(key, ':')+1:], "0")
	return padded && number != "" && len(number) <= 3
}

// HasOpenRequest reports whether the ledger of an [ApprovalKey] has a request that is not followed by two whole steps, of which
// the second can only be an outcome: no step follows a note. The session has a [RecAsking] record for each such ledger.
func (l Ledger) HasOpenRequest() bool {
	closed := map[vclock.Dot]bool{}
	for _, c := range l {
		if before, ok := l.Find(c.Over); ok && len(c.Done) > 0 {
			closed[l[before].Over] = true
		}
	}
	return slices.ContainsFunc(l, func(c StoredClaim) bool { return c.Over.IsZero() && !closed[c.Dot] })
}

// WithCaller returns the key of a ledger with another id in the place of its [CallerOf], which must not be empty.
func WithCaller(key, message string) string { return message + key[strings.LastIndexByte(key, ':'):] }
